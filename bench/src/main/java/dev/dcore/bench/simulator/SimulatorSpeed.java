package dev.dcore.bench.simulator;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures the simulator's speed with complete nodes, and with the membership protocol alone.
public final class SimulatorSpeed {
  private static final Figure CAMPAIGN =
      new Figure("simulator, 20 runs of 100 nodes, faults", "× real time");
  static final Figure QUIET = new Figure("simulator, 1000 nodes, quiet", "× real time");

  /// How often each simulation is run. The repetitions also check that a seed gives the same trace.
  private static final int RUNS = 3;

  private final Dcore dcore;
  private final Consumer<String> progress;

  private SimulatorSpeed(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    SimulatorSpeed speed = new SimulatorSpeed(dcore, progress);
    int runs = extent.rounds(RUNS);
    progress.accept(WarmSimulator.FIGURE.name());
    return List.of(
        WarmSimulator.row(dcore, extent),
        speed.membership(CAMPAIGN, runs, 100, "--runs=20"),
        speed.membership(QUIET, runs, 1_000, "--seconds=300", "--quiet"));
  }

  private Row membership(Figure figure, int times, int nodes, String... options)
      throws InterruptedException {
    progress.accept(figure.name());
    List<SimulatorRun> runs = new ArrayList<>();
    Samples speeds =
        Samples.times(
            times,
            () -> {
              runs.add(SimulatorRun.of(dcore, "membership", nodes, options));
              return runs.getLast().speed();
            });
    return simulated(figure, speeds, runs);
  }

  /// Builds the result row for repeated runs of one simulation. The row reports an error if a run
  /// failed or the traces differ.
  static Row simulated(Figure figure, Samples speeds, List<SimulatorRun> runs) {
    boolean same = runs.stream().map(run -> run.json().get("traceHash")).distinct().count() <= 1;
    @Nullable String error = same ? null : "two runs of one seed gave different traces";
    for (SimulatorRun run : runs) {
      error = error == null ? run.error() : error;
    }
    Row row = Row.of(figure, speeds.withErrors(error));
    if (!runs.isEmpty()) {
      for (String name : List.of("traceHash", "virtualSeconds", "events")) {
        row = row.with(name, runs.getLast().json().get(name));
      }
    }
    return row;
  }
}
