package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.loading.ReuseGuard.Cause;
import dev.dcore.sim.loading.ReuseGuard.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// The guard's decisions, for runs whose traces and verdicts are scripted.
final class ReuseGuardTest {
  private static final Verdict PASS = new Verdict(null, false);

  private final List<String> warnings = new ArrayList<>();
  private final List<Long> fresh = new ArrayList<>();
  private final ReuseGuard guard = new ReuseGuard("--off", warnings::add);
  private int calls;

  private Cause run(long seed, Supplier<Object> trace, Supplier<Verdict> verdict) {
    Supplier<Verdict> work =
        () -> {
          calls++;
          if (Reuse.isOn()) {
            Reuse.countRun();
          } else {
            fresh.add(seed);
          }
          Reuse.onRunEnded(trace.get().toString());
          return verdict.get();
        };
    return guard.run(seed, work, each -> each).cause();
  }

  @Test
  void oneInAHundredPassingSeedsIsRepeated() {
    for (long seed = 1; seed <= 250; seed++) {
      assertEquals(Cause.NONE, run(seed, () -> 0, () -> PASS));
    }
    assertEquals(List.of(1L, 101L, 201L), fresh);
  }

  @Test
  void theFirstFailureOfEachKindIsRepeated() {
    long seed = 0;
    for (String why : List.of("order 1 is lost", "order 2 is lost", "deadlock", "deadlock")) {
      assertEquals(Cause.NONE, run(++seed, () -> 0, () -> new Verdict(why, false)));
    }
    assertEquals(List.of(1L, 3L), fresh);
  }

  @Test
  void aDifferentTraceIsReportedAndEndsReuse() {
    assertEquals(Cause.REUSE, run(1, Reuse::isOn, () -> PASS));
    assertEquals(Cause.NONE, run(2, Reuse::isOn, () -> PASS));

    assertEquals(2, fresh.getLast());
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().matches("seed 1 has different traces.*State leaks.*--off"));
  }

  @Test
  void aProgramThatAlternatesIsNotTakenForALeak() {
    assertEquals(Cause.PROGRAM, run(1, () -> calls % 2, () -> PASS));
    assertTrue(warnings.getFirst().endsWith("not deterministic"), warnings::toString);
  }

  @Test
  void aSideEffectOfTheFirstCallIsNotTakenForALeak() {
    assertEquals(Cause.UNKNOWN, run(1, () -> calls == 1, () -> PASS));
  }

  @Test
  void aFreshRunThatTimesOutProvesNothing() {
    Verdict late = new Verdict("too slow", true);

    assertEquals(Cause.NONE, run(1, Reuse::isOn, () -> Reuse.isOn() ? PASS : late));
  }
}
