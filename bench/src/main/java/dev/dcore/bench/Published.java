package dev.dcore.bench;

import dev.dcore.bench.coordination.Coordination;
import dev.dcore.bench.crdt.Crdt;
import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Ratio;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Starts;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.ground.Ground;
import dev.dcore.bench.kv.Kv;
import dev.dcore.bench.membership.Membership;
import dev.dcore.bench.membership.RealMembership;
import dev.dcore.bench.membership.SimulatedAggregates;
import dev.dcore.bench.messaging.Messaging;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.bench.races.Races;
import dev.dcore.bench.redis.Redis;
import dev.dcore.bench.seeds.FailureRates;
import dev.dcore.bench.seeds.JUnitSeeds;
import dev.dcore.bench.seeds.SeedCosts;
import dev.dcore.bench.wal.Wal;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Implements `dcore bench all`, which measures the results in `docs/reference/benchmarks.md`. The
/// suite consists of separate benchmarks, called "parts". Most parts are repeated with fresh
/// processes, and each repetition is called a "start". If a start fails or hangs, the error is
/// reported as a row of the results, and the suite continues.
final class Published {
  static final String NAME = "all";

  private static final Table TABLE = Table.of("figure|value|min|max|unit|runs");

  /// The units that mark a row as a ratio. A ratio is published only if it has a confidence
  /// interval.
  private static final Set<String> RATIOS = Set.of("ratio", "×");

  /// A start counts as hung after this multiple of its expected time.
  private static final int TIMEOUT_FACTOR = 4;

  /// How long to wait for an interrupted part to stop its processes.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  @FunctionalInterface
  private interface Measurement {
    List<Row> measure(Dcore dcore, Extent extent, Consumer<String> progress)
        throws TestbedFailed, InterruptedException;
  }

  /// The usual number of repetitions. With fewer than three, one outlier would affect the median.
  private static final int STARTS = 3;

  /// A collapse under overload may strike only some starts, so the worst of more is published.
  private static final int OVERLOAD_STARTS = 5;

  /// One benchmark of the suite.
  ///
  /// @param starts how many times the part is measured, each time with fresh processes and
  ///   directories
  /// @param seconds how long one repetition takes on two idle cores
  private record Part(String name, int starts, int seconds, Measurement measurement) {}

  /// The parts that run by default. The most important come first, because a run may be cut short.
  /// A part is not repeated if it is deterministic, is slow, or uses a fresh process for each
  /// sample anyway.
  private static final List<Part> PARTS =
      List.of(
          new Part("store", STARTS, 600, Kv::store),
          new Part("etcd", STARTS, 270, Kv::etcdApi),
          new Part("etcd-tls", STARTS, 220, Kv::etcdApiWithTls),
          new Part("failover", STARTS, 130, Kv::failover),
          new Part("overload", OVERLOAD_STARTS, 80, Kv::overload),
          new Part("overload-etcd", OVERLOAD_STARTS, 80, Kv::overloadOfEtcd),
          new Part("membership", 1, 480, RealMembership::published),
          new Part("locks", STARTS, 400, Coordination::locks),
          new Part("queues", STARTS, 140, Kv::queues),
          new Part("simulator", 1, 150, Ground::published));

  /// Measured only when `--part` names them.
  private static final List<Part> EXTRAS =
      List.of(
          new Part("messaging", STARTS, 50, Messaging::published),
          new Part("crdt-puts", STARTS, 40, Crdt::puts),
          new Part(
              "crdt-simulated", 1, 120, (_, extent, progress) -> Crdt.simulated(extent, progress)),
          new Part(
              "aggregates",
              1,
              120,
              (_, extent, progress) -> SimulatedAggregates.measure(extent, progress)),
          new Part("log", STARTS, 85, (dcore, extent, _) -> Wal.published(dcore, extent)),
          new Part("seeds", 1, 600, SeedCosts::published),
          new Part("junit", 1, 70, (dcore, extent, _) -> JUnitSeeds.published(dcore, extent)),
          new Part("rates", 1, 480, FailureRates::published),
          new Part("races", 1, 150, Races::published),
          new Part("detection", 1, 70, (_, extent, _) -> Membership.detection(extent)),
          new Part("release-writes", 1, 400, withReleasePrefix(Kv::releaseWrites)),
          new Part("release-locks", 1, 550, withReleasePrefix(Coordination::releaseLocks)),
          new Part("release-jobs", 1, 220, withReleasePrefix(Kv::releaseJobs)),
          new Part("release-starts", 1, 300, RealMembership::besideRelease),
          new Part("redis", STARTS, 90, Redis::published),
          new Part("killed-holders", STARTS, 80, Coordination::killedHolders),
          new Part("crdt", 1, 680, Crdt::published));

