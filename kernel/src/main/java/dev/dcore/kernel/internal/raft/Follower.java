package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The follower's side of AppendEntries and InstallSnapshot (sections 3.5 and 5 of Ongaro's
/// dissertation).
///
/// Invariants: entries are appended only after the preceding entry has matched (Log Matching), and
/// the log is truncated only at an entry that conflicts with the leader's. A snapshot is not
/// installed if the log already contains its last entry.
///
/// The leader only *offers* a snapshot. The follower pulls it chunk by chunk, each time naming the
/// last key that it has, so a broken stream costs only one chunk. The chunks are *staged*, without
/// effect on the state, until the last has arrived.
final class Follower {
  /// The bounds of the pause, in election timeouts, during which the follower ignores offers after
  /// it failed to stage a snapshot. The pause starts short because the group may need this node for
  /// a quorum. It doubles with each failure because a snapshot is expensive to send.
  private static final int SNAPSHOT_PAUSE_MIN = 4;

  private static final int SNAPSHOT_PAUSE_MAX = 40;

  private final RaftState replica;
  private final LogLossRecovery lossRecovery;

  /// The snapshot being received, or null.
  private @Nullable Boundary receiving;

  /// The last key received of that snapshot; empty before the first chunk.
  private byte[] lastKey = {};

  /// Whether any chunk of that snapshot has been staged.
  private boolean staged;

  /// Whether a complete snapshot is being installed. The log accepts no entries meanwhile.
  private boolean installing;

  /// When the last chunk was requested.
  private long requestedNanos;

  /// Snapshot offers are ignored until this time.
  private long pausedUntilNanos = Long.MIN_VALUE;

  private int pauseTimeouts = SNAPSHOT_PAUSE_MIN;

  Follower(RaftState replica, LogLossRecovery lossRecovery) {
    this.replica = replica;
    this.lossRecovery = lossRecovery;
  }

  void checkInvariants() {
    Invariant.check(!staged || receiving != null, "staged chunks must belong to a snapshot");
    Invariant.check(!installing || staged, "only a staged snapshot can be installed");
  }

  /// Recognizes the sender as leader and resets the election timer, unless its term is stale.
  ///
  /// @return false if the term is stale
  private boolean acceptLeader(NodeId from, long term) {
    if (term < replica.term()) {
      return false;
    }
    Invariant.check(
        !replica.leads() || term > replica.term(), "another node leads in this leader's term");
    replica.becomeFollower(term, from);
    replica.onLeaderContact();
    lossRecovery.onLeader(from);
    return true;
  }

  /// Only the leader of the current term may change a follower's log or commit index.
  private void checkFollows(NodeId leader, long term) {
    Invariant.check(replica.role() == Role.FOLLOWER, "only a follower accepts entries");
    Invariant.check(
        replica.term() == term && replica.leader().equals(leader),
        "a follower must have adopted its leader's term");
  }

  void onHeartbeat(NodeId from, RaftMessage.Heartbeat message) {
    boolean current = acceptLeader(from, message.term());
    // A `NOTICE` heartbeat only announces a new commit index, so it needs no reply unless its term
    // is stale.
    if (!current || message.round() != RaftMessage.Heartbeat.NOTICE) {
      replica.send(
          from,
          new RaftMessage.HeartbeatAnswered(
              replica.term(), current ? message.round() : 0, replica.abilities));
    }
    // Ignore the heartbeat's commit index if this node may have lost log entries to disk damage.
    // The leader computed that index from this node's earlier acknowledgements, which may cover the
    // lost entries.
    if (current && !installing && lossRecovery.isRecovered()) {
      checkFollows(from, message.term());
      replica.commitTo(Math.min(message.commit(), replica.log.lastIndex()));
    }
  }

  void onAppend(NodeId from, RaftMessage.Append message) {
    if (!acceptLeader(from, message.term())) {
      reject(from, message);
      return;
    }
    if (installing || replica.ballot().lost() || isFull()) {
      return;
    }
    checkFollows(from, message.term());
    long previous = message.previousIndex();
    if (!matches(previous, message.previousTerm())) {
      reject(from, message);
      return;
    }
    message.entries().forEach(this::appendIfNew);
    long match = previous + message.entries().size();
    Invariant.check(
        match <= replica.log.lastIndex(), "cannot acknowledge entries that the log lacks");
    if (receiving != null && matches(receiving.index(), receiving.term())) {
      abandonSnapshot();
    }
    replica.commitTo(Math.min(message.commit(), match));
    replica.send(from, new RaftMessage.Appended(replica.term(), match));
  }

