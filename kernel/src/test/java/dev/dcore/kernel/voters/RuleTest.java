package dev.dcore.kernel.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.kernel.voters.Replica.State;
import dev.dcore.kernel.voters.Site.Machine;
import dev.dcore.kernel.voters.Site.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Model-checks the rules. Each test tries every sequence of an operator's steps up to a length,
/// and checks its property in every state. A failure names a shortest sequence.
@Tag("slow")
@Tag("soak")
final class RuleTest {
  private static final int STEPS_MAX = Soak.size("dcore.voters.steps", 5, 6);
  private static final int MACHINES_MAX = 8;

  /// Lists the steps that are possible in a state, each with its name.
  private interface Steps extends BiConsumer<Site, BiConsumer<String, Supplier<Site>>> {}

  private final Set<Rule> applied = EnumSet.noneOf(Rule.class);

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theRulesSettleOnEnoughVotersThatMayVote(int founders) {
    search(
        site(Mark.NONE, founders),
        STEPS_MAX,
        anything(true, Mark.NONE, Mark.LASTING, Mark.TEMPORARY),
        site -> {
          assertTrue(site.count(Machine::votes) >= founders && site.count(Machine::votes) <= 5);
          assertEquals(0, site.count(it -> it.votes() && it.mark() == Mark.TEMPORARY));
        });

    assertTrue(
        applied.containsAll(
            List.of(Rule.HAND_OVER, Rule.REPLACE, Rule.REMOVE, Rule.GROW, Rule.OUTRANK)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void lastingMembersHoldAllVotesAndReplaceEachOtherInAnyOrder(int founders) {
    search(
        site(Mark.LASTING, founders),
        STEPS_MAX,
        anything(true, Mark.NONE, Mark.LASTING),
        site -> {
          assertEquals(0, site.count(it -> it.votes() && it.mark() != Mark.LASTING));
          assertStopsKeepTheMajority(site);
        });
  }

  @Test
  void lastingMembersReplaceUnmarkedOnesInAnyOrder() {
    search(
        site(Mark.NONE, 3),
        STEPS_MAX + 1,
        anything(false, Mark.LASTING),
        site -> {
          if (site.count(it -> it.mark() == Mark.LASTING && it.runs()) >= 3
              && site.isMajority(Machine::runs)) {
            assertEquals(0, site.count(it -> it.votes() && it.mark() != Mark.LASTING));
          }
        });
  }

  /// While as many lasting members would still run as the store began with, none of their stops
  /// ends the majority.
  private void assertStopsKeepTheMajority(Site site) {
    boolean hasSpare =
        site.count(it -> it.mark() == Mark.LASTING && it.runs()) > site.founderCount();
    for (Machine each : site.machines()) {
      if (hasSpare && each.runs() && site.isMajority(Machine::runs)) {
        assertTrue(site.stop(each.number(), applied).isMajority(Machine::runs), each::toString);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void unmarkedFoundersKeepTheirMajorityUntilDeparturesAndNewMembersAlternate(int instances) {
    search(
        withInstances(site(Mark.NONE, 3), instances),
        STEPS_MAX,
        anything(false, Mark.NONE),
        site -> assertTrue(site.rounds() >= 2 || site.isMajority(it -> it.number() <= 3)));
  }

  /// The founders stop in any order. Each successor starts before or after its predecessor's stop,
  /// but after the stop before that. Any step may take half a minute.
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5})
  void aRollingReplacementOfUnmarkedFoundersKeepsTheMajority(int founders) {
    for (int instances = 0; instances <= 3; instances++) {
      Site start = withInstances(site(Mark.NONE, founders), instances);
      int before = start.machines().size();
      for (int lead = 0; lead <= 1; lead++) {
        search(
            start,
            4 * founders,
            rolling(before, lead),
            site -> {
              assertTrue(site.isMajority(Machine::runs));
              if (site.count(it -> it.number() > before) == founders
                  && site.count(it -> !it.runs()) == founders) {
                assertTrue(
                    site.count(it -> it.votes() && !it.runs()) == 0
                        || site.count(it -> !it.votes() && it.runs()) == 0,
                    "an old machine keeps a vote that a learner could have");
              }
            });
      }
    }

    assertTrue(applied.containsAll(List.of(Rule.ROLL, Rule.FINISH)));
  }

  /// @param lead by how many the starts are ahead of the stops
  private Steps rolling(int machinesBefore, int lead) {
    return (site, step) -> {
      int started = site.machines().size() - machinesBefore;
      long stopped = site.count(it -> !it.runs());
      if (started < stopped + lead) {
        if (started < site.founderCount()) {
          step.accept("start", () -> site.join(Mark.NONE, ""));
        }
      } else {
        site.machines().stream()
            .filter(it -> it.runs() && it.number() <= site.founderCount())
            .forEach(
                it -> step.accept("stop " + it.number(), () -> site.stop(it.number(), applied)));
      }
      step.accept("30 s", site::afterHalfAMinute);
    };
  }

  @Test
  void noZoneKeepsHalfTheVotesOfLastingMembersThatCouldBeSpread() {
    Steps steps =
        (site, step) -> {
          for (String zone : List.of("a", "b", "c")) {
            step.accept("start in " + zone, () -> site.join(Mark.LASTING, zone));
          }
          anything(true).accept(site, step);
        };
    search(
        Site.of(Mark.LASTING, List.of("a", "a", "b")),
        STEPS_MAX - 1,
        steps,
        site -> {
          Site later = site.afterFiveMinutes().settle(applied);
          Map<String, Long> running = new LinkedHashMap<>();
          later.machines().stream()
              .filter(Machine::runs)
              .forEach(it -> running.merge(it.zone(), 1L, Long::sum));
          long spreadOfFive = running.values().stream().mapToLong(n -> Math.min(n, 2)).sum();
          long voters = later.count(Machine::votes);
          if (later.count(it -> it.votes() && !it.runs()) == 0
              && running.size() == 3
              && (voters == 3 || voters == 4 || (voters == 5 && spreadOfFive >= 5))) {
            assertEquals(List.of(), later.roster().crowdedZones());
          }
        });

    assertTrue(applied.contains(Rule.SPREAD));
  }

  @Test
  void anAddedVoterIsReplacedEarlyOnlyByItsLikeAndWhileTheFoundersStay() {
    assertEquals(List.of(6L), successors("P P A R A", MemberKind.AGENT));
    assertEquals(List.of(), successors("P P A R A", MemberKind.EMBEDDED));
    assertEquals(List.of(), successors("L L P R P", MemberKind.AGENT));
  }

  @Test
  void aWrittenOffAgentsVoteGoesToAnAgentBeforeAnOlderInstance() {
    assertEquals(List.of(5L), successors("O P P", MemberKind.EMBEDDED, MemberKind.AGENT));
  }

  /// Returns the numbers of the learners that the next change promotes.
  ///
  /// @param voters the initials of their states; the first three are the founders
  private static List<Long> successors(String voters, MemberKind... learners) {
    Map<String, State> states =
        Map.of(
            "P",
            State.PRESENT,
            "A",
            State.ABSENT,
            "R",
            State.RESIGNING,
            "L",
            State.LEFT,
            "O",
            State.OVERDUE);
    List<Replica> replicas = new ArrayList<>();
    BiConsumer<State, MemberKind> add =
        (state, kind) ->
            replicas.add(
                new Replica(
                    new NodeId(0, replicas.size() + 1L),
                    state,
                    Mark.NONE,
                    kind,
                    Metadata.EMPTY,
                    replicas.size(),
                    100));
    List.of(voters.split(" ", -1)).forEach(each -> add.accept(states.get(each), MemberKind.AGENT));
    List.of(learners).forEach(kind -> add.accept(State.STEADY, kind));
    Roster roster =
        new Roster(
            replicas,
            Seniority.of(replicas.stream().limit(3).map(Replica::id).toList()),
            3,
            QuorumPolicy.NONE);
    return Rule.next(roster).stream().flatMap(it -> it.add().stream()).map(NodeId::low).toList();
  }

  @Test
  void fourVotersDoWithoutTheOneThatCrowdsAZone() {
    Site site =
        Site.of(Mark.NONE, List.of("a", "b", "c")).join(Mark.NONE, "b").join(Mark.NONE, "a");
    site = site.afterHalfAMinute().settle(applied).with(5, Run.CRASHED).afterFiveMinutes();

    assertEquals(List.of(), site.settle(applied).roster().crowdedZones());
  }

  // ---------------------------------------------------------------------------------------- search

  private static Site site(Mark mark, int founders) {
    return Site.of(mark, Collections.nCopies(founders, ""));
  }

  private Site withInstances(Site site, int count) {
    return count == 0
        ? site.afterHalfAMinute().settle(applied)
        : withInstances(site.join(Mark.NONE, ""), count - 1);
  }

  /// @param longAbsences whether five minutes may pass
  /// @param marks those of the members that may join
  private Steps anything(boolean longAbsences, Mark... marks) {
    return (site, step) -> {
      for (Mark mark : marks) {
        if (site.machines().size() < MACHINES_MAX) {
          step.accept("start " + mark, () -> site.join(mark, ""));
        }
      }
      for (Machine each : site.machines()) {
        int number = each.number();
        if (each.runs()) {
          step.accept("stop " + number, () -> site.stop(number, applied));
          step.accept("crash " + number, () -> site.with(number, Run.CRASHED));
        } else {
          step.accept("restart " + number, () -> site.with(number, Run.STARTED));
        }
      }
      step.accept("30 s", site::afterHalfAMinute);
      if (longAbsences) {
        step.accept("5 min", site::afterFiveMinutes);
      }
    };
  }

  /// Searches breadth first. The leader applies the rules periodically, so the next step may come
  /// before or after that.
  private void search(Site start, int stepsMax, Steps steps, Consumer<Site> property) {
    Map<Site, String> histories = new LinkedHashMap<>(Map.of(start, "begin"));
    List<Site> frontier = List.of(start);
    for (int length = 0; length < stepsMax; length++) {
      List<Site> next = new ArrayList<>();
      for (Site site : frontier) {
        steps.accept(
            site,
            (name, step) -> {
              String history = histories.get(site) + ", " + name;
              try {
                Site before = step.get();
                if (histories.putIfAbsent(before, history) == null) {
                  next.add(before);
                  Site after = before.settle(applied);
                  property.accept(after);
                  if (histories.putIfAbsent(after, history + " and the rules") == null) {
                    next.add(after);
                  }
                }
              } catch (AssertionError e) {
                throw new AssertionError(history + ": " + e.getMessage(), e);
              }
            });
      }
      frontier = next;
    }
    System.out.println(histories.size() + " states");
  }
}
