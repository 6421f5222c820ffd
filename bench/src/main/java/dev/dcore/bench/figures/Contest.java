package dev.dcore.bench.figures;

import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Compares warmed-up systems under one load. Each system runs the load until JIT compilation has
/// subsided. Then the systems are measured in short runs ("turns") in alternating order (ABBA), to
/// cancel out a steady drift in the machine's speed.
public final class Contest {
  /// The warm-up runs in windows of this length. JIT activity is checked after each window.
  private static final Duration WINDOW = Duration.ofSeconds(5);

  /// The number of warm-up windows in the first 30 s. Their throughput is reported separately for
  /// the first load after startup (see [Load#fresh]).
  static final int FIRST_WINDOWS = 6;

  /// A window is "quiet" if JIT compilation took less than this share of the contender's CPU time.
  /// A warm-up needs [#QUIET_WINDOWS] consecutive quiet windows.
  private static final double QUIET_SHARE = 0.03;

  private static final int QUIET_WINDOWS = 2;

  /// How long the load runs unmeasured before each turn, to refill the CPU caches.
  private static final Duration LEAD_IN = Duration.ofMillis(500);

  private static final Duration TURN = Duration.ofMillis(2_500);

  /// The length of a turn in a quick run. Even a cold system completes some operations in this
  /// time.
  private static final Duration QUICK_TURN = Duration.ofSeconds(1);

  /// Each round gives every contender two turns.
  private static final int ROUNDS = 3;

  /// A workload, and the limits of its warm-up.
  ///
  /// @param unit the unit of throughput
  /// @param warmOperations the minimum number of operations in a warm-up. Without this minimum, a
  ///   warm-up could end before the code is hot enough to be compiled
  /// @param warmUpMax the time limit of a contender's warm-up
  /// @param fresh whether this is the first load after startup. If so, the throughput of its first
  ///   30 s is also reported
  public record Load(
      String name, String unit, long warmOperations, Duration warmUpMax, boolean fresh) {
    public Load(String name, String unit, long warmOperations, Duration warmUpMax) {
      this(name, unit, warmOperations, warmUpMax, false);
    }
  }

  private final Extent extent;
  private final Consumer<String> progress;
  private final Usage.Meter meter;

  /// @param progress receives a short description of each step
  public Contest(Extent extent, Consumer<String> progress) {
    this(extent, progress, Usage::start);
  }

  Contest(Extent extent, Consumer<String> progress, Usage.Meter meter) {
    this.extent = extent;
    this.progress = progress;
    this.meter = meter;
  }

  /// Runs the comparison and returns its result rows. Each contender has rows for throughput, p99
  /// latency, CPU time per operation and wake-ups per operation. The remaining rows hold the
  /// [Ratio]s of the first contender to each of the others.
  public List<Row> rows(Load load, List<? extends Contender> contenders)
      throws InterruptedException {
    List<Score> scores = contenders.stream().map(each -> new Score(load, each)).toList();
    for (Score each : scores) {
      progress.accept(load.name + ": warming up " + each.contender().title());
      warmUp(load, each);
    }
    progress.accept(load.name);
    // Give each system one unmeasured turn, because it may have shrunk its heap while the others
    // warmed up.
    for (Score each : scores) {
      runTurn(each, Duration.ZERO, extent.time(WINDOW), _ -> {});
    }
    Duration turn = extent == Extent.FULL ? TURN : QUICK_TURN;
    for (int pass = 0; pass < 2 * extent.rounds(ROUNDS); pass++) {
      for (Score each : pass % 2 == 0 ? scores : scores.reversed()) {
        runTurn(each, extent.time(LEAD_IN), turn, each::addTurn);
      }
    }
    List<Row> rows = new ArrayList<>();
    scores.forEach(each -> rows.addAll(each.rows()));
    scores.stream().skip(1).forEach(peer -> rows.addAll(scores.getFirst().ratiosTo(peer)));
    return rows;
  }

  /// Runs the load until the contender is warm or the time limit is reached. Failed operations are
  /// tolerated, since a cold cluster can lose its leader under load.
  private void warmUp(Load load, Score score) throws InterruptedException {
    long windowsMax = extent == Extent.FULL ? load.warmUpMax.dividedBy(WINDOW) : QUIET_WINDOWS;
    List<Score.MeteredTurn> windows = new ArrayList<>();
    long startNanos = System.nanoTime();
    for (int i = 0; i < windowsMax && !isWarm(load, windows); i++) {
      runTurn(score, Duration.ZERO, extent.time(WINDOW), windows::add);
      // Also check the clock: if a system hangs, each window lasts until its operations time out.
      if (System.nanoTime() - startNanos > load.warmUpMax.toNanos()) {
        break;
      }
    }
    score.recordWarmUp(windows, extent.time(WINDOW).multipliedBy(windows.size()));
  }

  private static boolean isWarm(Load load, List<Score.MeteredTurn> windows) {
    return windows.size() >= (load.fresh ? FIRST_WINDOWS : QUIET_WINDOWS)
        && windows.stream().mapToLong(each -> each.turn().operations()).sum() >= load.warmOperations
        && windows.reversed().stream()
            .limit(QUIET_WINDOWS)
            .allMatch(each -> each.usage().compilerShare() < QUIET_SHARE);
  }

  private void runTurn(
      Score score, Duration leadIn, Duration time, Consumer<Score.MeteredTurn> result)
      throws InterruptedException {
    if (score.hasFailed()) {
      return;
    }
    Contender contender = score.contender();
    try {
      contender.resume();
      try {
        if (leadIn.isPositive()) {
          var _ = contender.run(leadIn);
        }
        Usage.Reading reading = meter.start(contender.pids());
        Contender.Turn turn = contender.run(time);
        result.accept(new Score.MeteredTurn(turn, reading.sinceStart()));
      } finally {
        contender.pause();
      }
    } catch (TestbedFailed e) {
      score.fail(e.sentence());
    }
  }
}
