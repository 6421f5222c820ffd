package dev.dcore.bench.membership;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.Arrays;
import java.util.List;

/// A mean with its 95 % bootstrap confidence interval (Efron, "Bootstrap methods: another look at
/// the jackknife", Annals of Statistics 7(1), 1979). Whole runs are resampled, because the samples
/// within a run are correlated.
record Interval(double mean, double low, double high) {
  private static final int RESAMPLES = 2_000;
  private static final double TAIL = 0.025;

  /// If no event was observed, the 95 % upper bound on the expected count is three.
  static final double RULE_OF_THREE = 3;

  /// Computes the mean of the values and its confidence interval.
  ///
  /// @param runs one value per run; must not be empty
  static Interval of(List<Double> runs) {
    Choice random = Choices.seeded(1, "bootstrap").choice("resample");
    double[] means = new double[RESAMPLES];
    for (int i = 0; i < RESAMPLES; i++) {
      double sum = 0;
      for (int j = 0; j < runs.size(); j++) {
        sum += runs.get(random.below(runs.size()));
      }
      means[i] = sum / runs.size();
    }
    Arrays.sort(means);
    return new Interval(
        runs.stream().mapToDouble(Double::doubleValue).average().orElseThrow(),
        means[(int) (TAIL * RESAMPLES)],
        means[(int) ((1 - TAIL) * RESAMPLES)]);
  }

  /// Returns the mean rate of an event, with its confidence interval.
  ///
  /// @param events the number of events in each run
  /// @param exposure how long each run was observed
  static Interval ofRate(List<Double> events, double exposure) {
    Interval counts = of(events);
    double high =
        counts.mean == 0 ? RULE_OF_THREE / (exposure * events.size()) : counts.high / exposure;
    return new Interval(counts.mean / exposure, counts.low / exposure, high);
  }
}
