package dev.dcore.kernel.consensus;

import dev.dcore.kernel.consensus.DroppedMessages.Reason;
import dev.dcore.kernel.identity.NodeId;
import org.jspecify.annotations.Nullable;

/// Decides which messages a replica listens to. A sender that neither votes nor learns here has no
/// say, unless this replica cannot know it: a new one, and one that was away while the voters
/// changed, have to follow any leader, and to vote for any candidate (sections 4.1 and 4.2). A
/// replica that hears its leader is neither.
///
/// A message that contradicts this replica's own log comes from no node that keeps to the protocol,
/// and would stop the replica by one of its invariants.
final class MessageFilter {
  /// Elections that may have been held while this replica was away: two a second for half a million
  /// days. A higher term is the work of no election, and would leave none for those to come.
  private static final long TERMS_MAX = 1L << 40;

  /// The most terms by which an unknown node may raise that of this replica: even at worst that
  /// shuts out no replica that was away meanwhile.
  private static final long TERMS_OF_STRANGERS_MAX = 1L << 30;

  private final Replica replica;
  private final Replication replication;
  private final DroppedMessages dropped = new DroppedMessages();

  MessageFilter(Replica replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  /// Whether the message is for the protocol. What is not is counted.
  boolean admits(NodeId from, RaftMessage message) {
    Reason reason = doubt(from, message);
    if (reason == null) {
      return true;
    }
    RaftTrace.Dropped told = dropped.count(from, reason);
    if (told != null) {
      replica.trace(told);
    }
    return false;
  }

  private @Nullable Reason doubt(NodeId from, RaftMessage message) {
    boolean known =
        from.equals(replica.leader()) || replication.knows(from) || replica.log.votes(from);
    long ahead = message.term() - replica.term();
    if (ahead > (known ? TERMS_MAX : TERMS_OF_STRANGERS_MAX)) {
      return Reason.FUTURE_TERM;
    }
    if (!known && replica.inTouch() && !isQuestion(message)) {
      return Reason.STRANGER;
    }
    if (ahead == 0 && ofALeader(message) && isAnotherLeader(from)) {
      return Reason.SECOND_LEADER;
    }
    // A message of an earlier term may be late, and is answered with the current term.
    return ahead >= 0 && contradicts(message, ahead == 0 && replica.leads())
        ? Reason.CONTRADICTION
        : null;
  }

  /// Whether it is a question of a node that does not know the leader, or that it has lost its
  /// vote. It changes no term.
  private static boolean isQuestion(RaftMessage message) {
    return message instanceof RaftMessage.PreVote || message instanceof RaftMessage.Learn;
  }

  static boolean ofALeader(RaftMessage message) {
    return message instanceof RaftMessage.Append
        || message instanceof RaftMessage.Heartbeat
        || message instanceof RaftMessage.Offer
        || message instanceof RaftMessage.Chunk;
  }

  private boolean isAnotherLeader(NodeId from) {
    NodeId leader = replica.leader();
    return !leader.equals(NodeId.NONE) && !leader.equals(from);
  }

  /// @param answersMe whether it is of the term in which this node leads
  private boolean contradicts(RaftMessage message, boolean answersMe) {
    if (message instanceof RaftMessage.Append append) {
      return contradictsTheLog(append);
    }
    if (message instanceof RaftMessage.Appended(long _, long match)) {
      return answersMe && match > replica.log.lastIndex();
    }
    return message instanceof RaftMessage.HeartbeatAnswered(long _, long round, var _)
        && answersMe
        && round > replication.round();
  }

  /// Committed entries are the same in every log.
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
    long here = replica.log.term(index);
    return here != RaftLog.UNKNOWN && here != term;
  }
}
