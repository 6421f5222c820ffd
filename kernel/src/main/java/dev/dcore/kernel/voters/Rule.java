package dev.dcore.kernel.voters;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.voters.Replica.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rules that change the voters. The first one that yields a safe change applies.
///
/// ```text
/// rule       a voter that                                     gives its vote to
/// HAND_OVER  leaves                                           a lasting learner
/// ROLL       is a founder and has left                        a learner that joined after that
/// FINISH     leaves after half the founders went by ROLL      any learner like it
/// REPLACE    is overdue, or has left and is not a founder     any steady learner
/// REMOVE     is overdue, or leaves and is not a founder       nobody
/// GROW       -                                                steady learners, up to five voters
/// OUTRANK    ranks below a learner that lasts or has voted    that learner
/// SPREAD     is in a zone whose loss would end the majority   a steady learner elsewhere, or nobody
/// ```
///
/// The *founders* are the most senior voters, as many as the store began with. Unless they are
/// marked as lasting, nobody knows whether a founder that leaves will return, or whether the
/// learners' disks will last. The founders therefore keep their majority until they are overdue, or
/// until departures and new members alternate as in a rolling replacement. Once all founders are
/// lasting, only lasting members vote. Other voters are replaced early if the majority is at stake.
///
/// Invariants: no rule makes the voters fewer than the founders, or promotes a temporary member.
public enum Rule {
  HAND_OVER,
  ROLL,
  FINISH,
  REPLACE,
  REMOVE,
  GROW,
  OUTRANK,
  SPREAD;

  /// Returns the next change of voters, if one is needed and safe.
  public static Optional<Change> next(Roster roster) {
    for (Rule rule : values()) {
      Optional<Change> change = rule.changes(roster).filter(roster::allows).findFirst();
      if (change.isPresent()) {
        return change;
      }
    }
    return Optional.empty();
  }

  /// Returns the changes that this rule permits, the best first.
  private Stream<Change> changes(Roster roster) {
    // A resigning voter waits for these changes, so it gets only those that concern it.
    boolean routine = !roster.hasResignation();
    return switch (this) {
      case HAND_OVER -> swaps(roster, Replica::departs, (learner, _) -> learner.isLasting());
      case ROLL ->
          swaps(
              roster,
              voter -> voter.state() == State.LEFT && roster.isFounder(voter),
              roster::rolls);
      case FINISH ->
          swaps(roster, voter -> voter.isLeaving() && roster.isOutgoing(voter), Replica::resembles);
      case REPLACE ->
          swaps(
              roster,
              voter -> roster.isReplaceable(voter) || roster.isMissed(voter),
              (learner, voter) ->
                  (routine || roster.isUrgent())
                      && (roster.isReplaceable(voter) || roster.standsIn(learner, voter))
                      && (roster.isSettled(learner) || voter.state() == State.ABSENT));
      case REMOVE -> removals(roster);
      case GROW -> routine && !roster.isRolling() ? promotions(roster) : Stream.empty();
      case OUTRANK -> swaps(roster, _ -> true, roster::outranks);
      case SPREAD -> routine ? spreads(roster) : Stream.empty();
    };
  }

  private Stream<Change> swaps(
      Roster roster, Predicate<Replica> gives, BiPredicate<Replica, Replica> takes) {
    // The latest departure has the fewest learners to choose from.
    Comparator<Replica> order =
        Comparator.comparing((Replica voter) -> voter.state() == State.LEFT)
            .thenComparingLong(voter -> voter.state() == State.LEFT ? voter.leftNanos() : 0)
            .reversed();
    List<Replica> voters = roster.voters().reversed();
    return (this == OUTRANK ? voters.stream() : voters.stream().sorted(order))
        .filter(gives)
        .flatMap(
            voter ->
                roster
                    .candidates(
                        learner -> takes.test(learner, voter),
                        learner -> learner.resembles(voter),
                        voters.stream().filter(other -> !other.equals(voter)).toList())
                    .map(learner -> new Change(this, List.of(learner.id()), List.of(voter.id()))));
  }

  /// Voters that may return go in pairs. Removing one would gain nothing, because five voters and
  /// four both need a quorum of three.
  private Stream<Change> removals(Roster roster) {
    List<Replica> voters = roster.voters();
    List<Replica> removed = new ArrayList<>(voters.stream().filter(roster::isUnwanted).toList());
    boolean forGood = !removed.isEmpty();
    for (State state : List.of(State.RESIGNING, State.LEFT, State.ABSENT)) {
      for (Replica voter : voters.reversed()) {
        if (voter.state() == state
            && (state != State.ABSENT
                || removed.stream().anyMatch(it -> it.state() == State.RESIGNING))
            && !removed.contains(voter)
            && roster.canSpare(voter, removed)) {
          removed.add(voter);
        }
      }
    }
    int most = Math.min(removed.size(), voters.size() - roster.founderCount());
    return IntStream.iterate(most, count -> count > 0, count -> count - 1)
        .filter(count -> forGood || (voters.size() - count) % 2 == 1)
        .mapToObj(count -> new Change(this, List.of(), ids(removed.subList(0, count))));
  }

  /// Without a learner, an even number of voters can do without one from the crowded zone.
  private Stream<Change> spreads(Roster roster) {
    return Stream.concat(
        swaps(
            roster,
            roster::crowdsItsZone,
            (learner, voter) -> roster.isSettled(learner) && roster.spreads(learner, voter)),
        roster.voters().reversed().stream()
            .filter(voter -> roster.crowdsItsZone(voter) && roster.isSpreadWithout(voter))
            .map(voter -> new Change(this, List.of(), List.of(voter.id()))));
  }

  /// Promotes learners to reach the next odd number of voters, because an even number tolerates no
  /// more failures than the odd number below it.
  private Stream<Change> promotions(Roster roster) {
    List<Replica> voters = new ArrayList<>(roster.voters());
    int before = voters.size();
    do {
      Optional<Replica> best =
          roster
              .candidates(
                  learner -> roster.isSettled(learner) && !voters.contains(learner),
                  _ -> true,
                  voters)
              .findFirst();
      if (best.isEmpty() || voters.size() >= roster.seniority().votersMax()) {
        return Stream.empty();
      }
      voters.add(best.get());
    } while (voters.size() % 2 == 0);
    return Stream.of(new Change(this, ids(voters.subList(before, voters.size())), List.of()));
  }

  private static List<NodeId> ids(List<Replica> replicas) {
    return replicas.stream().map(Replica::id).toList();
  }
}
