package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.DroppedMessages.Reason;
import org.jspecify.annotations.Nullable;

/// Drops messages that could disrupt or crash a replica, before the protocol sees them:
///
/// - Messages from a node that is neither a voter nor a learner, while this replica has a current
///   leader. Without a leader, its configuration may be stale, so it must follow any leader and
///   vote for any candidate (sections 4.1 and 4.2 of Ongaro's dissertation).
/// - Messages that no correct node can send: an absurd term, a second leader in one term, or a
///   contradiction of committed entries. They would violate an invariant and stop the replica.
///
/// Invariant: a dropped message never changes this replica's term or log.
final class MessageFilter {
  /// The largest plausible jump in term. Even at two elections a second, a group would need
  /// thousands of years to advance this far. Accepting larger jumps could exhaust the range of
  /// terms.
  private static final long TERM_JUMP_MAX = 1L << 40;

  /// The largest jump in term accepted from an unknown node. If one replica accepts such a jump, it
  /// passes the new term on to its peers, which must accept it too. This limit is therefore far
  /// below [#TERM_JUMP_MAX].
  private static final long STRANGER_TERM_JUMP_MAX = 1L << 30;

  private final RaftState replica;
  private final Replication replication;
  private final DroppedMessages dropped = new DroppedMessages();

  MessageFilter(RaftState replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  /// Whether the protocol should handle the message. Dropped messages are counted.
  boolean admits(NodeId from, RaftMessage message) {
    Reason reason = dropReason(from, message);
    if (reason == null) {
      return true;
    }
    RaftTrace.Dropped event = dropped.count(from, reason);
    if (event != null) {
      replica.trace(event);
    }
    return false;
  }

  private @Nullable Reason dropReason(NodeId from, RaftMessage message) {
    boolean known =
        from.equals(replica.leader()) || replication.tracks(from) || replica.log.votes(from);
    long termJump = message.term() - replica.term();
    if (termJump > (known ? TERM_JUMP_MAX : STRANGER_TERM_JUMP_MAX)) {
      return Reason.FUTURE_TERM;
    }
    if (!known && replica.hasCurrentLeader() && !isHarmless(message)) {
      return Reason.STRANGER;
    }
    if (termJump == 0 && isFromLeader(message) && isAnotherLeader(from)) {
      return Reason.SECOND_LEADER;
    }
    // Skip this check for a message from an earlier term. Such a message may just be delayed, and
    // Raft answers it with the current term.
    return termJump >= 0 && contradicts(message, termJump == 0 && replica.leads())
        ? Reason.CONTRADICTION
        : null;
  }

  /// Whether the message is safe to accept from an unknown node, because it cannot change the term.
  /// Removed voters and new learners send such messages to find the leader.
  private static boolean isHarmless(RaftMessage message) {
    return message instanceof RaftMessage.PreVote || message instanceof RaftMessage.Learn;
  }

  static boolean isFromLeader(RaftMessage message) {
    return message instanceof RaftMessage.Append
        || message instanceof RaftMessage.Heartbeat
        || message instanceof RaftMessage.Offer
        || message instanceof RaftMessage.Chunk;
  }

  private boolean isAnotherLeader(NodeId from) {
    NodeId leader = replica.leader();
    return !leader.equals(NodeId.NONE) && !leader.equals(from);
  }

  /// Returns whether the message conflicts with committed entries, or acknowledges something that
  /// this leader has not sent.
  ///
  /// @param leadsThatTerm whether this node is the leader of the message's term
  private boolean contradicts(RaftMessage message, boolean leadsThatTerm) {
    if (message instanceof RaftMessage.Append append) {
      return contradictsTheLog(append);
    }
    if (message instanceof RaftMessage.Appended(long _, long match)) {
      return leadsThatTerm && match > replica.log.lastIndex();
    }
    return message instanceof RaftMessage.HeartbeatAnswered(long _, long round, var _)
        && leadsThatTerm
        && round > replication.round();
  }

  /// Whether the append conflicts with an entry that this replica has committed. No correct leader
  /// sends such an append.
  private boolean contradictsTheLog(RaftMessage.Append append) {
    long commit = replica.commit();
    if (append.previousIndex() <= commit
        && differs(append.previousIndex(), append.previousTerm())) {
      return true;
    }
    for (Entry entry : append.entries()) {
      if (entry.index() > commit) {
        return false;
      }
      if (differs(entry.index(), entry.term())) {
        return true;
      }
    }
    return false;
  }

  private boolean differs(long index, long term) {
    long localTerm = replica.log.term(index);
    return localTerm != RaftLog.UNKNOWN && localTerm != term;
  }
}
