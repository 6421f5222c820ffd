package dev.dcore.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.ScenarioResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// Runs many seeds and adds up what happened in them: a fault that never happens tests nothing.
///
/// All seeds must pass, but only the fixed ones count towards the totals, so that the totals do not
/// depend on the day. The totals are always checked, except in the replay of a single seed.
public final class Campaign {
  private final boolean replays = Long.getLong(ParallelSeeds.SEED_PROPERTY) != null;
  private final Map<String, Integer> happened = new TreeMap<>();
  private int runs;

  /// Runs a scenario, which must find no violation.
  ///
  /// @param replay the command that runs one seed again, up to the seed
  public Campaign scenario(int seeds, String replay, LongFunction<ScenarioResult> scenario) {
    return run(seeds, replay, seed -> counts(scenario.apply(seed)));
  }

  /// As [#scenario], for a run that makes its own assertions and returns how often what happened.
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

  /// The command that runs one seed of a test again, up to the seed.
  public static String replayOf(Class<?> test) {
    return "./dcore test -pl sim -Dtest=" + test.getSimpleName() + " -Ddcore.seed=";
  }

  /// Asserts that each kind of fault happened, and that each buggify point fired.
  ///
  /// @param exempt what these runs need not have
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

  /// Stable views need not agree at the end of a run in which a majority is lost. A checker that
  /// finds this too often checks nothing.
  ///
  /// @param share of the runs in which they must have had to agree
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

  private static Map<String, Integer> counts(ScenarioResult result) {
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
