package dev.dcore.kernel.voters;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.voters.Replica.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// One state of the model that [RuleTest] searches: the machines of a store, whose voters the real
/// rules manage. A change of voters takes no time, and a learner catches up at once.
///
/// @param rounds how often a new member has started after a voter had left. It orders joins and
///   departures in place of a clock, so that equivalent histories lead to equal states
/// @param justLeft whether a voter has left since the last member joined
record Site(
    List<Site.Machine> machines,
    Seniority seniority,
    int founderCount,
    int rounds,
    boolean justLeft) {
  enum Run {
    STARTED,
    STEADY,
    RESIGNING,
    LEFT,
    CRASHED,
    LONG_GONE
  }

  record Machine(int number, Mark mark, String zone, boolean votes, Run run, int joined, int left) {
    NodeId id() {
      return new NodeId(1, number);
    }

    boolean runs() {
      return run.compareTo(Run.RESIGNING) <= 0;
    }

    Machine in(Run next) {
      return new Machine(number, mark, zone, votes, next, joined, left);
    }

    Replica replica() {
      State state =
          switch (run) {
            case STARTED -> votes ? State.PRESENT : State.READY;
            case STEADY -> votes ? State.PRESENT : State.STEADY;
            case RESIGNING -> State.RESIGNING;
            case LEFT -> State.LEFT;
            case CRASHED -> State.ABSENT;
            case LONG_GONE -> State.OVERDUE;
          };
      Metadata tags = zone.isEmpty() ? Metadata.EMPTY : Metadata.of(Map.of("zone", zone));
      long leftNanos = run == Run.LEFT ? left : Long.MAX_VALUE;
      return new Replica(id(), state, mark, MemberKind.AGENT, tags, joined, leftNanos);
    }
  }

  /// No state needs more changes than this, unless two rules undo each other.
  private static final int CHANGES_MAX = 12;

  static Site of(Mark mark, List<String> zones) {
    List<Machine> founders =
        IntStream.range(0, zones.size())
            .mapToObj(i -> new Machine(i + 1, mark, zones.get(i), true, Run.STEADY, 0, 0))
            .toList();
    Seniority seniority = Seniority.of(founders.stream().map(Machine::id).toList());
    return new Site(founders, seniority, zones.size(), 0, false);
  }

  long count(Predicate<Machine> which) {
    return machines.stream().filter(which).count();
  }

  boolean isMajority(Predicate<Machine> which) {
    return 2 * count(it -> it.votes() && which.test(it)) > count(Machine::votes);
  }

  Site join(Mark mark, String zone) {
    int round = justLeft ? rounds + 1 : rounds;
    List<Machine> all = new ArrayList<>(machines);
    all.add(new Machine(all.size() + 1, mark, zone, false, Run.STARTED, round, 0));
    return new Site(all, seniority, founderCount, round, false);
  }

  Site with(int number, Run run) {
    return map(it -> it.number() == number ? it.in(run) : it);
  }

  /// Stops a machine gracefully. A voter resigns first.
  Site stop(int number, Set<Rule> applied) {
    Site resigned = with(number, Run.RESIGNING).settle(applied);
    Machine it = resigned.machines.get(number - 1);
    List<Machine> all = new ArrayList<>(resigned.machines);
    all.set(
        number - 1,
        new Machine(number, it.mark(), it.zone(), it.votes(), Run.LEFT, it.joined(), rounds));
    return new Site(all, resigned.seniority, founderCount, rounds, justLeft || it.votes());
  }

  Site afterHalfAMinute() {
    return map(it -> it.runs() ? it.in(Run.STEADY) : it);
  }

  Site afterFiveMinutes() {
    Site later = map(it -> it.in(it.runs() ? Run.STEADY : Run.LONG_GONE));
    return new Site(later.machines, seniority.settled(), founderCount, rounds, justLeft);
  }

  private Site map(UnaryOperator<Machine> change) {
    return new Site(
        machines.stream().map(change).toList(), seniority, founderCount, rounds, justLeft);
  }

  Roster roster() {
    List<Replica> replicas =
        machines.stream()
            .filter(it -> it.votes() || (it.runs() && it.run() != Run.RESIGNING))
            .map(Machine::replica)
            .toList();
    return new Roster(replicas, seniority, founderCount, QuorumPolicy.NONE);
  }

  /// Applies the rules until none is left, and checks each change.
  Site settle(Set<Rule> applied) {
    Site site = this;
    for (int changes = 0; ; changes++) {
      Roster roster = site.roster();
      Optional<Change> next = Rule.next(roster);
      if (next.isEmpty()) {
        return new Site(site.machines, roster.seniority(), founderCount, rounds, justLeft);
      }
      Change change = next.get();
      applied.add(change.rule());
      assertTrue(changes < CHANGES_MAX, () -> "the rules never settle: " + change);
      assertTrue(site.isMajority(Machine::runs), "the old voters cannot decide a change");
      List<Machine> after = site.machines.stream().map(it -> changed(it, change)).toList();
      site = new Site(after, roster.proposing(change, _ -> false), founderCount, rounds, justLeft);
      assertTrue(site.isMajority(Machine::runs), "the new voters cannot decide a change");
    }
  }

  private static Machine changed(Machine it, Change change) {
    boolean votes =
        it.votes() ? !change.remove().contains(it.id()) : change.add().contains(it.id());
    return new Machine(it.number(), it.mark(), it.zone(), votes, it.run(), it.joined(), it.left());
  }
}
