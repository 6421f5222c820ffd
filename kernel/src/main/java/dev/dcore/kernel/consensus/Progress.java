package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.Abilities;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;

/// A leader's knowledge of one other node's log.
final class Progress {
  /// Way in which entries are sent to it.
  enum Mode {
    /// The last entry that both logs share is not known yet: one question at a time.
    PROBE,
    /// The last shared entry is known: entries are sent ahead of the answers.
    REPLICATE,
    /// It needs entries that are no longer in the log, neither in memory nor on the disk.
    SNAPSHOT
  }

  private record Flight(long last, long bytes) {}

  final NodeId peer;
  private final Deque<Flight> flights = new ArrayDeque<>();
  private Mode mode = Mode.PROBE;
  private long match;
  private long countsFrom;
  private long next;
  private long flightBytes;
  private boolean asked;
  private boolean reads;

  /// Checkpoints through which the log on the disk was kept for it.
  private int waited;

  /// It was told that all up to here is committed.
  private long told;

  private long heardNanos;
  private long movedNanos;
  private long round;
  private long stateBytes;
  private Abilities abilities = Abilities.UNKNOWN;

  Progress(NodeId peer, long next, long nowNanos) {
    this.peer = peer;
    this.next = next;
    this.heardNanos = nowNanos;
    this.movedNanos = nowNanos;
  }

  long told() {
    return told;
  }

  void told(long commit) {
    told = commit;
  }

  Mode mode() {
    return mode;
  }

  /// It has all up to here, durably.
  long match() {
    return match;
  }

  /// The part of [#match] that counts for a majority. It is 0 while `match < countsFrom`: a
  /// follower that may have lost entries must catch up first.
  long counted() {
    return match >= countsFrom ? match : 0;
  }

  /// The node's log was cut at its end, after this index at the latest.
  ///
  /// @param through what there is now
  void lost(long last, long through) {
    countsFrom = through;
    if (match > last) {
      match = 0;
      probeFrom(last + 1);
    }
  }

  /// The index of the entry that is sent next.
  long next() {
    return next;
  }

  long heardNanos() {
    return heardNanos;
  }

  /// The last round of heartbeats that it answered.
  long round() {
    return round;
  }

  /// Whether entries for it are being read from the disk.
  boolean reads() {
    return reads;
  }

  void reads(boolean begun) {
    reads = begun;
  }

  /// Each checkpoint holds the log up to there now.
  void checkpointed(long through) {
    waited = match < through ? waited + 1 : 0;
  }

  /// Whether it lacks entries for which no more than so many checkpoints have waited.
  boolean isWaitedFor(int most) {
    return waited > 0 && waited <= most;
  }

  void heard(long nowNanos) {
    heardNanos = nowNanos;
  }

  void answered(RaftMessage.HeartbeatAnswered answer) {
    round = Math.max(round, answer.round());
    abilities = answer.abilities();
  }

  Abilities abilities() {
    return abilities;
  }

  /// Whether a question may be asked.
  boolean mayAsk() {
    return mode == Mode.PROBE && !asked;
  }

  void asked() {
    asked = true;
  }

  /// The answer may be lost: it may be asked again.
  void askAgain() {
    asked = false;
  }

  boolean maySend(RaftConfig config) {
    return mode == Mode.REPLICATE
        && flights.size() < config.flightMessagesMax()
        && flightBytes < config.flightBytesMax();
  }

  void sent(long last, long bytes, long nowNanos) {
    if (flights.isEmpty()) {
      movedNanos = nowNanos;
    }
    flights.add(new Flight(last, bytes));
    flightBytes += bytes;
    next = last + 1;
  }

  /// Whether what was sent is not answered for too long.
  boolean stalled(long nowNanos, long patienceNanos) {
    return !flights.isEmpty() && nowNanos - movedNanos >= patienceNanos;
  }

  /// @return whether it is further than was known
  boolean matched(long index, long nowNanos) {
    while (!flights.isEmpty() && flights.getFirst().last() <= index) {
      flightBytes -= flights.removeFirst().bytes();
    }
    boolean more = index > match;
    movedNanos = nowNanos;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    if (mode == Mode.PROBE) {
      mode = Mode.REPLICATE;
      next = match + 1;
      asked = false;
    }
    return more;
  }

  /// Asks anew for the last entry that both logs share.
  void probeFrom(long index) {
    if (mode == Mode.SNAPSHOT) {
      waited = 0;
    }
    mode = Mode.PROBE;
    next = Math.max(index, match + 1);
    asked = false;
    flights.clear();
    flightBytes = 0;
  }

  /// Bytes of the state that it was sent in the last transfer.
  long stateBytes() {
    return stateBytes;
  }

  void sent(RaftMessage.Chunk chunk) {
    stateBytes = (chunk.after().length == 0 ? 0 : stateBytes) + chunk.content().length;
  }

  void needsSnapshot() {
    stateBytes = 0;
    mode = Mode.SNAPSHOT;
    flights.clear();
    flightBytes = 0;
  }
}
