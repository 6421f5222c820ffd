package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.voters.Replica.State;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The replicas at one moment, and the terms in which each [Rule] judges them. Immutable.
public final class Roster {
  private final List<Replica> voters;
  private final List<Replica> learners;
  private final Seniority seniority;
  private final int founderCount;
  private final QuorumPolicy policy;
  private final boolean marked;
  private final boolean urgent;

  /// @param known the latest seniority, which may predate a change of the voters
  /// @param founderCount the number of voters with which the store began
  public Roster(List<Replica> replicas, Seniority known, int founderCount, QuorumPolicy policy) {
    List<Replica> voting = replicas.stream().filter(Replica::votes).toList();
    this.seniority = known.given(voting.stream().map(Replica::id).sorted().toList(), founderCount);
    this.voters = voting.stream().sorted(byRank()).toList();
    this.learners = replicas.stream().filter(each -> !each.votes()).toList();
    this.founderCount = founderCount;
    this.policy = policy;
    this.marked =
        Mark.weakestCounted(voting.stream().map(Replica::mark).toList(), founderCount)
            == Mark.LASTING;
    this.urgent = hasResignation() && !isMajority(it -> it.runs() && it.state() != State.RESIGNING);
  }

  /// Returns the roster that there would be with another state for these replicas.
  public Roster assuming(Predicate<Replica> which, State state) {
    List<Replica> replicas = replicas().map(it -> which.test(it) ? it.in(state) : it).toList();
    return new Roster(replicas, seniority, founderCount, policy);
  }

  public Stream<Replica> replicas() {
    return Stream.concat(voters.stream(), learners.stream());
  }

  /// The most senior first.
  List<Replica> voters() {
    return voters;
  }

  List<Replica> learners() {
    return learners;
  }

  public Seniority seniority() {
    return seniority;
  }

  int founderCount() {
    return founderCount;
  }

  /// Whether all founders are lasting.
  boolean isMarked() {
    return marked;
  }

  boolean hasResignation() {
    return voters.stream().anyMatch(voter -> voter.state() == State.RESIGNING);
  }

  /// Whether the majority depends on the resigning voter.
  public boolean isUrgent() {
    return urgent;
  }

  boolean isMajority(Predicate<Replica> which) {
    return 2 * voters.stream().filter(which).count() > voters.size();
  }

  // ------------------------------------------------------------------------------------------ rank

  private Comparator<Replica> byRank() {
    return Comparator.comparing((Replica each) -> !each.isLasting())
        .thenComparingInt(each -> seniority.rankOf(each.id()));
  }

  boolean outranks(Replica learner, Replica voter) {
    return byRank().compare(learner, voter) < 0;
  }

  boolean isFounder(Replica voter) {
    return voters.indexOf(voter) < founderCount;
  }

  /// Whether the voter keeps its vote when it leaves, so that it can restart the store.
  boolean isKept(Replica voter) {
    return isFounder(voter) && !isOutgoing(voter);
  }

  /// Whether any learner may take this vote.
  boolean isReplaceable(Replica voter) {
    return voter.isGivenUp() || (voter.state() == State.LEFT && !isKept(voter));
  }

  /// An added voter is not awaited while one more failure would end the majority, unless the store
  /// could then outlive a stop of its founders.
  boolean isMissed(Replica voter) {
    return (voter.state() == State.RESIGNING || voter.state() == State.ABSENT)
        && !marked
        && !isFounder(voter)
        && isMajority(this::isFounder)
        && 2 * (voters.stream().filter(Replica::runs).count() - 1) <= voters.size();
  }

  /// Whether a learner may take a missed voter's vote. If most founders have left, the cluster may
  /// be stopping for the night, and only a member that has joined since suggests otherwise.
  boolean standsIn(Replica learner, Replica voter) {
    List<Replica> left =
        voters.stream().filter(it -> isFounder(it) && it.state() == State.LEFT).toList();
    return learner.resembles(voter)
        && (2 * left.size() < founderCount || left.stream().anyMatch(it -> follows(learner, it)));
  }

  boolean isUnwanted(Replica voter) {
    return voter.isGivenUp() || (marked && !voter.isLasting());
  }

  /// Whether the voter may go without a successor, in addition to those that are removed. A lasting
  /// founder may if another lasting voter stays in its place.
  boolean canSpare(Replica voter, List<Replica> removed) {
    long spare =
        voters.stream()
            .filter(it -> !isFounder(it) && it.isLasting() && it.state() == State.PRESENT)
            .count();
    return !isKept(voter) || removed.stream().filter(this::isFounder).count() < spare;
  }

  // -------------------------------------------------------------------------- rolling replacements

  /// Whether a rolling replacement of the founders is in progress.
  boolean isRolling() {
    return !seniority.replaced().isEmpty();
  }

  /// Whether the voter was a founder when the rolling replacement began.
  private boolean isOriginal(Replica voter) {
    return voters.indexOf(voter) < founderCount - seniority.replaced().size();
  }

  /// Whether the voter is one of the last founders in a rolling replacement, who could no longer
  /// restart the store.
  boolean isOutgoing(Replica voter) {
    return 2 * seniority.replaced().size() >= founderCount
        && isOriginal(voter)
        && !voter.isLasting();
  }

  /// Whether a new member may take this founder's vote. One new member proves little, so the first
  /// must be settled, and leave the founders their majority. With fewer than three founders, no
  /// more proof can follow.
  boolean rolls(Replica learner, Replica founder) {
    boolean repeats =
        isRolling() || voters.stream().anyMatch(it -> wasFollowedBefore(it, founder.leftNanos()));
    boolean harmless = founderCount < 3 || isMajority(it -> isOriginal(it) && !it.equals(founder));
    return follows(learner, founder) && (repeats || (harmless && isSettled(learner)));
  }

