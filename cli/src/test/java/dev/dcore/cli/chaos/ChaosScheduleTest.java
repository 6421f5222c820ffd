package dev.dcore.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.internal.recipes.Majority;
import dev.dcore.sim.chaos.FaultKind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChaosScheduleTest {
  private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void theSameSeedHasTheSameFaults() {
    assertEquals(ChaosSchedule.of(7, FIVE, HOUR), ChaosSchedule.of(7, FIVE, HOUR));
    assertNotEquals(ChaosSchedule.of(7, FIVE, HOUR), ChaosSchedule.of(8, FIVE, HOUR));
  }

  @Test
  void faultsHaveTheNamesOfTheSimulatorAndAllComeUp() {
    Set<FaultKind> seen = EnumSet.noneOf(FaultKind.class);
    for (ChaosSchedule.Step step : ChaosSchedule.of(1, FIVE, HOUR).steps()) {
      String name =
          step.fault().kind().toUpperCase(Locale.ROOT).replace(' ', '_').replace('-', '_');
      seen.add(FaultKind.valueOf(name));
      assertEquals(step.fault(), Fault.parse(step.fault().toString()));
    }
    assertEquals(8, seen.size(), seen.toString()); // A deaf or mute agent is one of one-way cuts.
  }

  @Test
  void faultsAtTheSameTimeLeaveAMajority() {
    for (int agents = 3; agents <= 5; agents++) {
      List<String> names = FIVE.subList(0, agents);
      List<ChaosSchedule.Step> steps = ChaosSchedule.of(3, names, HOUR).steps();
      assertTrue(steps.size() > 100, steps.size() + " faults");
      for (ChaosSchedule.Step now : steps) {
        List<Fault> together =
            steps.stream()
                .filter(each -> each.at().compareTo(now.at()) <= 0)
                .filter(each -> each.at().plus(each.lasts()).compareTo(now.at()) > 0)
                .map(ChaosSchedule.Step::fault)
                .toList();
        assertTrue(Majority.remains(names, Set.of(), together), together.toString());
      }
    }
  }

  @Test
  void expectationsCompareTimesAndNumbers() {
    Map<String, Double> figures = Map.of("kv.p99", 499.9, "kv.errors", 2.0);
    assertTrue(Expectation.parse("kv.p99 < 500ms").isMet(figures));
    assertFalse(Expectation.parse("kv.p99<0.4s").isMet(figures));
    assertTrue(Expectation.parse("kv.errors <= 2").isMet(figures));
    assertFalse(Expectation.parse("kv.errors = 0").isMet(figures));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "kv.p99", "kv.p99 < much", "kv.errors < 5ms", "kv.p98 < 5ms"})
  void anInvalidExpectationIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> Expectation.parse(text));
  }
}
