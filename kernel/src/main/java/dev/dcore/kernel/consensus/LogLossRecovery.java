package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recovery of a node whose log was damaged at its end, where it was not known to be synced.
/// Entries that this node has acknowledged may be lost there (Alagappan et al., "Protocol-aware
/// recovery for consensus-based storage", FAST 2018). The same goes for one whose whole log is
/// gone. A write that a power loss cut off is no such damage, and nearly always told from it.
///
/// Whatever was agreed on with its help, in its log's lost end, is in the log of any leader of its
/// last term or a later one, and is less up to date than that log's end is (section 3.6.1). So the
/// node looks for an end that no lost entry is beyond, its *floor*:
/// - the end of its own damaged log, when that can still be read after the damage;
/// - a leader's end, of its last term or a later one; or
/// - the furthest end of others that lead nothing and promise to take no entry of a term in which
///   this node may have acknowledged one, when no majority is without one of them that has lost
///   nothing itself;
/// - or of all others, whatever they lost: an entry that none of them has cannot be brought back.
///   One that is in a damaged log can, by people. So a node that has set its log aside does not go
///   by this rule, and gives others no answer, unless it knows the end of that log. It answers with
///   that end then, and counts as one that has lost nothing: it has acknowledged nothing beyond.
///
/// Meanwhile it votes only for candidates whose logs reach the floor (for none while it does not
/// know the floor), does not stand itself, and believes no leader's word about how far it had been.
/// A leader that it asks counts it when it holds all that the leader had then. It is whole when its
/// own log is durable up to the floor.
///
/// A node that has lost its *ballot* needs a term first after which none of its forgotten votes can
/// elect a node. Until then it gives no vote, and takes no entries: a vote is also a promise to
/// take none of earlier terms. It is in such a term when
/// - a leader of the term has an entry agreed on that is newer than this life of the node: a
///   majority without this node has the entry, and votes for no candidate of an earlier time; or
/// - all others have told their terms, since a candidate saves its term before it asks for votes.
///   One that is no voter any more is not asked, but has given up by then.
final class LogLossRecovery {
  /// Questions to all after which a candidate of an earlier time has given up: between two of them
  /// is an election timeout at least.
  private static final int ROUNDS_OF_A_CANDIDATE = 3;

  private record Answer(LogEnd end, boolean cut, Configuration configuration) {}

  private final Replica replica;
  private final Map<NodeId, Answer> answers = new LinkedHashMap<>();
  private final Set<NodeId> asked = new LinkedHashSet<>();
  private boolean whole = true;
  private boolean setAside;

  /// The end of the log that was set aside, when it is known.
  private @Nullable LogEnd lostEnd;

  /// The voters before the loss, if they were kept apart from the log. What is left of the log may
  /// name this node as the only voter.
  private List<Configuration> lastVoters = List.of();

  private long acknowledgedTerm;
  private final long nonce;
  private long round;
  private boolean settled;
  private @Nullable LogEnd floor;
  private long floorOfTerm;
  private String remark = "";
  private NodeId askedLeader = NodeId.NONE;
  private long askedLeaderTerm;
  private boolean wanted;

  /// The last index of a leader when it first answered, and the leader's term.
  private long oldEntries;

  private long oldEntriesTerm;

  /// @param choices draws what tells this life's questions from those of an earlier one
  LogLossRecovery(Replica replica, Choices choices) {
    this.replica = replica;
    this.nonce = choices.choice("tail").bits();
  }

  /// @param cut whether the log was cut at its end, since it was last known to be whole
  /// @param damaged a log in which the lost part may still be; null when there is none
  void start(boolean cut, RaftInput.@Nullable SetAside damaged) {
    whole = !cut;
    setAside = cut && damaged != null;
    lostEnd = damaged == null || replica.ballot().lost() ? null : damaged.end();
    floor = lostEnd;
    acknowledgedTerm = replica.term();
    if (cut) {
      replica.trace(new RaftTrace.TailCut(replica.log.lastIndex(), acknowledgedTerm));
      check();
    }
  }

