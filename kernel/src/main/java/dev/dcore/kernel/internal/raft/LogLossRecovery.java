package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets a node rejoin safely after it has lost the tail of its log, its whole log, or its term and
/// vote. Plain Raft assumes that this never happens; compare Alagappan et al., "Protocol-Aware
/// Recovery for Consensus-Based Storage" (FAST 2018). A write torn by a power loss does not count
/// as a loss, because it was never acknowledged. The log can nearly always tell the two apart.
///
/// **Lost entries.** The node's acknowledgement may have helped to commit an entry that it no
/// longer has. If it voted normally, it could elect a leader that lacks that entry. So the node
/// first determines a *floor*: a log position at or beyond every committed entry that it has lost.
/// Recovery ends when the node's durable log reaches the floor.
///
/// Invariant: a recovering node does not campaign, and votes only for a candidate whose log is at
/// least as up to date as the floor. While the floor is unknown, it votes for nobody. It also
/// ignores the commit index in heartbeats.
///
/// To learn the floor, the node asks the voters where their logs end ([RaftMessage.AskTail]). A
/// leader that receives this query does not count the node towards a quorum until the node has
/// caught up. Any of these rules can supply the floor:
///
/// 1. The end of the damaged log, if the records after the damage are still readable.
/// 2. The end of a leader's log, if the leader's term is at least the node's last term. By Leader
///    Completeness, that log contains every entry that was committed with this node's help.
/// 3. The end of the most up-to-date log among the non-leaders that have replied from a later term.
///    Enough of them must have intact logs to overlap every majority, so that each committed entry
///    is in at least one of those logs.
/// 4. The end of the most up-to-date log among all other voters, damaged or not. An entry that none
///    of them has is unrecoverable.
///
/// A node may have kept its damaged log on disk (*set aside*), where an operator can still salvage
/// entries. No node may treat those entries as unrecoverable, so such a node does not use rule 4.
/// If it knows where that log ended, it answers queries as if it still had the whole log. Otherwise
/// it does not answer until it has recovered.
///
/// **A lost term and vote** ([Ballot]). The node must not vote, because it might vote twice in a
/// term. It must not accept entries either, because they might come from a leader whose term it had
/// already left. It resumes both once it is sure that its forgotten votes cannot elect a leader in
/// any later term. Either of these conditions proves that:
///
/// - The current leader has committed an entry that it created after this node restarted. A
///   majority of other nodes has that entry, and will reject any candidate from before the restart.
/// - All other voters have reported their terms, and this node has adopted the highest. A candidate
///   saves its term before it requests votes, so this node cannot have voted for any of them in a
///   higher term. It may have voted for a node that has since been removed, so it also waits for
///   such a candidacy to time out.
final class LogLossRecovery {
  /// After this many query rounds, each at least an election timeout apart, any candidacy from
  /// before the restart has timed out.
  private static final int CANDIDACY_ROUNDS = 3;

  /// A peer's reply to a query.
  ///
  /// @param cut whether the peer may have lost entries from the end of its log too
  private record Answer(LogEnd end, boolean cut, Configuration configuration) {}

  private final RaftState replica;

  /// The replies in the current round.
  private final Map<NodeId, Answer> answers = new LinkedHashMap<>();

  /// The nodes queried in the current round.
  private final Set<NodeId> queried = new LinkedHashSet<>();

  /// Whether recovery is over or was never needed. After a start with a damaged log, this is false
  /// until the durable log reaches the floor.
  private boolean recovered = true;

  /// Whether the damaged log was kept on disk, where an operator may salvage it.
  private boolean setAside;

  /// The end of the log that was set aside, or null if unknown.
  private @Nullable LogEnd lostEnd;

  /// The voters before the loss, if they were saved outside the log. The surviving part of the log
  /// may wrongly name this node as the only voter.
  private List<Configuration> lastVoters = List.of();

  /// The latest term in which this node may have acknowledged an entry that it has since lost.
  private long acknowledgedTerm;

  /// A random offset for round numbers, so that a reply to a query from before a restart is
  /// ignored.
  private final long nonce;

  /// The number of query rounds since the start.
  private long round;

  /// Whether the current round has produced a floor.
  private boolean roundHasFloor;

  /// The floor, or null while it is unknown.
  private @Nullable LogEnd floor;

  /// The term of the last leader that set the floor. Each leader sets it only once, so the target
  /// does not move as its log grows.
  private long floorLeaderTerm;

  /// A warning for the operator, reported when recovery ends.
  private @Nullable String warning;

  /// The leader that was queried last, in `queriedLeaderTerm`.
  private NodeId queriedLeader = NodeId.NONE;

  private long queriedLeaderTerm;

  /// Whether a recovering node has queried this node; see [#takeNeededAsLeader].
  private boolean neededAsLeader;

  /// Used only while the ballot is lost. `baselineIndex` is the last log index that the leader
  /// reported in its first reply, and `baselineTerm` is that leader's term. Any later entry was
  /// created after this node restarted.
  private long baselineIndex;

