package dev.dcore.bench.figures;

import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Repeated measurements of one benchmark metric.
///
/// @param taken the values, in the order of measurement
/// @param error the reason why the values are incomplete or unreliable, or null if there was no
///   problem
public record Samples(List<Double> taken, @Nullable String error) {
  /// No values and no error.
  public static final Samples NONE = new Samples(List.of());

  private static final String NO_RESULT = "no turn had a result";

  public Samples {
    taken = List.copyOf(taken);
  }

  public Samples(List<Double> values) {
    this(values, null);
  }

  public static Samples of(double value) {
    return new Samples(List.of(value));
  }

  public static Samples failed(Exception failure) {
    return new Samples(List.of(), String.valueOf(failure.getMessage()));
  }

  /// One measurement.
  @FunctionalInterface
  public interface Sample {
    double take() throws TestbedFailed, InterruptedException;
  }

  /// Takes up to `runs` samples. It stops at the first failure, which would probably repeat.
  public static Samples times(int runs, Sample sample) throws InterruptedException {
    List<Double> values = new ArrayList<>();
    for (int i = 0; i < runs; i++) {
      try {
        values.add(sample.take());
      } catch (TestbedFailed e) {
        return new Samples(values, e.sentence());
      }
    }
    return new Samples(values);
  }

  /// Divides the values pairwise, skipping pairs whose divisor is zero.
  public static Samples ratios(List<Double> dividends, List<Double> divisors) {
    List<Double> ratios = new ArrayList<>();
    int rounds = Math.min(dividends.size(), divisors.size());
    for (int round = 0; round < rounds; round++) {
      if (divisors.get(round) != 0) {
        ratios.add(dividends.get(round) / divisors.get(round));
      }
    }
    return new Samples(ratios, ratios.isEmpty() && rounds > 0 ? NO_RESULT : null);
  }

  /// Returns a copy without the zeros. A zero comes from a timed run (a "turn") in which no
  /// operation completed.
  public Samples withoutEmptyTurns() {
    List<Double> results = taken.stream().filter(each -> each != 0).toList();
    return new Samples(results, error)
        .withErrors(results.isEmpty() && !taken.isEmpty() ? NO_RESULT : null);
  }

  /// Returns a copy with another value.
  public Samples plus(double value) {
    List<Double> values = new ArrayList<>(taken);
    values.add(value);
    return new Samples(values, error);
  }

  /// Returns a copy with these errors appended. Nulls are ignored.
  public Samples withErrors(@Nullable String... errors) {
    StringJoiner joined = new StringJoiner("; ");
    joined.setEmptyValue("");
    if (error != null) {
      joined.add(error);
    }
    for (@Nullable String each : errors) {
      if (each != null) {
        joined.add(each);
      }
    }
    return new Samples(taken, joined.length() == 0 ? null : joined.toString());
  }

  /// Returns the values in ascending order.
  private List<Double> sorted() {
    return taken.stream().sorted().toList();
  }

  public int count() {
    return taken.size();
  }

  public boolean isEmpty() {
    return taken.isEmpty();
  }

  public double min() {
    return sorted().getFirst();
  }

  public double max() {
    return sorted().getLast();
  }

  /// Returns the median. For an even count, this is the mean of the two middle values.
  public double median() {
    List<Double> sorted = sorted();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  public double mean() {
    return taken.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }
}
