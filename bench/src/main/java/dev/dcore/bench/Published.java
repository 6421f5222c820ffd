package dev.dcore.bench;

import dev.dcore.bench.coordination.PublishedLocks;
import dev.dcore.bench.features.FeatureCosts;
import dev.dcore.bench.features.Selection;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Starts;
import dev.dcore.bench.kv.Kv;
import dev.dcore.bench.kv.KvPredictions;
import dev.dcore.bench.membership.RealMembership;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.bench.simulator.FailureRates;
import dev.dcore.bench.simulator.JUnitSeeds;
import dev.dcore.bench.simulator.Races;
import dev.dcore.bench.simulator.SimulatorSpeed;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// The suite that measures the figures of the manual, above all `docs/reference/benchmarks.md`. It
/// consists of separate benchmarks, called "parts". Most parts are repeated with fresh processes,
/// and each repetition is called a "start". If a start fails or hangs, the error is reported as a
/// row of the results, and the suite continues.
final class Published {
  /// A start counts as hung after this multiple of its expected time.
  private static final int TIMEOUT_FACTOR = 4;

  /// How long to wait for an interrupted part to stop its processes.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  @FunctionalInterface
  interface Measurement {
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
  record Part(String name, int starts, int seconds, Measurement measurement) {}

  /// Returns the parts that run by default. The most important come first, because a run may be cut
  /// short. A part is not repeated if it is deterministic, is slow, or uses a fresh process for
  /// each sample anyway.
  static List<Part> parts(Selection features) {
    return List.of(
        new Part("store", STARTS, 850, Kv::store),
        new Part("etcd", STARTS, 270, Kv::etcdApi),
        new Part("etcd-tls", STARTS, 220, Kv::etcdApiWithTls),
        new Part("failover", STARTS, 130, Kv::failover),
        new Part("overload", OVERLOAD_STARTS, 80, Kv::overload),
        new Part("overload-etcd", OVERLOAD_STARTS, 80, Kv::overloadOfEtcd),
        new Part("membership", 1, 480, RealMembership::published),
        new Part("locks", STARTS, 400, PublishedLocks::rows),
        new Part("queues", STARTS, 140, Kv::queues),
        new Part("simulator", 1, 150, SimulatorSpeed::published),
        new Part(
            "features",
            1,
            features.seconds(),
            (dcore, extent, progress) -> FeatureCosts.rows(dcore, features, extent, progress)));
  }

  /// Measured only when they are named.
  static final List<Part> EXTRAS =
      List.of(
          new Part("junit", 1, 70, (dcore, extent, _) -> JUnitSeeds.published(dcore, extent)),
          new Part("rates", 1, 480, FailureRates::published),
          new Part("races", 1, 150, Races::published),
          new Part(
              "predictions", 1, 300, (dcore, _, progress) -> KvPredictions.rows(dcore, progress)));

  private Published() {}

  /// Measures one part.
  ///
  /// @param progress receives a short description of each step
  static List<Row> rows(Part part, Dcore dcore, Extent extent, Consumer<String> progress)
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
    return runWithTimeout(
        part.name, Duration.ofSeconds((long) TIMEOUT_FACTOR * part.seconds), work);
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
    return List.of(Row.of(new Figure(name, "-"), Samples.NONE.withErrors(error)));
  }
}