  private long baselineTerm;

  LogLossRecovery(RaftState replica, Choices choices) {
    this.replica = replica;
    this.nonce = choices.choice("tail").bits();
  }

  /// Begins recovery at startup, if the log needs it.
  ///
  /// @param cut whether acknowledged entries may be missing from the end of the log
  /// @param damaged the log that was set aside and may still contain those entries, or null if
  ///   there is none
  void start(boolean cut, RaftInput.@Nullable SetAside damaged) {
    recovered = !cut;
    setAside = cut && damaged != null;
    lostEnd = damaged == null || replica.ballot().lost() ? null : damaged.end();
    floor = lostEnd;
    acknowledgedTerm = replica.term();
    if (cut) {
      replica.trace(new RaftTrace.TailCut(replica.log.lastIndex(), acknowledgedTerm));
      finishIfRecovered();
    }
  }

  /// Returns whether this node has all the entries that it acknowledged, except for those that
  /// every node has lost.
  boolean isRecovered() {
    return recovered;
  }

  /// Records who the voters were before the loss. The list is empty if that is unknown.
  void recallVoters(List<NodeId> voters) {
    lastVoters = voters.isEmpty() ? List.of() : List.of(Configuration.of(voters));
  }

  /// Whether the lost part of the log may name voters other than this node.
  boolean knowsOtherVoters() {
    return !recovered && lastVoters.stream().anyMatch(each -> !each.isOnly(replica.self));
  }

  /// Whether this node may vote for a candidate with this log. During recovery, the candidate's log
  /// must reach the floor.
  boolean allowsVoteFor(long lastIndex, long lastTerm) {
    LogEnd target = floor;
    return recovered || (target != null && new LogEnd(lastTerm, lastIndex).isAtLeast(target));
  }

  /// Starts a query round after an election timeout: asks all other voters for their log ends.
  void startRound() {
    if (recovered) {
      return;
    }
    replica.becomeFollower(replica.term(), NodeId.NONE);
    // The old leader may return in the same term, and must then be queried again.
    queriedLeader = NodeId.NONE;
    round++;
    roundHasFloor = false;
    answers.clear();
    queried.clear();
    queryAll(replica.log.configuration());
    lastVoters.forEach(this::queryAll);
    deriveFloor();
  }

  /// Queries a leader the first time that this node hears from it.
  void onLeader(NodeId leader) {
    boolean alreadyQueried = leader.equals(queriedLeader) && queriedLeaderTerm == replica.term();
    if (!recovered && !alreadyQueried) {
      queryLeader(leader);
    }
  }

  /// Repeats the query to the leader, for two reasons. The previous query may have been lost. Also,
  /// an acknowledgement from before the restart may have arrived after the query, in which case the
  /// leader wrongly believes that this node has the lost entries.
  void onTimer() {
    if (!recovered && replica.leaderOrNull() != null) {
      queryLeader(replica.leader());
    }
  }

  private void queryLeader(NodeId leader) {
    queriedLeader = leader;
    queriedLeaderTerm = replica.term();
    query(leader);
    replica.emit(
        new RaftEffect.SetTimer(RaftTimer.TAIL, replica.now() + replica.config.electionNanos()));
  }

  private void queryAll(Configuration configuration) {
    for (NodeId voter : configuration.all()) {
      if (!voter.equals(replica.self) && queried.add(voter)) {
        query(voter);
      }
    }
  }

  private void query(NodeId voter) {
    Invariant.check(!recovered, "only a recovering node asks where logs end");
    replica.send(
        voter,
        new RaftMessage.AskTail(
            replica.term(),
            acknowledgedTerm,
            nonce + round,
            replica.log.lastIndex(),
            replica.ballot().lost()));
  }

  /// Answers a recovering peer's query while this node is not the leader. If there is a current
  /// leader, only the leader answers.
  ///
  /// Before answering, this node advances its term beyond the peer's last term. Otherwise it could
  /// still accept an entry from an old leader. Together with the peer's earlier acknowledgement,
  /// that could commit an entry beyond the log end that this node has reported.
  void onAskTail(NodeId from, RaftMessage.AskTail message) {
    LogEnd lost = recovered ? null : lostEnd;
    if (replica.inLeaderLease() || (setAside && !recovered && lost == null)) {
      return;
    }
    neededAsLeader = true;
    long minTerm = Math.max(message.term(), message.acknowledgedTerm() + 1);
    if (minTerm > replica.term()) {
      replica.becomeFollower(minTerm, NodeId.NONE);
    }
    if (message.ballotLost() && replica.ballot().lost()) {
      return;
    }
    LogEnd localEnd = new LogEnd(replica.log.lastTerm(), replica.log.lastIndex());
    LogEnd end = lost == null ? localEnd : LogEnd.furthest(localEnd, lost);
    replica.send(
        from,
        new RaftMessage.TailIs(
            replica.term(),
            message.round(),
            false,
            end.index(),
            end.term(),
            !recovered && lost == null,
            replica.log.configuration(),
            replica.commit()));
  }

