package dev.dcore.bench.ground;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.SimulatorRun;
import dev.dcore.cli.cluster.JvmFlags;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.OnExit;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `dcore bench ground`: measures a cluster's startup time, the cost of an idle agent, the latency
/// of a command, and the speed of the simulator.
public final class Ground {
  /// The time until a new three-node cluster is ready.
  private static final Figure READY = Figure.atMost("up --nodes 3 ready", "s", 4);

  /// The time that `dcore version` takes.
  private static final Figure VERSION = Figure.atMost("warm version", "s", 0.3);

  private static final Figure IDLE_CPU = Figure.atMost("idle agent, processor", "% of a core", 1);
  private static final Figure MEMORY = Figure.atMost("idle agent, memory", "MiB", 80);
  private static final Figure CAMPAIGN =
      Figure.atLeast("simulator, 20 runs of 100 nodes, faults", "× real time", 100);
  private static final Figure FAULTS =
      Figure.atLeast("simulator, 1000 nodes, faults", "× real time", 10);
  static final Figure QUIET = Figure.atLeast("simulator, 1000 nodes, quiet", "× real time", 20);

  private static final String HEAD =
      """
      # Start-up, idle agents and the simulator, measured

      Written by `./dcore bench ground --report DIRECTORY`; do not edit.
      """;

  private static final Table TABLE =
      Table.of(
          "figure|value|unit|runs|min|max|target|met|ratio=÷|baseline|"
              + "baselineValue=its value");

  private static final int AGENTS = 3;
  private static final int UP_RUNS = 7;
  private static final int UP_RUNS_QUICK = 3;
  private static final int VERSION_RUNS = 15;

  /// How often each simulation is run. The repetitions also check that a seed gives the same trace.
  private static final int SIMULATOR_RUNS = 3;

  /// How long to wait for the garbage collection and compilation that follow startup.
  private static final Duration SETTLING = Duration.ofSeconds(60);

  /// How long idle CPU usage is measured. Linux counts CPU time in ticks of 10 ms, so a shorter
  /// window could not distinguish 0.1 % from 0.2 %.
  private static final Duration WINDOW = Duration.ofSeconds(20);

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

  private final Dcore dcore;
  private final Consumer<String> progress;
  private int clusters;

  private Ground(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    Ground ground = new Ground(dcore, progress);
    return new Benchmark(
        "ground",
        "ground-bench",
        HEAD,
        TABLE,
        List.of(
            new Benchmark.Part("starts", () -> ground.measureStartup(UP_RUNS)),
            new Benchmark.Part("idle", ground::idle),
            new Benchmark.Part("simulator", ground::simulator)),
        () -> ground.measureStartup(UP_RUNS_QUICK),
        List.of(IDLE_CPU.name(), MEMORY.name(), CAMPAIGN.name(), FAULTS.name(), QUIET.name()));
  }

