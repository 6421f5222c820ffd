package dev.dcore.sim.campaign.suite;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.base.BuildProperty;
import java.time.Duration;
import java.util.Locale;
import java.util.Properties;

/// The value of `dcore.simulate`: nothing, a number of seeds, or a time budget.
///
/// @param seeds how many seeds a test with threads gets
/// @param budget the real time for all simulated runs of this JVM
public record SuiteOptions(int seeds, Duration budget) {
  private static final int SEEDS_DEFAULT = 20;

  /// @throws IllegalArgumentException if the value is invalid
  static SuiteOptions of(Properties properties) {
    String text =
        TypedText.word(properties.getProperty(BuildProperty.SIMULATE, "")).toLowerCase(Locale.ROOT);
    if (text.isEmpty() || text.equals("true")) {
      return new SuiteOptions(SEEDS_DEFAULT, TypedSpan.MAX);
    } else if (text.matches("0*[1-9]\\d{0,8}")) {
      return new SuiteOptions(Integer.parseInt(text), TypedSpan.MAX);
    }
    return TypedSpan.duration(text)
        .filter(time -> time.isPositive() && time.compareTo(TypedSpan.MAX) <= 0)
        .map(time -> new SuiteOptions(SEEDS_DEFAULT, time))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s must be true, false, a number of seeds or a time such as 10m, not \"%s\""
                        .formatted(BuildProperty.SIMULATE, ShownText.of(text))));
  }
}