  private Published() {}

  /// The comparisons with releases repeat published loads. The page finds a row by its name alone,
  /// so their rows need different names.
  private static Measurement withReleasePrefix(Measurement measurement) {
    return (dcore, extent, progress) ->
        measurement.measure(dcore, extent, progress).stream()
            .map(row -> row.with("figure", "release, " + row.figure()))
            .toList();
  }

  /// Returns the whole suite.
  ///
  /// @param progress a callback that receives a short description of each step
  static Benchmark benchmark(Dcore dcore, Extent extent, Consumer<String> progress) {
    List<Benchmark.Part> parts =
        Stream.concat(PARTS.stream(), EXTRAS.stream())
            .map(
                part ->
                    new Benchmark.Part(
                        part.name, PARTS.contains(part), () -> rows(part, dcore, extent, progress)))
            .toList();
    return new Benchmark(NAME, NAME + "-bench", "", TABLE, parts, List::of, List.of());
  }

  private static List<Row> rows(Part part, Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    int count = extent.rounds(part.starts);
    List<List<Row>> starts = new ArrayList<>();
    for (int start = 1; start <= count; start++) {
      String about = ", start %d of %d, about %d s".formatted(start, count, part.seconds);
      progress.accept("part " + part.name + (extent == Extent.FULL ? about : ""));
      Dcore repetitionDcore = dcore.in(dcore.scratch().resolve(part.name + "-" + start));
      starts.add(start(part, repetitionDcore, extent, progress));
    }
    return part.starts == 1 ? starts.getFirst() : Starts.combined(starts);
  }

  private static List<Row> start(Part part, Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Callable<List<Row>> work =
        () -> {
          try (Scratch _ = new Scratch(Files.createDirectories(dcore.scratch()))) {
            if (extent == Extent.FULL) {
              dcore.makeStartUpCaches();
            }
            return part.measurement.measure(dcore, extent, progress);
          }
        };
    return runWithTimeout(part.name, Duration.ofSeconds((long) TIMEOUT_FACTOR * part.seconds), work)
        .stream()
        .filter(row -> Ratio.isPaired(row) || !RATIOS.contains(row.fields().get("unit")))
        .map(Published::forPublication)
        .toList();
  }

  /// Runs `work` on a new thread and returns its rows. If it throws or exceeds `limit`, returns a
  /// single row that describes the error.
  static List<Row> runWithTimeout(String name, Duration limit, Callable<List<Row>> work)
      throws InterruptedException {
    FutureTask<List<Row>> task = new FutureTask<>(work);
    Thread thread = Thread.ofPlatform().daemon().name("part-" + name).start(task);
    try {
      return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      return failed(name, String.valueOf(e.getCause()));
    } catch (TimeoutException _) {
      return failed(name, "timed out after " + limit.toSeconds() + " s");
    } finally {
      task.cancel(true);
      requireEnded(name, thread);
    }
  }

  /// Aborts the run if the part's thread does not stop, because it would distort later
  /// measurements.
  private static void requireEnded(String name, Thread thread) throws InterruptedException {
    if (!thread.join(STOP_TIMEOUT)) {
      throw new IllegalStateException(
          "the part " + name + " could not be stopped; measure the remaining parts with --part");
    }
  }

  private static List<Row> failed(String name, String error) {
    return List.of(Row.of(Figure.atLeast(name, "-", Figure.NONE), Samples.NONE.withErrors(error)));
  }

  /// Prepares a row for publication. Removes its target, and replaces "under way" in its name with
  /// "in flight". The name is changed here and not at its source, because scripts that run the
  /// individual benchmarks look up rows by their original names.
  private static Row forPublication(Row row) {
    String name = row.figure().replace("under way", "in flight");
    return row.with("figure", name).with("target", null).with("met", false);
  }
}