  /// Returns whether a recovering node has queried this node since the last call, and clears that
  /// flag. If so, this node may hold the only copy of some entries, and must be able to lead even
  /// if it is no longer a voter.
  boolean takeNeededAsLeader() {
    boolean wasNeeded = neededAsLeader;
    neededAsLeader = false;
    return wasNeeded;
  }

  void onTailIs(NodeId from, RaftMessage.TailIs message) {
    if (message.term() > replica.term()) {
      replica.becomeFollower(message.term(), NodeId.NONE);
    }
    if (recovered || message.round() != nonce + round) {
      return;
    }
    if (replica.ballot().lost()) {
      onReplyWithoutBallot(from, message);
      return;
    }
    LogEnd end = new LogEnd(message.lastTerm(), message.lastIndex());
    if (message.leads() && message.term() >= acknowledgedTerm) {
      if (floorLeaderTerm < message.term()) {
        floorLeaderTerm = message.term();
        setFloor(end, "leader", null);
      }
    } else if (!message.leads() && message.term() > acknowledgedTerm) {
      answers.put(from, new Answer(end, message.cut(), message.configuration()));
      queryAll(message.configuration());
      deriveFloor();
    }
  }

  /// Handles a reply while the ballot is lost, by the two rules in the class comment.
  private void onReplyWithoutBallot(NodeId from, RaftMessage.TailIs message) {
    if (message.leads() && message.term() > baselineTerm) {
      baselineTerm = message.term();
      baselineIndex = message.lastIndex();
    }
    boolean committedSinceRestart =
        message.leads() && message.term() == baselineTerm && message.commit() > baselineIndex;
    answers.put(from, new Answer(LogEnd.NONE, message.cut(), message.configuration()));
    if (!message.leads()) {
      queryAll(message.configuration());
    }
    boolean allTermsKnown =
        round >= CANDIDACY_ROUNDS && knownConfigurations().allMatch(this::allAnswered);
    if (committedSinceRestart || allTermsKnown) {
      answers.clear();
      replica.regainBallot();
      acknowledgedTerm = replica.term();
      replica.trace(new RaftTrace.BallotRegained(replica.term()));
    }
  }

  /// Ends recovery if the durable log has reached the floor.
  void finishIfRecovered() {
    LogEnd target = floor;
    if (recovered || target == null) {
      return;
    }
    long durable = replica.durable();
    if (new LogEnd(replica.log.term(durable), durable).isAtLeast(target)) {
      recovered = true;
      answers.clear();
      replica.emit(new RaftEffect.CancelTimer(RaftTimer.TAIL));
      replica.trace(new RaftTrace.TailWhole(durable));
      replica.emit(new RaftEffect.Whole(Objects.requireNonNullElse(warning, "")));
    }
  }

  /// Applies rules 3 and 4. A lost entry may have changed the voters, so a rule must hold in every
  /// configuration that any node has reported.
  private void deriveFloor() {
    if (roundHasFloor) {
      return;
    }
    LogEnd furthest = new LogEnd(replica.log.lastTerm(), replica.log.lastIndex());
    int damagedLogs = 1; // Starts with this node's log.
    for (Answer answer : answers.values()) {
      furthest = answer.end().isAtLeast(furthest) ? answer.end() : furthest;
      damagedLogs += answer.cut() ? 1 : 0;
    }
    if (knownConfigurations().noneMatch(each -> each.hasMajorityOfEither(this::mayHaveLost))) {
      roundHasFloor = true;
      setFloor(furthest, "majority", null);
    } else if (knownConfigurations().allMatch(this::allAnswered)) {
      roundHasFloor = true;
      setFloor(
          furthest,
          "all",
          "the logs of "
              + damagedLogs
              + " of "
              + replica.log.configuration().all().size()
              + " voters ended in records that were not known to be synced: entries that none "
              + "of them has count as never acknowledged");
    }
  }

  private Stream<Configuration> knownConfigurations() {
    return Stream.concat(
        Stream.concat(Stream.of(replica.log.configuration()), lastVoters.stream()),
        answers.values().stream().map(Answer::configuration));
  }

  private boolean mayHaveLost(NodeId voter) {
    Answer answer = answers.get(voter);
    return answer == null || answer.cut();
  }

  /// Whether every voter has reported its log end. This node counts as having done so, unless its
  /// set-aside log may hold further entries.
  private boolean allAnswered(Configuration configuration) {
    return configuration.all().stream()
        .allMatch(voter -> voter.equals(replica.self) ? !setAside : answers.containsKey(voter));
  }

  private void setFloor(LogEnd end, String rule, @Nullable String operatorWarning) {
    floor = end;
    warning = operatorWarning;
    replica.trace(new RaftTrace.TailSettled(rule, end.index(), end.term()));
    finishIfRecovered();
  }
}