  /// Whether this node holds all that it has acknowledged, if any node does.
  boolean whole() {
    return whole;
  }

  /// @param voters before the loss, or empty
  void recall(List<NodeId> voters) {
    lastVoters = voters.isEmpty() ? List.of() : List.of(Configuration.of(voters));
  }

  /// Whether the lost part of the log may name voters other than this node.
  boolean knowsOtherVoters() {
    return !whole && lastVoters.stream().anyMatch(each -> !each.isOnly(replica.self));
  }

  /// Whether a vote for a candidate with such a log can lose nothing that this node has
  /// acknowledged.
  boolean allowsVoteFor(long lastIndex, long lastTerm) {
    LogEnd least = floor;
    return whole || (least != null && new LogEnd(lastTerm, lastIndex).reaches(least));
  }

  /// No node leads: asks all others for the ends of their logs.
  void ask() {
    if (whole) {
      return;
    }
    replica.follow(replica.term(), NodeId.NONE);
    // The old leader may come back in the same term, and its answer to an earlier question counts
    // no more.
    askedLeader = NodeId.NONE;
    round++;
    settled = false;
    answers.clear();
    asked.clear();
    askAll(replica.log.configuration());
    lastVoters.forEach(this::askAll);
    settle();
  }

  /// That node leads.
  void onLeader(NodeId leader) {
    boolean known = leader.equals(askedLeader) && askedLeaderTerm == replica.term();
    if (!whole && !known) {
      askLeader(leader);
    }
  }

  /// Questions and answers may be lost, and a leader may have heard late what this node's earlier
  /// life had said.
  void onTimer() {
    if (!whole && replica.leaderOrNull() != null) {
      askLeader(replica.leader());
    }
  }

  private void askLeader(NodeId leader) {
    askedLeader = leader;
    askedLeaderTerm = replica.term();
    askOne(leader);
    replica.add(
        new RaftEffect.SetTimer(RaftTimer.TAIL, replica.now() + replica.config.electionNanos()));
  }

  private void askAll(Configuration configuration) {
    for (NodeId voter : configuration.all()) {
      if (!voter.equals(replica.self) && asked.add(voter)) {
        askOne(voter);
      }
    }
  }

  private void askOne(NodeId voter) {
    replica.send(
        voter,
        new RaftMessage.AskTail(
            replica.term(),
            acknowledgedTerm,
            nonce + round,
            replica.log.lastIndex(),
            replica.ballot().lost()));
  }

  /// Another node asks, and this one does not lead. While there is a leader the other will hear of
  /// it; else this node takes no entries any more of a term in which the other may have
  /// acknowledged some.
  void onAsk(NodeId from, RaftMessage.AskTail message) {
    LogEnd lost = whole ? null : lostEnd;
    if (replica.hearsLeader() || (setAside && !whole && lost == null)) {
      return;
    }
    wanted = true;
    long least = Math.max(message.term(), message.acknowledgedTerm() + 1);
    if (least > replica.term()) {
      replica.follow(least, NodeId.NONE);
    }
    if (message.ballotLost() && replica.ballot().lost()) {
      return;
    }
    LogEnd own = new LogEnd(replica.log.lastTerm(), replica.log.lastIndex());
    LogEnd end = lost == null ? own : LogEnd.furthest(own, lost);
    replica.send(
        from,
        new RaftMessage.TailIs(
            replica.term(),
            message.round(),
            false,
            end.index(),
            end.term(),
            !whole && lost == null,
            replica.log.configuration(),
            replica.commit()));
  }

  /// Whether a node that may have lost entries has asked this node since the last call. This node
  /// may have entries that the others lack, and then has to lead until they have them, even when it
  /// has lost its vote.
  boolean takeWanted() {
    boolean was = wanted;
    wanted = false;
    return was;
  }

