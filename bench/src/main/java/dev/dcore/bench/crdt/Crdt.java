package dev.dcore.bench.crdt;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.kv.KvRecords;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// `dcore bench crdt`: compares the replicated data types with Pekko Distributed Data.
public final class Crdt {
  private static final String HEAD =
      """
      # Replicated data types, measured

      Written by `./dcore bench crdt --report DIRECTORY`; do not edit. `docs/reference/benchmarks.md` describes the method.

      - Each system runs three processes on one host. The first process also generates the load.
        Values are 64 bytes long.
      - Both systems sync an update to disk before acknowledging it. Consistency level ONE waits
        for one member, and MAJORITY waits for two.
      - Pekko holds the map in two layouts: a top-level register for each key, or top-level maps of 100 keys.
      """;

  private static final Table TABLE = Table.of("figure|value|min|max|unit|runs|target|met");

  /// The target for our throughput and join speed, as a multiple of Pekko's.
  private static final double GOAL = 5;

  /// The number of timed runs ("turns") in which each load is measured.
  private static final int TURNS = 5;

  private static final int PUBLISHED_TURNS = 3;
  private static final Duration TURN = Duration.ofSeconds(1);

  /// The warm-up time of the first load. It is the longest, because the JIT compiles most of the
  /// shared code during this load.
  private static final Duration FIRST_WARM_UP = Duration.ofSeconds(8);

  private static final Duration WARM_UP = Duration.ofSeconds(2);

  /// The warm-up time per load in [#puts].
  private static final Duration PUBLISHED_WARM_UP = Duration.ofSeconds(7);

  /// The number of entries that a joining member must fetch. It is the maximum number of top-level
  /// entries that Pekko's manual recommends.
  private static final int JOIN_ENTRIES = 100_000;

  private static final int JOINS = 3;

  private final Dcore dcore;
  private final Extent extent;
  private final Consumer<String> progress;

  private Crdt(Dcore dcore, Extent extent, Consumer<String> progress) {
    this.dcore = dcore;
    this.extent = extent;
    this.progress = progress;
  }

  /// Creates the benchmark, which reports a short description of each step to `progress`.
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    Crdt quick = new Crdt(dcore, Extent.QUICK, progress);
    return new Benchmark(
        "crdt",
        "crdt-bench",
        HEAD,
        TABLE,
        new Crdt(dcore, Extent.FULL, progress).parts(),
        () -> quick.updates(List.of(Contender.OURS, Contender.PEKKO_REGISTERS), List.of(Load.PUTS)),
        List.of(
            "the other loads",
            "Pekko's maps",
            "new members",
            "1,000,000 entries",
            "repair",
            "the simulator"));
  }

  /// Runs the slow measurements for the published results: all comparisons with Pekko, and the
  /// benchmark of a large state.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Crdt crdt = new Crdt(dcore, extent, progress);
    List<Row> rows =
        new ArrayList<>(crdt.updates(List.of(Contender.values()), List.of(Load.values())));
    rows.addAll(crdt.joins());
    rows.addAll(LargeState.measure(dcore, extent, progress));
    return rows;
  }

  /// Measures our put throughput for the published results. Pekko is omitted, so that the run is
  /// short enough to repeat with fresh processes.
  public static List<Row> puts(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Load> loads = List.of(Load.PUTS, Load.SINGLE_PUTS);
    Race.Scenario scenario =
        (_, members, results) -> {
          members.bootstrap(/* synced= */ true);
          var _ = members.fill(KvRecords.KEYS);
          for (Load load : loads) {
            Duration warmUp = extent.time(PUBLISHED_WARM_UP);
            takeTurns(members, load, warmUp, extent.rounds(PUBLISHED_TURNS), results);
          }
        };
    Race race = Race.run(dcore, List.of(Contender.OURS), _ -> progress.accept("puts"), scenario);
    List<Row> rows = new ArrayList<>();
    for (Load load : loads) {
      Figure figure =
          Figure.atLeast(load.inFlight() + " in flight, puts at ONE", "updates/s", Figure.NONE);
      rows.add(Row.ofTurns(figure, race.ours(load.title())));
    }
    return rows;
  }

  /// Measures the traffic in large simulated clusters for the published results.
  public static List<Row> simulated(Extent extent, Consumer<String> progress) {
    return SimulatedSpread.measure(extent, progress);
  }

  private List<Benchmark.Part> parts() {
    return List.of(
        new Benchmark.Part(
            "updates", () -> updates(List.of(Contender.values()), List.of(Load.values()))),
        new Benchmark.Part("join", this::joins),
        new Benchmark.Part("large", () -> LargeState.measure(dcore, extent, progress)),
        new Benchmark.Part("simulated", () -> SimulatedSpread.measure(extent, progress)));
  }

  /// Measures each contender's update throughput under the given loads. The first load must be
  /// [Load#PUTS], because that load gets the long warm-up.
  private List<Row> updates(List<Contender> contenders, List<Load> loads)
      throws InterruptedException {
    Race.Scenario scenario =
        (contender, members, results) -> {
          members.bootstrap(/* synced= */ true);
          var _ = members.fill(KvRecords.KEYS);
          // Run Pekko's map layout under one load only. It is slower for updates than the register
          // layout, and one load is enough to show by how much.
          for (Load load : contender == Contender.PEKKO_MAPS ? List.of(Load.PUTS) : loads) {
            Duration warmUp = extent.time(load == Load.PUTS ? FIRST_WARM_UP : WARM_UP);
            takeTurns(members, load, warmUp, extent.rounds(TURNS), results);
          }
        };
    Race race =
        Race.run(dcore, contenders, title -> progress.accept("updates: " + title), scenario);
    List<Row> rows = new ArrayList<>();
    for (Load load : loads) {
      // Set no target for one update in flight, because both systems then mostly wait for the disk.
      double goal = load.inFlight() == 1 ? Figure.NONE : GOAL;
      rows.addAll(race.rows(load.title(), "updates/s", false, goal));
    }
    return rows;
  }

  /// Warms up, and then measures a load in several timed runs ("turns"). Finally it waits for the
  /// members to converge, so that leftover replication does not slow down the next load.
  private static void takeTurns(
      Members members, Load load, Duration warmUp, int turns, Race.Results results)
      throws TestbedFailed, InterruptedException {
    var _ = members.first().turn(load, warmUp);
    for (int turn = 0; turn < turns; turn++) {
      results.add(load.title(), members.first().turn(load, TURN).perSecond());
    }
    members.awaitConvergence(KvRecords.KEYS);
  }

  private List<Row> joins() throws InterruptedException {
    int entries = extent.size(JOIN_ENTRIES);
    String figure = "a new member has " + entries + " entries";
    Race.Scenario scenario =
        (contender, members, results) -> {
          // Start the initial members with disk syncs turned off, so that they fill faster. During
          // the measurement they only serve their data.
          members.bootstrap(/* synced= */ false);
          var _ = members.fill(entries);
          // Measure only one join with Pekko's register layout, because such a join is very slow.
          int joins = contender == Contender.PEKKO_REGISTERS ? 1 : extent.rounds(JOINS);
          for (int join = 0; join < joins; join++) {
            results.add(figure, members.add(/* synced= */ true).join(members.first(), entries));
          }
          members.awaitConvergence(entries);
        };
    return Race.run(
            dcore,
            List.of(Contender.values()),
            title -> progress.accept("join: " + title),
            scenario)
        .rows(figure, "s", true, GOAL);
  }
}
