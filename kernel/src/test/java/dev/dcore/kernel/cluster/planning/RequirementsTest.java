package dev.dcore.kernel.cluster.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequirementsTest {
  private static Requirements wish(int members, double seconds, double mistakes, double loss) {
    return new Requirements(members, (long) (seconds * 1e9), mistakes, loss);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 5, 0.01, 0.01",
    "10, 6, 0.01, 0.05",
    "100, 8, 0.1, 0.02",
    "1000, 10, 1, 0.01",
    "1000, 20, 0.01, 0.05"
  })
  void aPlanMeetsItsRequirements(int members, double seconds, double mistakes, double loss)
      throws Exception {
    Requirements.Plan plan = wish(members, seconds, mistakes, loss).plan();
    assertTrue(plan.forecast().allKnowNanos() <= seconds * 1e9 + 2, plan::toString);
    assertTrue(plan.forecast().mistakesPerDay() <= mistakes, plan::toString);
    SwimConfig config = plan.timing().config(members);
    assertEquals(plan.timing().periodNanos(), config.probe().periodNanos());
  }

  /// The error message quotes the requested time and suggests a feasible one.
  @ParameterizedTest
  @CsvSource({
    "1000, 1, 0.01, 0.2, 1 s",
    "3, 0.05, 0.01, 0.01, 50 ms",
    "3, 0.4, 0.01, 0, 400 ms",
    "5, 0.07, 0.01, 0.05, 70 ms",
    "30, 0.1, 1, 0.01, 100 ms",
    "100, 0.3, 0.01, 0.1, 300 ms",
    "1000, 1.25, 0.01, 0.2, 1.25 s"
  })
  void infeasibleRequirementsAreRefusedWithASuggestion(
      int members, double seconds, double mistakes, double loss, String wished) throws Exception {
    Requirements.Refused refused =
        assertThrows(
            Requirements.Refused.class, () -> wish(members, seconds, mistakes, loss).plan());
    String sentence = refused.getMessage();
    assertTrue(sentence.contains("within " + wished + " at"), sentence);
    Matcher offer = Pattern.compile("allow ([0-9.]+) (m?s),").matcher(sentence);
    assertTrue(offer.find(), sentence);
    double offered = Double.parseDouble(offer.group(1)) / (offer.group(2).equals("ms") ? 1_000 : 1);
    Requirements.Plan _ = wish(members, offered, mistakes, loss).plan();
  }

  @Test
  void moreTimeNeverCostsMore() throws Exception {
    double before = Double.MAX_VALUE;
    for (int seconds = 6; seconds <= 30; seconds += 3) {
      double bytes = wish(100, seconds, 0.1, 0.02).plan().forecast().bytesPerSecond();
      assertTrue(bytes <= before, seconds + " s cost " + bytes);
      before = bytes;
    }
  }

  @Test
  void invalidRequirementsAreUsageErrors() {
    assertThrows(IllegalArgumentException.class, () -> wish(1, 3, 0.01, 0));
    assertThrows(IllegalArgumentException.class, () -> wish(10, 3, 0, 0));
    assertThrows(IllegalArgumentException.class, () -> wish(10, 3, 0.1, 0.9));
    assertThrows(IllegalArgumentException.class, () -> wish(10, 0, 0.1, 0));
  }

  /// SWIM section 5, with 10% random message loss, one relay and no stream fallback.
  @Test
  void aProbeFailsAsOftenAsItsPathsDo() {
    assertEquals(0.19 * 0.3439, new ProbeOdds(0.1, 1, false).fails(), 1e-12);
    assertEquals(0, new ProbeOdds(0, 3, true).fails());
  }

  /// For fanout 1 and no loss: log2 n + ln n (Pittel 1987).
  @Test
  void anEpidemicTakesLogarithmicTime() {
    assertEquals(10 + Math.log(1_024), new Epidemic(1_024, 1, 0).roundsMedian(), 1e-9);
    assertEquals(Math.exp(-12), new Epidemic(1_000, 3, 0).missed(12), 1e-7);
  }

  @Test
  void lifeguardsTimeoutDecaysToItsMinimum() {
    Timing timing =
        new Timing(Duration.ofSeconds(1).toNanos(), 1, 1, 3, 1_000, 6_000, 3, 6, 100, 3, 12);
    assertEquals(6_000, timing.suspicionNanos(0));
    assertEquals(3_500, timing.suspicionNanos(1));
    assertEquals(1_000, timing.suspicionNanos(3));
  }
}