  void onTailIs(NodeId from, RaftMessage.TailIs message) {
    if (message.term() > replica.term()) {
      replica.follow(message.term(), NodeId.NONE);
    }
    if (whole || message.round() != nonce + round) {
      return;
    }
    if (replica.ballot().lost()) {
      regainBallot(from, message);
      return;
    }
    LogEnd end = new LogEnd(message.lastTerm(), message.lastIndex());
    if (message.leads() && message.term() >= acknowledgedTerm) {
      if (floorOfTerm < message.term()) {
        floorOfTerm = message.term();
        settleAt(end, "leader", "");
      }
    } else if (!message.leads() && message.term() > acknowledgedTerm) {
      answers.put(from, new Answer(end, message.cut(), message.configuration()));
      askAll(message.configuration());
      settle();
    }
  }

  private void regainBallot(NodeId from, RaftMessage.TailIs message) {
    if (message.leads() && message.term() > oldEntriesTerm) {
      oldEntriesTerm = message.term();
      oldEntries = message.lastIndex();
    }
    boolean agreedWithout =
        message.leads() && message.term() == oldEntriesTerm && message.commit() > oldEntries;
    answers.put(from, new Answer(LogEnd.NONE, message.cut(), message.configuration()));
    if (!message.leads()) {
      askAll(message.configuration());
    }
    boolean toldByAll = round >= ROUNDS_OF_A_CANDIDATE && told().allMatch(this::allAnswered);
    if (agreedWithout || toldByAll) {
      answers.clear();
      replica.regainBallot();
      acknowledgedTerm = replica.term();
      replica.trace(new RaftTrace.BallotRegained(replica.term()));
    }
  }

  /// More of the log is durable, or another state is in its place.
  void check() {
    LogEnd least = floor;
    if (whole || least == null) {
      return;
    }
    long durable = replica.durable();
    if (new LogEnd(replica.log.term(durable), durable).reaches(least)) {
      whole = true;
      answers.clear();
      replica.add(new RaftEffect.CancelTimer(RaftTimer.TAIL));
      replica.trace(new RaftTrace.TailWhole(durable));
      replica.add(new RaftEffect.Whole(remark));
    }
  }

  /// An entry that this node has lost may have changed the voters: it counts in each configuration
  /// that any node tells of.
  private void settle() {
    if (settled) {
      return;
    }
    LogEnd furthest = new LogEnd(replica.log.lastTerm(), replica.log.lastIndex());
    int cut = 1;
    for (Answer answer : answers.values()) {
      furthest = answer.end().reaches(furthest) ? answer.end() : furthest;
      cut += answer.cut() ? 1 : 0;
    }
    if (told().noneMatch(each -> each.mayDecide(this::mayHaveLost))) {
      settled = true;
      settleAt(furthest, "majority", "");
    } else if (told().allMatch(this::allAnswered)) {
      settled = true;
      settleAt(
          furthest,
          "all",
          "the logs of "
              + cut
              + " of "
              + replica.log.configuration().all().size()
              + " voters ended in records that were not known to be synced: entries that none "
              + "of them has count as never acknowledged");
    }
  }

  private Stream<Configuration> told() {
    return Stream.concat(
        Stream.concat(Stream.of(replica.log.configuration()), lastVoters.stream()),
        answers.values().stream().map(Answer::configuration));
  }

  private boolean mayHaveLost(NodeId voter) {
    Answer answer = answers.get(voter);
    return answer == null || answer.cut();
  }

  private boolean allAnswered(Configuration configuration) {
    return configuration.all().stream()
        .allMatch(voter -> voter.equals(replica.self) ? !setAside : answers.containsKey(voter));
  }

  private void settleAt(LogEnd end, String by, String why) {
    floor = end;
    remark = why;
    replica.trace(new RaftTrace.TailSettled(by, end.index(), end.term()));
    check();
  }
}
