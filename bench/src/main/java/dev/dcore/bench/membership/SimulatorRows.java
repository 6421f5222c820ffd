package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.SimulatorRun;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;

/// Measures the simulator's speed and memory usage on large clusters, with message encoding and
/// trace hashing enabled.
record SimulatorRows(Dcore dcore) {
  List<Row> measure() {
    List<Row> rows = new ArrayList<>();
    rows.add(speed());
    rows.addAll(bootstrap());
    return rows;
  }

  private Row speed() {
    Figure figure = Figure.atLeast("simulator, 5000 nodes, quiet", "× real time", 10);
    try {
      SimulatorRun run =
          SimulatorRun.onOneCore(dcore, "membership", 5_000, "--seconds=60", "--quiet");
      return row(figure, run.speed(), run);
    } catch (TestbedFailed e) {
      return failed(figure, e);
    }
  }

  /// Measures the virtual time, wall time and memory of bootstrapping 10,000 nodes.
  private List<Row> bootstrap() {
    Figure virtual = Figure.atMost("bootstrap through one seed, 10000 nodes", "s", 30);
    Figure wall = Figure.atMost("simulator, bootstrap of 10000 nodes", "s of wall time", 120);
    Figure memory = Figure.atMost("simulator, bootstrap of 10000 nodes, memory", "MiB", 8_192);
    try {
      SimulatorRun run = SimulatorRun.onOneCore(dcore, "bootstrap", 10_000);
      return List.of(
          row(virtual, run.number("bootstrapSeconds"), run)
              .with("bytesPerNode", run.json().get("bytesPerNode")),
          row(wall, run.number("wallSeconds"), run),
          row(memory, run.number("peakMib"), run));
    } catch (TestbedFailed e) {
      return List.of(failed(virtual, e), failed(wall, e), failed(memory, e));
    }
  }

  private static Row row(Figure figure, double value, SimulatorRun run) {
    Samples sample = Samples.of(value).withErrors(run.error());
    return Compared.alone(figure, sample, Statistic.MEDIAN, 1)
        .with("traceHash", run.json().get("traceHash"))
        .with("onOneCore", !Machine.onOneCore().isEmpty());
  }

  private static Row failed(Figure figure, TestbedFailed failure) {
    return Compared.alone(figure, Samples.failed(failure), Statistic.MEDIAN, 0);
  }
}
