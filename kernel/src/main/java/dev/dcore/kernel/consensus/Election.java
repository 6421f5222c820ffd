package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import java.util.LinkedHashSet;
import java.util.Set;

/// Election of a leader: sections 3.4 and 3.6, with pre-votes (9.6), and without disturbing a
/// leader that is heard (4.2.3).
///
/// A node's own vote counts when it is durable, as those of others do.
final class Election {
  private final Replica replica;
  private final LogLossRecovery lossRecovery;
  private final BuggifyPoint unasked;
  private final Set<NodeId> granted = new LinkedHashSet<>();
  private final Runnable onElected;

  Election(Replica replica, LogLossRecovery lossRecovery, Choices choices, Runnable onElected) {
    this.replica = replica;
    this.lossRecovery = lossRecovery;
    this.unasked = choices.buggify("no-question-before-election", 0.3);
    this.onElected = onElected;
  }

  void onTimer() {
    if (replica.leads()) {
      return;
    }
    if (replica.role() == Role.CANDIDATE && !granted.contains(replica.self)) {
      // Its own vote is still being saved; to begin again would never end on a slow disk.
      replica.awaitLeader();
      return;
    }
    lossRecovery.ask();
    replica.awaitLeader();
    if (!replica.votes() || replica.ballot().lost()) {
      learn();
    }
    if (lossRecovery.whole() && (replica.mayLead() || lossRecovery.takeWanted())) {
      ask();
    } else {
      // It does not stand, and must not name a leader for ever that it does not hear.
      replica.become(Role.FOLLOWER, NodeId.NONE);
    }
  }

  /// A leader wants this node to lead.
  void onTimeoutNow(NodeId from, RaftMessage.TimeoutNow message) {
    boolean itsLeader = message.term() == replica.term() && from.equals(replica.leader());
    if (itsLeader && replica.votes() && lossRecovery.whole()) {
      stand(true);
    }
  }

  private void learn() {
    sendAll(new RaftMessage.Learn(replica.term(), replica.self));
  }

  private void ask() {
    replica.become(Role.PRE_CANDIDATE, NodeId.NONE);
    granted.clear();
    granted.add(replica.self);
    if (decided() || unasked.fires()) {
      stand(false);
      return;
    }
    sendAll(
        new RaftMessage.PreVote(
            replica.term() + 1, replica.log.lastIndex(), replica.log.lastTerm()));
  }

  private void stand(boolean transfer) {
    replica.awaitLeader();
    granted.clear();
    replica.adopt(replica.term() + 1, replica.self);
    replica.become(Role.CANDIDATE, NodeId.NONE);
    sendAll(
        new RaftMessage.RequestVote(
            replica.term(), replica.log.lastIndex(), replica.log.lastTerm(), transfer));
  }

  private void sendAll(RaftMessage message) {
    for (NodeId voter : replica.log.configuration().all()) {
      if (!voter.equals(replica.self)) {
        replica.send(voter, message);
      }
    }
  }

  void onSaved(Ballot saved) {
    if (replica.role() == Role.CANDIDATE && saved.equals(replica.ballot())) {
      granted.add(replica.self);
      elect();
    }
  }

  void onPreVote(NodeId from, RaftMessage.PreVote message) {
    boolean grants =
        message.term() > replica.term()
            && allows(message.lastIndex(), message.lastTerm())
            && !replica.hearsLeader();
    replica.send(from, new RaftMessage.PreVoted(grants ? message.term() : replica.term(), grants));
  }

  void onPreVoted(NodeId from, RaftMessage.PreVoted message) {
    if (!message.granted()) {
      if (message.term() > replica.term()) {
        replica.follow(message.term(), NodeId.NONE);
      }
    } else if (replica.role() == Role.PRE_CANDIDATE && message.term() == replica.term() + 1) {
      granted.add(from);
      if (decided()) {
        stand(false);
      }
    }
  }

  void onRequestVote(NodeId from, RaftMessage.RequestVote message) {
    long term = message.term();
    if (term < replica.term()) {
      replica.send(from, new RaftMessage.Voted(replica.term(), false));
      return;
    }
    if (term > replica.term() && !message.transfer() && replica.hearsLeader()) {
      return;
    }
    boolean allowed = allows(message.lastIndex(), message.lastTerm());
    boolean granting = allowed;
    if (term > replica.term()) {
      replica.adopt(term, allowed ? from : NodeId.NONE);
      replica.become(Role.FOLLOWER, NodeId.NONE);
    } else {
      NodeId votedFor = replica.ballot().votedFor();
      granting &= votedFor.equals(NodeId.NONE) || votedFor.equals(from);
      if (granting && votedFor.equals(NodeId.NONE)) {
        replica.adopt(term, from);
      }
    }
    if (granting) {
      replica.awaitLeader();
    }
    replica.send(from, new RaftMessage.Voted(term, granting));
  }

  private boolean allows(long lastIndex, long lastTerm) {
    return replica.upToDate(lastIndex, lastTerm) && lossRecovery.allowsVoteFor(lastIndex, lastTerm);
  }

  void onVoted(NodeId from, RaftMessage.Voted message) {
    if (message.term() > replica.term()) {
      replica.follow(message.term(), NodeId.NONE);
    } else if (message.granted()
        && message.term() == replica.term()
        && replica.role() == Role.CANDIDATE) {
      granted.add(from);
      elect();
    }
  }

  private void elect() {
    if (decided()) {
      replica.become(Role.LEADER, replica.self);
      replica.add(new RaftEffect.CancelTimer(RaftTimer.ELECTION));
      onElected.run();
    }
  }

  private boolean decided() {
    return replica.log.configuration().decides(granted::contains);
  }
}
