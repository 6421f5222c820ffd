package dev.dcore.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// Runs many seeds and counts the faults that occurred, because a fault that never fires tests
/// nothing.
///
/// All seeds must pass, but only the fixed seeds are counted, so that the totals do not vary from
/// day to day. The totals are always checked, except when a single seed is replayed.
public final class Campaign {
  private final boolean replays = Long.getLong(Seeds.SEED_PROPERTY) != null;
  private final Map<String, Integer> happened = new TreeMap<>();
  private int runs;

  /// Runs a scenario, which must report no violations.
  ///
  /// @param replay the replay command, to which the seed is appended
  public Campaign scenario(int seeds, String replay, LongFunction<RunResult> scenario) {
    return run(seeds, replay, seed -> counts(scenario.apply(seed)));
  }

  /// Like [#scenario], for a run that makes its own assertions and returns its event counts.
  public Campaign run(int seeds, String replay, LongFunction<Map<String, Integer>> run) {
    List<Long> chosen = ParallelSeeds.chosen(1, seeds);
    ParallelSeeds.check(
        chosen,
        seed -> replay + seed,
        seed -> {
          Map<String, Integer> counts = run.apply(seed);
          if (seed <= chosen.size()) {
            add(counts);
          }
        });
    return this;
  }

  /// Returns the replay command for a test, to which the seed must be appended.
  public static String replayOf(Class<?> test) {
    return "./dcore test -pl sim/scenarios -Dtest=" + test.getSimpleName() + " -Ddcore.seed=";
  }

  /// Asserts that every kind of fault occurred and that every buggify point fired.
  ///
  /// @param exempt the faults and points that need not occur in these runs
  public void assertEveryFaultHappened(String... exempt) {
    if (replays) {
      return;
    }
    System.out.println("happened in " + runs + " runs: " + happened);
    assertFalse(happened.isEmpty(), "nothing was counted");
    List<String> never =
        happened.keySet().stream()
            .filter(each -> happened.get(each) == 0 && !List.of(exempt).contains(each))
            .toList();
    assertEquals(List.of(), never, "these never happened in " + runs + " runs");
  }

  /// Asserts that enough runs required the stable views to agree. A run that loses its majority is
  /// exempt from that check, so too many such runs would make the check vacuous.
  ///
  /// @param share the minimum fraction of runs that must require agreement
  public void assertStableViewsHadToAgree(double share) {
    int agreed = happened.getOrDefault(MembershipScenario.MUST_AGREE, 0);
    assertTrue(
        replays || (runs > 0 && agreed >= share * runs),
        "the stable views had to agree in only " + agreed + " of " + runs + " runs");
  }

  private synchronized void add(Map<String, Integer> counts) {
    runs++;
    counts.forEach((what, times) -> happened.merge(what, times, Integer::sum));
  }

  private static Map<String, Integer> counts(RunResult result) {
    assertEquals(List.of(), result.violations());
    Map<String, Integer> counts = new TreeMap<>();
    for (String figure : List.of("faults", "buggify")) {
      Map<?, ?> fired =
          assertInstanceOf(Map.class, result.figures().getOrDefault(figure, Map.of()));
      fired.forEach((what, times) -> counts.merge(what.toString(), (Integer) times, Integer::sum));
    }
    if (result.figures().get(MembershipScenario.MUST_AGREE) instanceof Boolean must) {
      counts.put(MembershipScenario.MUST_AGREE, must ? 1 : 0);
    }
    return counts;
  }
}
