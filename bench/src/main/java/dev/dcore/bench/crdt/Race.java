package dev.dcore.bench.crdt;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures the systems one after another, and compares ours with each of the others.
///
/// Unlike in other benchmarks, their runs are not interleaved. Pekko gossips and syncs for seconds
/// after its last update, which would slow down the next system.
final class Race {
  /// The measurements to take on one cluster.
  @FunctionalInterface
  interface Scenario {
    /// Takes the measurements, and adds each sample to `results` as soon as it is available.
    void run(Contender contender, Members members, Results results)
        throws TestbedFailed, InterruptedException;
  }

  /// The samples of one contender (a system under test), grouped by figure (a measured quantity).
  static final class Results {
    private final Map<String, List<Double>> samples = new LinkedHashMap<>();
    private @Nullable String version;
    private @Nullable String error;

    void add(String figure, double sample) {
      samples.computeIfAbsent(figure, _ -> new ArrayList<>()).add(sample);
    }

    /// Returns a figure's samples. If the contender failed at any point, all its figures carry the
    /// error, because the members' convergence was not verified.
    Samples of(String figure) {
      return new Samples(samples.getOrDefault(figure, List.of())).withErrors(error);
    }
  }

  private final Map<Contender, Results> results = new EnumMap<>(Contender.class);

  private Race() {}

  static Race run(
      Dcore dcore, List<Contender> contenders, Consumer<String> progress, Scenario scenario)
      throws InterruptedException {
    Race race = new Race();
    for (Contender contender : contenders) {
      progress.accept(contender.title());
      Results contenderResults = new Results();
      race.results.put(contender, contenderResults);
      try (Members members = new Members(dcore, contender)) {
        contenderResults.version = contender.version(dcore);
        scenario.run(contender, members, contenderResults);
      } catch (TestbedFailed e) {
        contenderResults.error = e.sentence();
      }
    }
    return race;
  }

  Samples ours(String figure) {
    return results.getOrDefault(Contender.OURS, new Results()).of(figure);
  }

  /// Returns a row for each contender that measured the figure or failed, followed by the ratios.
  ///
  /// @param goal the target factor by which our system should beat each of the others
  List<Row> rows(String figure, String unit, boolean lowerIsBetter, double goal) {
    List<Row> rows = new ArrayList<>();
    List<Row> ratios = new ArrayList<>();
    results.forEach(
        (contender, contenderResults) -> {
          Samples samples = contenderResults.of(figure);
          if (samples.isEmpty() && contenderResults.error == null) {
            return;
          }
          String name = figure + ": " + contender.title();
          Figure named =
              lowerIsBetter
                  ? Figure.atMost(name, unit, Figure.NONE)
                  : Figure.atLeast(name, unit, Figure.NONE);
          rows.add(Row.ofTurns(named, samples).with("version", contenderResults.version));
          if (contender != Contender.OURS) {
            ratios.add(
                Row.of(
                    Figure.atLeast(figure + ": times better than " + contender.title(), "×", goal),
                    lowerIsBetter ? ratio(samples, ours(figure)) : ratio(ours(figure), samples)));
          }
        });
    rows.addAll(ratios);
    return rows;
  }

  /// Divides the median of `numerator` by the median of `denominator`, ignoring runs in which no
  /// operation completed. If either side has an error, the result holds the errors and no value.
  static Samples ratio(Samples numerator, Samples denominator) {
    Samples dividend = numerator.withoutEmptyTurns();
    Samples divisor = denominator.withoutEmptyTurns();
    Samples errors = Samples.NONE.withErrors(dividend.error(), divisor.error());
    return errors.error() == null ? Samples.of(dividend.median() / divisor.median()) : errors;
  }
}
