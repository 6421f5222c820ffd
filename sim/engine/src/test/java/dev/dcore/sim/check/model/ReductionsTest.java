package dev.dcore.sim.check.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.service.ModelCheck;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the reduced search with the plain search on randomly generated protocols.
@Tag("slow")
class ReductionsTest {
  private static final Effort REDUCED = Effort.DEFAULT;
  private static final Effort PLAIN = withoutSymmetry(REDUCED, /* independence= */ false);

  @Test
  @Tag("soak")
  void reductionsReachTheSameSituationsByRunsOfTheSameLength() {
    long plainStates = 0;
    long reducedStates = 0;
    int symmetric = 0;
    int seeds = Soak.size("dcore.search.protocols", 10, 1000);
    for (long seed = 1; seed <= seeds; seed++) {
      CheckResult plain = check(seed, PLAIN, "none");
      CheckResult reduced = check(seed, REDUCED, "none");
      assertInstanceOf(CheckResult.Verdict.Exhausted.class, plain.verdict(), "seed " + seed);
      assertInstanceOf(CheckResult.Verdict.Exhausted.class, reduced.verdict(), "seed " + seed);
      assertEquals(plain.reached(), reduced.reached(), "seed " + seed);
      String last = plain.reached().getLast();
      assertEquals(
          length(check(seed, PLAIN, last)), length(check(seed, REDUCED, last)), "seed " + seed);
      plainStates += plain.progress().states();
      reducedStates += reduced.progress().states();
      symmetric += reduced.symmetric().size();
    }
    assertTrue(symmetric > 0 && symmetric < seeds, symmetric + " protocols are symmetric");
    assertTrue(2 * reducedStates < plainStates, reducedStates + " of " + plainStates + " states");
  }

  @Test
  @Tag("soak")
  void reductionsEndInTheSameStates() {
    int ends = 0;
    for (long seed = 1; seed <= Soak.size("dcore.search.protocols", 20, 1000); seed++) {
      Set<String> plain = ends(seed, PLAIN);
      assertEquals(
          plain, ends(seed, withoutSymmetry(REDUCED, /* independence= */ true)), "seed " + seed);
      ends += plain.size();
    }
    assertTrue(ends > 0);
  }

  private static Set<String> ends(long seed, Effort effort) {
    Set<String> all = new TreeSet<>();
    Consumer<String> found = new ModelCheckTest.Outside(all);
    Bounds bounds = bounds(seed).withNodes(2).withPauses(0).withTime(Bounds.Time.FREE);
    CheckResult result =
        ModelCheck.run(bounds, effort, _ -> {}, trial -> RandomProtocol.ends(trial, seed, found));
    result.assertPassed();
    return result.within().contains("eventually is not checked") ? new TreeSet<>() : all;
  }

  private static CheckResult check(long seed, Effort effort, String forbidden) {
    return ModelCheck.run(
        bounds(seed).withDepth(6),
        effort,
        _ -> {},
        trial -> RandomProtocol.simulate(trial, seed, forbidden));
  }

  private static Bounds bounds(long seed) {
    List<Bounds.Time> times = List.of(Bounds.Time.FREE, Bounds.Time.SHARED, Bounds.Time.PUNCTUAL);
    return Bounds.DEFAULT
        .withCrashes(RandomProtocol.has(seed, "crashes", 3) ? 1 : 0)
        .withLosses(RandomProtocol.has(seed, "losses", 3) ? 1 : 0)
        .withDuplicates(RandomProtocol.has(seed, "duplicates", 3) ? 1 : 0)
        .withTimers(1)
        .withTime(times.get((int) (seed % times.size())));
  }

  private static int length(CheckResult result) {
    return assertInstanceOf(CheckResult.Verdict.Violated.class, result.verdict()).run().size();
  }

  static Effort withoutSymmetry(Effort effort, boolean independence) {
    return new Effort(effort.threads(), effort.memoryBytes(), effort.time(), false, independence);
  }
}