  private static boolean follows(Replica member, Replica departed) {
    return member.joinedNanos() > departed.leftNanos() && member.resembles(departed);
  }

  private boolean wasFollowedBefore(Replica founder, long nanos) {
    return isFounder(founder)
        && founder.state() == State.LEFT
        && replicas().anyMatch(it -> follows(it, founder) && it.joinedNanos() <= nanos);
  }

  // ------------------------------------------------------------------------------------ candidates

  /// Returns the learners that could vote now, in the order in which they should join these voters:
  /// by whether they meet the quorum policy together, by preference, by rank, and by how few voters
  /// their zone has.
  Stream<Replica> candidates(
      Predicate<Replica> which, Predicate<Replica> preferred, List<Replica> others) {
    Comparator<Replica> byPolicy =
        Comparator.comparing(it -> !canWrite(Stream.concat(others.stream(), Stream.of(it))));
    return learners.stream()
        .filter(learner -> isCandidate(learner) && which.test(learner))
        .sorted(
            byPolicy
                .thenComparing(it -> it.state() == State.DRAINED)
                .thenComparing(it -> !preferred.test(it))
                .thenComparing(byRank())
                .thenComparingLong(it -> countInZone(it.zone(), others))
                .thenComparingLong(Replica::joinedNanos)
                .thenComparing(Replica::id));
  }

  private boolean isCandidate(Replica learner) {
    return (marked ? learner.isLasting() : learner.mark().mayVote())
        && learner.state().compareTo(urgent ? State.DRAINED : State.READY) >= 0;
  }

  /// Whether a candidate need not wait any longer. A former voter does not, so that in a rolling
  /// restart each member votes again before the next one stops.
  boolean isSettled(Replica learner) {
    return learner.state() == State.STEADY || urgent || seniority.isFormerVoter(learner.id());
  }

  // ----------------------------------------------------------------------------------------- zones

  /// Returns the zones that hold at least half of the votes.
  List<String> crowdedZones() {
    return voters.stream()
        .map(Replica::zone)
        .filter(zone -> !zone.equals(Zone.NONE) && !isMajority(it -> !it.zone().equals(zone)))
        .distinct()
        .toList();
  }

  boolean crowdsItsZone(Replica voter) {
    return (voter.isLasting() || !isFounder(voter))
        && voters.stream().allMatch(Replica::runs)
        && crowdedZones().contains(voter.zone());
  }

  boolean spreads(Replica learner, Replica voter) {
    return learner.resembles(voter)
        && !learner.zone().equals(Zone.NONE)
        && countInZone(learner.zone(), voters) + 1 < countInZone(voter.zone(), voters);
  }

  /// Whether the other voters tolerate as many failures, and the loss of any zone too.
  boolean isSpreadWithout(Replica voter) {
    List<Replica> others = voters.stream().filter(it -> !it.equals(voter)).toList();
    return others.size() % 2 == 1
        && others.size() >= founderCount
        && others.stream().allMatch(it -> 2 * countInZone(it.zone(), others) < others.size());
  }

  private static long countInZone(String zone, List<Replica> replicas) {
    return replicas.stream().filter(it -> isUp(it) && it.zone().equals(zone)).count();
  }

  // --------------------------------------------------------------------------------------- changes

  /// Whether the change can complete, and does not block writes under the quorum policy.
  boolean allows(Change change) {
    List<Replica> next = votersAfter(change);
    return next.size() <= Configuration.VOTERS_MAX
        && isMajority(Replica::runs)
        && 2 * next.stream().filter(Roster::isUp).count() > next.size()
        && (meetsPolicy(next.stream()) || !meetsPolicy(voters.stream()))
        && (canWrite(next.stream()) || !canWrite(voters.stream()));
  }

  private List<Replica> votersAfter(Change change) {
    return replicas()
        .filter(
            it -> it.votes() ? !change.remove().contains(it.id()) : change.add().contains(it.id()))
        .toList();
  }

  private static boolean isUp(Replica replica) {
    return replica.runs() || !replica.votes();
  }

  private boolean canWrite(Stream<Replica> replicas) {
    return meetsPolicy(replicas.filter(it -> isUp(it) && it.state() != State.RESIGNING));
  }

  private boolean meetsPolicy(Stream<Replica> replicas) {
    return policy.unmet(replicas.map(Replica::tags).toList()).isEmpty();
  }

  /// Returns the seniority to record when the change is proposed.
  ///
  /// @param gone tests whether a former voter is unlikely to return
  public Seniority proposing(Change change, Predicate<NodeId> gone) {
    Seniority next = seniority;
    NodeId lastFounder = voters.get(Math.min(founderCount, voters.size()) - 1).id();
    for (Replica voter : voters) {
      if (!change.remove().contains(voter.id())) {
        continue;
      }
      for (Replica learner : learners) {
        if (change.add().contains(learner.id()) && isFounder(voter) && learner.resembles(voter)) {
          next = next.ranking(learner.id(), lastFounder);
        }
      }
      if (change.rule() == Rule.OUTRANK
          || change.rule() == Rule.SPREAD
          || (isUnwanted(voter) && voter.runs())) {
        next = next.without(voter.id());
      } else if (isOriginal(voter) && (change.rule() == Rule.ROLL || isRolling())) {
        next = next.replacing(voter.id());
      }
    }
    return next.proposing(votersAfter(change).stream().map(Replica::id).toList(), gone);
  }
}