  /// Whether appends must wait until the state machine catches up, as when its storage engine waits
  /// for a slow checkpoint. The limit is twice the leader's, because a follower learns of commits
  /// later. Entries that only the log's disk lacks are bounded by the leader's in-flight window.
  private boolean isFull() {
    return replica.log.applied() < replica.commit()
        && replica.backlogBytes() / 2 > replica.config.waitingBytesMax();
  }

  /// Rejects an append, with a hint that lets the leader skip back over whole terms.
  private void reject(NodeId from, RaftMessage.Append message) {
    long hint = replica.log.findConflictByTerm(message.previousIndex(), message.previousTerm());
    replica.send(
        from,
        new RaftMessage.Refused(
            replica.term(), message.previousIndex(), hint, replica.log.term(hint)));
  }

  /// Whether the log matches the leader's up to that entry. Committed entries always match, even if
  /// they have been compacted.
  private boolean matches(long index, long term) {
    return index <= replica.commit() || replica.log.term(index) == term;
  }

  /// Appends the entry unless the log has it. A conflicting entry and its successors are truncated.
  private void appendIfNew(Entry entry) {
    long index = entry.index();
    if (matches(index, entry.term())) {
      return;
    }
    if (index <= replica.log.lastIndex()) {
      replica.truncateFrom(index);
    }
    replica.append(entry);
  }

  void onOffer(NodeId from, RaftMessage.Offer message) {
    long index = message.index();
    if (!acceptLeader(from, message.term())
        || installing
        || replica.ballot().lost()
        || replica.now() < pausedUntilNanos) {
      return;
    }
    checkFollows(from, message.term());
    if (matches(index, message.indexTerm())) {
      abandonSnapshot();
      replica.commitTo(index);
      replica.send(from, new RaftMessage.Appended(replica.term(), index));
      return;
    }
    Boundary boundary = new Boundary(index, message.indexTerm(), message.configuration());
    long now = replica.now();
    if (!boundary.equals(receiving)) {
      abandonSnapshot();
      receiving = boundary;
      lastKey = new byte[0];
    } else if (now - requestedNanos < 2 * replica.config.heartbeatNanos()) {
      return;
    }
    requestChunk(from);
  }

  void onChunk(NodeId from, RaftMessage.Chunk chunk) {
    Boundary boundary = receiving;
    if (!acceptLeader(from, chunk.term())
        || boundary == null
        || installing
        || chunk.index() != boundary.index()
        || !Arrays.equals(chunk.after(), lastKey)) {
      return;
    }
    checkFollows(from, chunk.term());
    if (matches(boundary.index(), boundary.term())) {
      // The log has caught up in the meantime. Installing the snapshot now would discard later
      // entries that this node has already acknowledged.
      abandonSnapshot();
      return;
    }
    replica.emit(new RaftEffect.Stage(chunk.content(), !staged));
    staged = true;
    lastKey = chunk.last();
    if (chunk.done()) {
      installing = true;
      replica.emit(new RaftEffect.Install(boundary));
    } else {
      requestChunk(from);
    }
  }

  /// Called when a snapshot could not be staged, because it was too large for this node or
  /// unusable. Ignores offers for a while; a later snapshot may succeed.
  void onNotStaged() {
    installing = false;
    receiving = null;
    staged = false;
    pausedUntilNanos = replica.now() + pauseTimeouts * replica.config.electionNanos();
    pauseTimeouts = Math.min(2 * pauseTimeouts, SNAPSHOT_PAUSE_MAX);
  }

  private void abandonSnapshot() {
    if (staged) {
      replica.emit(new RaftEffect.Unstage());
    }
    receiving = null;
    staged = false;
  }

  void onInstalled(Boundary boundary) {
    installing = false;
    receiving = null;
    staged = false;
    pauseTimeouts = SNAPSHOT_PAUSE_MIN;
    replica.onSnapshotInstalled(boundary);
    NodeId leader = replica.leaderOrNull();
    if (leader != null && !replica.leads()) {
      replica.send(leader, new RaftMessage.Appended(replica.term(), boundary.index()));
    }
  }

  private void requestChunk(NodeId from) {
    Boundary boundary = receiving;
    if (boundary != null) {
      requestedNanos = replica.now();
      replica.send(from, new RaftMessage.AskChunk(replica.term(), boundary.index(), lastKey));
    }
  }
}
