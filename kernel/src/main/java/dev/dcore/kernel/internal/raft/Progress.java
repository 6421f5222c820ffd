package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;

/// The leader's view of one follower or learner: Raft's `matchIndex` and `nextIndex`, plus flow
/// control, as in the `Progress` of etcd-io/raft.
///
/// Invariants: `match < next`, and `match` decreases only if the follower reports that it has lost
/// entries to disk damage ([LogLossRecovery]).
final class Progress {
  /// How the leader replicates to the follower.
  enum Mode {
    /// The last matching entry is unknown. The leader sends one append and waits for the reply.
    PROBE,
    /// The logs match up to `match`. The leader pipelines appends, up to the in-flight limits.
    REPLICATE,
    /// The follower needs entries that have been compacted, both in memory and on disk.
    SNAPSHOT
  }

  /// An unacknowledged append: its last index and the size of its entries.
  private record Inflight(long last, long bytes) {}

  final NodeId id;

  /// Unacknowledged appends, oldest first. Empty unless the mode is [Mode#REPLICATE].
  private final Deque<Inflight> inflights = new ArrayDeque<>();

  private Mode mode = Mode.PROBE;

  /// The highest index known to be durable on the follower and equal to the leader's entry.
  private long match;

  /// The index that `match` must reach before the follower counts towards a quorum. It is 0 unless
  /// the follower has reported lost entries.
  private long countsFrom;

  /// The index of the next entry to send.
  private long next;

  /// The total size of `inflights`.
  private long inflightBytes;

  /// Whether a probe is awaiting its reply.
  private boolean probeSent;

  /// Whether entries for the follower are being read from disk.
  private boolean readingLog;

  /// The number of consecutive checkpoints (snapshots on disk) at which this follower was lagging.
  /// After a checkpoint the leader could compact its log, but it keeps the entries that the
  /// follower lacks as long as this number is small.
  private int checkpointsBehind;

  /// The commit index last sent to the follower.
  private long sentCommit;

  /// When the follower last replied, or else when the leader began to track it.
  private long heardNanos;

  /// When the follower last acknowledged an append, or when an append was sent with no others in
  /// flight. Stalls are timed from this moment.
  private long advancedNanos;

  /// The latest heartbeat round that the follower has acknowledged.
  private long round;

  /// The bytes sent in the current or last snapshot transfer.
  private long snapshotBytes;

  /// The command version, features and capacity that the follower last reported.
  private Abilities abilities = Abilities.UNKNOWN;

  Progress(NodeId id, long next, long nowNanos) {
    this.id = id;
    this.next = next;
    this.heardNanos = nowNanos;
    this.advancedNanos = nowNanos;
  }

  void checkInvariants() {
    Invariant.check(match < next, "the next entry to send must follow the match index");
    Invariant.check(
        mode == Mode.REPLICATE || inflights.isEmpty(),
        "appends are in flight only while replicating");
    Invariant.check(
        !inflights.isEmpty() || inflightBytes == 0, "the size of the appends in flight is wrong");
  }

  long sentCommit() {
    return sentCommit;
  }

  void sentCommit(long commit) {
    sentCommit = commit;
  }

  Mode mode() {
    return mode;
  }

  long match() {
    return match;
  }

  /// The match index for quorum purposes: 0 until a follower that lost entries has caught up.
  long quorumMatch() {
    return match >= countsFrom ? match : 0;
  }

  /// Records that the follower may have lost entries.
  ///
  /// @param last the last index that the follower still has
  /// @param through the leader's last index. The follower must reach it before it counts towards a
  ///   quorum again.
  void onEntriesLost(long last, long through) {
    countsFrom = through;
    if (match > last) {
      match = 0;
      becomeProbe(last + 1);
    }
  }

  long next() {
    return next;
  }

  long heardNanos() {
    return heardNanos;
  }

  long round() {
    return round;
  }

  boolean readingLog() {
    return readingLog;
  }

  void readingLog(boolean reading) {
    readingLog = reading;
  }

  /// Updates `checkpointsBehind` after a checkpoint. `through` is the index up to which the log
  /// could now be compacted.
  void checkpointed(long through) {
    checkpointsBehind = match < through ? checkpointsBehind + 1 : 0;
  }

  /// Returns whether the follower was behind at the latest checkpoint, but has been behind for no
  /// more than `checkpointsMax` checkpoints in a row.
  boolean isBrieflyBehind(int checkpointsMax) {
    return checkpointsBehind > 0 && checkpointsBehind <= checkpointsMax;
  }

  void markActive(long nowNanos) {
    heardNanos = nowNanos;
  }

  void onHeartbeatAnswered(RaftMessage.HeartbeatAnswered answer) {
    round = Math.max(round, answer.round());
    abilities = answer.abilities();
  }

  Abilities abilities() {
    return abilities;
  }

  boolean mayProbe() {
    return mode == Mode.PROBE && !probeSent;
  }

  void markProbeSent() {
    probeSent = true;
  }

  /// Allows another probe, because the last one or its reply may be lost.
  void allowProbe() {
    probeSent = false;
  }

  boolean maySend(RaftConfig config) {
    return mode == Mode.REPLICATE
        && inflights.size() < config.flightMessagesMax()
        && inflightBytes < config.flightBytesMax();
  }

  void sent(long last, long bytes, long nowNanos) {
    Invariant.check(last >= next, "an append must begin at the next entry to send");
    if (inflights.isEmpty()) {
      advancedNanos = nowNanos;
    }
    inflights.add(new Inflight(last, bytes));
    inflightBytes += bytes;
    next = last + 1;
  }

  /// Returns whether appends have been in flight for `timeoutNanos` without an acknowledgement.
  boolean stalled(long nowNanos, long timeoutNanos) {
    return !inflights.isEmpty() && nowNanos - advancedNanos >= timeoutNanos;
  }

  /// Records that the follower's log matches the leader's up to `index`. This ends probing.
  ///
  /// @return whether `match` increased
  boolean maybeUpdate(long index, long nowNanos) {
    while (!inflights.isEmpty() && inflights.getFirst().last() <= index) {
      inflightBytes -= inflights.removeFirst().bytes();
    }
    boolean advanced = index > match;
    advancedNanos = nowNanos;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    if (mode == Mode.PROBE) {
      mode = Mode.REPLICATE;
      next = match + 1;
      probeSent = false;
    }
    return advanced;
  }

  /// Returns to probing at `index`, and forgets the appends in flight.
  void becomeProbe(long index) {
    if (mode == Mode.SNAPSHOT) {
      checkpointsBehind = 0;
    }
    mode = Mode.PROBE;
    next = Math.max(index, match + 1);
    probeSent = false;
    inflights.clear();
    inflightBytes = 0;
  }

  long snapshotBytes() {
    return snapshotBytes;
  }

  void sent(RaftMessage.Chunk chunk) {
    // An empty `after` key marks the first chunk of a transfer, which restarts the count.
    snapshotBytes = (chunk.after().length == 0 ? 0 : snapshotBytes) + chunk.content().length;
  }

  void becomeSnapshot() {
    snapshotBytes = 0;
    mode = Mode.SNAPSHOT;
    inflights.clear();
    inflightBytes = 0;
  }
}