  /// Measures the figures that the project publishes. These are the simulator's speed when it runs
  /// complete nodes, and its speed when it runs only the membership protocol.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Ground ground = new Ground(dcore, progress);
    int runs = extent.rounds(SIMULATOR_RUNS);
    progress.accept(WarmSimulator.FIGURE.name());
    return List.of(
        WarmSimulator.row(dcore, extent),
        ground.simulator(CAMPAIGN, runs, 100, "--runs=20"),
        ground.simulator(QUIET, runs, 1_000, "--seconds=300", "--quiet"));
  }

  private List<Row> measureStartup(int upRuns) throws InterruptedException {
    progress.accept("running `dcore version` " + VERSION_RUNS + " times");
    Samples empty = Samples.times(VERSION_RUNS, this::emptySeconds);
    Samples version =
        Samples.times(VERSION_RUNS, () -> dcore.run(COMMAND_TIMEOUT, "version").seconds());
    progress.accept("starting a cluster " + upRuns + " times");
    Samples ready = Samples.times(upRuns, () -> withCluster(Child.Ended::seconds));
    String baselineName = "an empty program";
    @Nullable Double seconds = empty.isEmpty() ? null : empty.median();
    return List.of(
        Row.of(READY, ready, Statistic.MEDIAN, baselineName, seconds),
        Row.of(VERSION, version, Statistic.MEDIAN, baselineName, seconds));
  }

  /// Times an empty program. It gets the same JVM flags as a short-lived `dcore` command.
  private double emptySeconds() throws TestbedFailed {
    return Child.run(COMMAND_TIMEOUT, empty(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")))
        .seconds();
  }

  private List<String> empty(List<String> flags, String... arguments) {
    String main = EmptyProgram.class.getName();
    return dcore.jvm(flags, Dcore.benchClasses(), main, List.of(arguments));
  }

  @FunctionalInterface
  private interface WithCluster<T> {
    /// @param up the result of `dcore up`, which exits once all agents see each other
    T measure(Child.Ended up) throws TestbedFailed, InterruptedException;
  }

  /// Runs the work on a new cluster, and stops the cluster afterwards or on Ctrl-C.
  private <T> T withCluster(WithCluster<T> work) throws TestbedFailed, InterruptedException {
    Path directory = dcore.scratch().resolve("cluster-" + ++clusters);
    String nodes = "--nodes=" + AGENTS;
    String data = "--data-dir=" + directory;
    try (OnExit _ = new OnExit(() -> down(data))) {
      return work.measure(dcore.run(COMMAND_TIMEOUT, "up", nodes, "--detach", "--json", data));
    }
  }

  private void down(String data) {
    try {
      dcore.run(COMMAND_TIMEOUT, "down", data);
    } catch (TestbedFailed e) {
      System.err.println("dcore: " + e.sentence());
    }
  }

  private List<Row> idle() throws InterruptedException {
    progress.accept("observing idle agents for " + SETTLING.plus(WINDOW).toSeconds() + " s");
    try (Child emptyJvm =
        Child.start(
            "a JVM that waits",
            empty(JvmFlags.ofAgents(), "stay"),
            dcore.scratch().resolve("bare"))) {
      return withCluster(up -> idle(pidsIn(up.out()), emptyJvm.pid()));
    } catch (TestbedFailed e) {
      return List.of(Row.of(IDLE_CPU, Samples.failed(e)), Row.of(MEMORY, Samples.failed(e)));
    }
  }

  /// Measures the CPU and memory usage of idle agents, with one sample per agent.
  ///
  /// @param emptyJvm the process id of an empty JVM, which is the baseline for memory
  private static List<Row> idle(List<Long> agents, long emptyJvm)
      throws TestbedFailed, InterruptedException {
    if (agents.size() != AGENTS) {
      throw new TestbedFailed(agents.size() + " of " + AGENTS + " agents are running");
    }
    Thread.sleep(SETTLING);
    long startNanos = System.nanoTime();
    List<Double> cpuSecondsAtStart = new ArrayList<>();
    List<Double> memory = new ArrayList<>();
    for (long pid : agents) {
      cpuSecondsAtStart.add(Machine.cpuSeconds(pid));
      memory.add(Machine.residentMib(pid));
    }
    Thread.sleep(WINDOW);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    List<Double> percents = new ArrayList<>();
    for (int i = 0; i < agents.size(); i++) {
      percents.add(100 * (Machine.cpuSeconds(agents.get(i)) - cpuSecondsAtStart.get(i)) / seconds);
    }
    return List.of(
        Row.of(IDLE_CPU, new Samples(percents)),
        Row.of(
            MEMORY,
            new Samples(memory),
            Statistic.MEDIAN,
            "a JVM that waits",
            Machine.residentMib(emptyJvm)));
  }

  /// Extracts the process ids of the agents.
  ///
  /// @param status the cluster's status, in the format of `dcore status --json`
  static List<Long> pidsIn(String status) throws TestbedFailed {
    List<Long> pids = new ArrayList<>();
    try {
      if (JSON.std.mapFrom(status).get("nodes") instanceof List<?> nodes) {
        for (Object node : nodes) {
          if (node instanceof Map<?, ?> fields && fields.get("pid") instanceof Number pid) {
            pids.add(pid.longValue());
          }
        }
      }
      return pids;
    } catch (IOException e) {
      throw new TestbedFailed("the output of dcore up is not JSON", e);
    }
  }

  private List<Row> simulator() throws InterruptedException {
    return List.of(
        simulator(CAMPAIGN, SIMULATOR_RUNS, 100, "--runs=20"),
        simulator(FAULTS, SIMULATOR_RUNS, 1_000, "--seconds=300"),
        simulator(QUIET, SIMULATOR_RUNS, 1_000, "--seconds=300", "--quiet"));
  }

  private Row simulator(Figure figure, int times, int nodes, String... options)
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
    Row row = Row.of(figure, speeds.withErrors(error), Statistic.MEDIAN, "real time", 1.0);
    if (!runs.isEmpty()) {
      for (String name : List.of("traceHash", "virtualSeconds", "events")) {
        row = row.with(name, runs.getLast().json().get(name));
      }
    }
    return row;
  }
}
