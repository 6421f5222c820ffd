package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Leader election (sections 3.4 and 3.6.1 of Ongaro's dissertation), with pre-vote (9.6). A node
/// that hears from a current leader refuses to vote, so a removed or partitioned node cannot
/// disrupt the group (4.2.3). A node that may have lost entries or its *ballot* (its saved term and
/// vote) is further restricted by [LogLossRecovery].
///
/// If the leader's process has exited ([RaftInput.Exited]), the voters do not wait for the election
/// timeout. Instead, each voter campaigns at a scheduled time, called its *turn*. The turns follow
/// the order of the voters' ids, and a voter that grants a pre-vote gives up its turn, so the votes
/// do not split. Each voter must have observed the exit itself. So if a minority wrongly believes
/// that the leader has exited, the other voters deny its pre-votes. None of this affects the
/// regular election timer.
///
/// Saving the votes can take longer than any timeout, so a slow election is kept alive. A node
/// neither campaigns nor grants a pre-vote while it is saving its ballot. A candidate that has
/// timed out resumes its candidacy when a late vote arrives, and grants no pre-vote for another
/// timeout. If a node's saves are slow, it also backs off after each: it starts no new term for a
/// random multiple of their duration. That leaves the other voters the time to save their votes,
/// and separates rivals whose timeouts are too close for such disks.
///
/// Invariants: a node grants at most one vote per term, and only to a candidate whose log is at
/// least as up to date as its own. A candidate's own vote counts only once it is durable.
final class Election {
  /// The longest backoff after a save of the ballot, as a multiple of the save's duration.
  private static final int BACKOFF_SAVES_MAX = 4;

  /// A save counts for at most this many election timeouts, since the disk may have recovered.
  private static final int SAVE_TIMEOUTS_MAX = 20;

  private record DeniedPreVote(RaftMessage.PreVote request, long nanos) {}

  private final RaftState replica;
  private final LogLossRecovery lossRecovery;
  private final BuggifyPoint skipPreVote;
  private final Choice backoffJitter;

  /// The nodes that have granted the current pre-vote or vote. Cleared for each campaign.
  private final Set<NodeId> votesGranted = new LinkedHashSet<>();

  private final Runnable onElected;

  /// Maps each voter to its last pre-vote request that was denied only because the leader seemed
  /// alive. The voter may have noticed the leader's exit before this node did, so [#onExited]
  /// reconsiders these requests.
  private final Map<NodeId, DeniedPreVote> denied = new LinkedHashMap<>();

  /// The last leader that was reported to have exited, and its term.
  private NodeId exitedLeader = NodeId.NONE;

  private long exitedTerm = -1;

  /// The term in which this node's candidacy has outlasted a timeout and may still win, or -1.
  private long overdueTerm = -1;

  /// How long the last save of the ballot took.
  private long lastSaveNanos;

  /// A save that begins after this time belongs to another election than the last save.
  private long lastSaveExpiryNanos = Long.MIN_VALUE;

  /// The shorter of the last two saves, so that a single stall causes no backoff; 0 if it is fast.
  private long slowSaveNanos;

  /// This node requests no pre-votes before this time.
  private long backoffUntilNanos = Long.MIN_VALUE;

  Election(RaftState replica, LogLossRecovery lossRecovery, Choices choices, Runnable onElected) {
    this.replica = replica;
    this.lossRecovery = lossRecovery;
    // Lets simulations occasionally skip the pre-vote, to test elections without it.
    this.skipPreVote = choices.buggify("no-question-before-election", 0.3);
    this.backoffJitter = choices.choice("election-backoff");
    this.onElected = onElected;
  }

  /// The election timeout has elapsed without a message from a leader.
  void onTimer() {
    if (replica.leads()) {
      return;
    }
    if (replica.role() == Role.CANDIDATE) {
      overdueTerm = replica.term();
    }
    if (replica.role() == Role.CANDIDATE && !votesGranted.contains(replica.self)) {
      // This candidate's own vote is not durable yet, so keep waiting. On a slow disk, starting a
      // new election at each timeout would livelock.
      replica.resetElectionTimer();
      return;
    }
    lossRecovery.startRound();
    replica.resetElectionTimer();
    if (!replica.votes() || replica.ballot().lost()) {
      requestLog();
    }
    // A node that is no longer a voter normally does not campaign. It does if a peer that lost
    // entries has asked where its log ends, because it may hold the only remaining copy of those
    // entries.
    if (lossRecovery.isRecovered()
        && (replica.isBallotDurable() || replica.votesAlone())
        && (replica.mayLead() || lossRecovery.takeNeededAsLeader())) {
      preCampaign();
    } else {
      // This node may not campaign, but must still forget a leader that has gone silent.
      replica.become(Role.FOLLOWER, NodeId.NONE);
    }
  }

  /// Shortens the election timeout when the failure detector reports that the leader is gone. If
  /// the leader was heard within two heartbeat intervals, the report is stale and is ignored.
  void onGone(NodeId peer) {
    boolean follows = peer.equals(replica.leader()) && !replica.leads();
    boolean stillPreCandidateAfterExit =
        peer.equals(exitedLeader) && isAfterExit() && replica.role() == Role.PRE_CANDIDATE;
    long recentNanos = replica.now() - 2 * replica.config.heartbeatNanos();
    if ((follows || stillPreCandidateAfterExit) && !replica.heardAfter(recentNanos)) {
      replica.endLeaderLease();
      replica.shortenElectionTimer();
    }
  }

  /// Handles the exit of the leader's process. Schedules this node's turn, and reconsiders the
  /// pre-votes that this node has denied since it last heard from the leader.
  void onExited(NodeId leader) {
    if (replica.leads() || !leader.equals(replica.leader())) {
      return;
    }
    Map<NodeId, DeniedPreVote> recent = new LinkedHashMap<>(denied);
    recent.values().removeIf(each -> replica.heardAfter(each.nanos()));
    denied.clear();
    exitedLeader = leader;
    exitedTerm = replica.term();
    replica.endLeaderLease();
    long turnNanos = replica.now() + rank(replica.self) * replica.config.exitNanos();
    replica.emit(new RaftEffect.SetTimer(RaftTimer.TURN, turnNanos));
    recent.forEach((from, each) -> onPreVote(from, each.request()));
  }

  /// A node's position among the voters other than the exited leader. Learners come last.
  private int rank(NodeId node) {
    List<NodeId> others =
        replica.log.configuration().all().stream().filter(id -> !id.equals(exitedLeader)).toList();
    return others.contains(node) ? others.indexOf(node) : others.size() + 1;
  }

  /// Whether this term's leader was reported to have exited, and has not been heard since.
  private boolean isAfterExit() {
    return exitedTerm == replica.term() && !replica.hasCurrentLeader();
  }

  /// Campaigns when this node's turn comes. Unlike [#onTimer], this starts no round of
  /// [LogLossRecovery] queries, because those rounds must be an election timeout apart.
  void onTurn() {
    if (!isAfterExit() || replica.role() != Role.FOLLOWER) {
      return;
    }
    if (!replica.votes()) {
      requestLog();
    } else if (lossRecovery.isRecovered() && !replica.ballot().lost()) {
      preCampaign();
    }
  }

  /// The leader transfers leadership to this node, which skips the pre-vote (section 3.10).
  void onTimeoutNow(NodeId from, RaftMessage.TimeoutNow message) {
    boolean fromLeader = message.term() == replica.term() && from.equals(replica.leader());
    if (fromLeader && replica.votes() && lossRecovery.isRecovered()) {
      campaign(true);
    }
  }

  /// Tells the voters that this node wants to receive the log as a learner. They pass the request
  /// on to the leader.
  private void requestLog() {
    broadcast(new RaftMessage.Learn(replica.term(), replica.self));
  }

  private void preCampaign() {
    Invariant.check(!replica.leads(), "a leader does not campaign");
    if (replica.role() == Role.FOLLOWER) {
      // A rival may have won this term and changed the voters, so it must not be contested again.
      overdueTerm = -1;
    }
    replica.become(Role.PRE_CANDIDATE, NodeId.NONE);
    votesGranted.clear();
    votesGranted.add(replica.self);
    if (hasQuorum() || skipPreVote.fires()) {
      campaign(false);
    } else if (replica.now() >= backoffUntilNanos) {
      broadcast(
          new RaftMessage.PreVote(
              replica.term() + 1, replica.log.lastIndex(), replica.log.lastTerm()));
    }
  }

  /// Starts a new term and requests votes.
  private void campaign(boolean transfer) {
    Invariant.check(lossRecovery.isRecovered(), "a node that may lack entries must not campaign");
    replica.resetElectionTimer();
    votesGranted.clear();
    replica.setTermAndVote(replica.term() + 1, replica.self);
    replica.become(Role.CANDIDATE, NodeId.NONE);
    requestVotes(transfer);
  }

  /// Returns to a candidacy that has timed out. The votes from before the timeout are requested
  /// again instead of remembered, because [LogLossRecovery] relies on them to expire.
  private void resumeCandidacy() {
    replica.resetElectionTimer();
    votesGranted.clear();
    votesGranted.add(replica.self);
    replica.become(Role.CANDIDATE, NodeId.NONE);
    requestVotes(false);
  }

  private void requestVotes(boolean transfer) {
    Invariant.check(replica.role() == Role.CANDIDATE, "only a candidate requests votes");
    broadcast(
        new RaftMessage.RequestVote(
            replica.term(), replica.log.lastIndex(), replica.log.lastTerm(), transfer));
  }

  private void broadcast(RaftMessage message) {
    for (NodeId voter : replica.log.configuration().all()) {
      if (!voter.equals(replica.self)) {
        replica.send(voter, message);
      }
    }
  }

  /// A term and vote are durable. If they are this candidate's, its own vote now counts.
  void onBallotSaved(Ballot saved) {
    replica.onBallotSaved(saved);
    if (!replica.isBallotDurable()) {
      return;
    }
    backOffAfterSave();
    if (replica.role() == Role.CANDIDATE) {
      votesGranted.add(replica.self);
      becomeLeaderIfElected();
    }
  }

  private void backOffAfterSave() {
    long beganNanos = replica.ballotChangedNanos();
    long saveNanos =
        Math.min(replica.now() - beganNanos, SAVE_TIMEOUTS_MAX * replica.config.electionNanos());
    long nanos = beganNanos > lastSaveExpiryNanos ? 0 : Math.min(saveNanos, lastSaveNanos);
    lastSaveNanos = saveNanos;
    lastSaveExpiryNanos =
        replica.now() + 2 * BACKOFF_SAVES_MAX * Math.max(saveNanos, replica.config.electionNanos());
    slowSaveNanos = nanos > replica.config.heartbeatNanos() ? nanos : 0;
    backOff(1, BACKOFF_SAVES_MAX);
  }

  private void backOff(int savesMin, int savesMax) {
    backoffUntilNanos =
        slowSaveNanos == 0
            ? Long.MIN_VALUE
            : replica.now()
                + backoffJitter.between(savesMin * slowSaveNanos, savesMax * slowSaveNanos);
  }

  void onPreVote(NodeId from, RaftMessage.PreVote message) {
    boolean eligible =
        message.term() > replica.term()
            && !awaitsDisks()
            && mayVoteFor(message.lastIndex(), message.lastTerm());
    boolean grants = eligible && !replica.inLeaderLease();
    replica.send(from, new RaftMessage.PreVoted(grants ? message.term() : replica.term(), grants));
    if (grants && isAfterExit()) {
      yieldTo(from, message);
    } else if (eligible && !grants && !replica.leads()) {
      denied.put(from, new DeniedPreVote(message, replica.now()));
      denied.keySet().retainAll(replica.log.configuration().all());
    }
  }

  /// Whether a new term would probably end an election that only waits for a slow disk.
  private boolean awaitsDisks() {
    return !replica.isBallotDurable()
        || (replica.role() == Role.CANDIDATE && overdueTerm == replica.term());
  }

  /// Gives up this node's turn after it has granted a rival's pre-vote. If both nodes are
  /// pre-candidates, the node with the more up-to-date log continues; with equal logs, the node
  /// with the lower rank does.
  private void yieldTo(NodeId rival, RaftMessage.PreVote message) {
    replica.emit(new RaftEffect.CancelTimer(RaftTimer.TURN));
    boolean sameLog =
        message.lastIndex() == replica.log.lastIndex()
            && message.lastTerm() == replica.log.lastTerm();
    if (replica.role() == Role.PRE_CANDIDATE && (!sameLog || rank(rival) < rank(replica.self))) {
      replica.become(Role.FOLLOWER, NodeId.NONE);
    }
  }

  void onPreVoted(NodeId from, RaftMessage.PreVoted message) {
    if (!message.granted()) {
      if (message.term() > replica.term()) {
        replica.becomeFollower(message.term(), NodeId.NONE);
      }
    } else if (replica.role() == Role.PRE_CANDIDATE && message.term() == replica.term() + 1) {
      votesGranted.add(from);
      if (hasQuorum()) {
        campaign(false);
      }
    }
  }

  void onRequestVote(NodeId from, RaftMessage.RequestVote message) {
    long term = message.term();
    if (term < replica.term()) {
      replica.send(from, new RaftMessage.Voted(replica.term(), false));
      return;
    }
    if (term > replica.term() && !message.transfer() && replica.inLeaderLease()) {
      return;
    }
    boolean allowed = mayVoteFor(message.lastIndex(), message.lastTerm());
    boolean granting = allowed;
    if (term > replica.term()) {
      replica.setTermAndVote(term, allowed ? from : NodeId.NONE);
      replica.become(Role.FOLLOWER, NodeId.NONE);
    } else {
      NodeId votedFor = replica.ballot().votedFor();
      granting &= votedFor.equals(NodeId.NONE) || votedFor.equals(from);
      if (granting && votedFor.equals(NodeId.NONE)) {
        replica.setTermAndVote(term, from);
      }
    }
    if (granting) {
      replica.resetElectionTimer();
    }
    replica.send(from, new RaftMessage.Voted(term, granting));
  }

  /// The election restriction (section 3.6.1), extended to entries that this node may have lost.
  private boolean mayVoteFor(long lastIndex, long lastTerm) {
    return replica.isUpToDate(lastIndex, lastTerm)
        && lossRecovery.allowsVoteFor(lastIndex, lastTerm);
  }

  void onVoted(NodeId from, RaftMessage.Voted message) {
    if (message.term() > replica.term()) {
      replica.becomeFollower(message.term(), NodeId.NONE);
    } else if (message.granted() && message.term() == replica.term()) {
      if (replica.role() == Role.PRE_CANDIDATE && overdueTerm == replica.term()) {
        resumeCandidacy();
      }
      if (replica.role() == Role.CANDIDATE) {
        votesGranted.add(from);
        becomeLeaderIfElected();
      }
    }
  }

  private void becomeLeaderIfElected() {
    if (hasQuorum()) {
      overdueTerm = -1;
      // A distant voter can win with late votes, but steps down at once. Its rivals then go first.
      backOff(BACKOFF_SAVES_MAX + 1, BACKOFF_SAVES_MAX + 1);
      replica.become(Role.LEADER, replica.self);
      replica.emit(new RaftEffect.CancelTimer(RaftTimer.ELECTION));
      onElected.run();
      Invariant.check(
          replica.log.lastTerm() == replica.term(), "a leader's term must begin with an entry");
    }
  }

  private boolean hasQuorum() {
    return replica.log.configuration().decides(votesGranted::contains);
  }
}
