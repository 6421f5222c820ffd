package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Samples;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.measure.CrashDetection;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A configuration of plain SWIM that detects crashes as fast, on average, as our failure detector.
/// Its suspicion timeout is tuned to achieve this, so that the false positives of the two can be
/// compared fairly.
///
/// @param config the tuned configuration
/// @param seconds our mean time from a crash until the first member declares the crashed node dead
/// @param swimSeconds the same for the tuned SWIM
/// @param error why the result is unreliable, or null
record EqualDetection(
    SwimConfig config, double seconds, double swimSeconds, @Nullable String error) {
  private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();
  private static final double NANOS_PER_SECOND = 1e9;

  private static final int SEEDS = 2;

  /// The relative difference within which two detection times count as equal. It is roughly the
  /// precision of a mean over 200 crashes.
  private static final double TOLERANCE = 0.05;

  private static final int TRIES = 4;

  /// The lower bound on SWIM's suspicion multiplier.
  private static final double MULTIPLIER_MIN = 0.05;

  /// Tunes SWIM's suspicion timeout iteratively. Detection time is a constant plus that timeout, so
  /// each step corrects the timeout by the remaining difference. One correction is usually enough.
  static EqualDetection find(int nodes, int crashes) {
    Detections ours = detections(Contender.OURS.config(), nodes, crashes);
    SwimConfig swim = Contender.SWIM.config();
    double secondsPerMultiplier = Math.log10(nodes) * swim.probe().periodNanos() / NANOS_PER_SECOND;
    Detections theirs = detections(swim, nodes, crashes);
    for (int i = 0; i < TRIES && !equal(ours.mean(), theirs.mean()); i++) {
      double nextMultiplier =
          swim.suspicion().multiplier() + (ours.mean() - theirs.mean()) / secondsPerMultiplier;
      swim = swim.with(SuspicionConfig.fixed(Math.max(MULTIPLIER_MIN, nextMultiplier)));
      theirs = detections(swim, nodes, crashes);
    }
    @Nullable String tuningError =
        equal(ours.mean(), theirs.mean())
            ? null
            : "could not tune SWIM to match our detection time";
    @Nullable String error =
        Samples.NONE.withErrors(ours.error("ours"), theirs.error("SWIM"), tuningError).error();
    return new EqualDetection(swim, ours.mean(), theirs.mean(), error);
  }

  private static boolean equal(double ours, double theirs) {
    return Math.abs(theirs - ours) <= TOLERANCE * ours;
  }

  /// Detected and undetected crashes.
  ///
  /// @param seconds the detection time of each detected crash
  /// @param undetected the number of undetected crashes
  /// @param unformed the number of clusters that never converged
  record Detections(Samples seconds, int undetected, int unformed) {
    /// Returns the mean detection time in seconds. If no crash was detected, returns zero, and
    /// [#error] reports the problem.
    double mean() {
      return seconds.isEmpty() ? 0 : seconds.mean();
    }

    /// Why the result is unreliable, or null.
    @Nullable String error(String protocolName) {
      return Samples.NONE
          .withErrors(
              undetected == 0 ? null : undetected + " crashes went undetected by " + protocolName,
              unformed == 0 ? null : unformed + " clusters of " + protocolName + " never formed")
          .error();
    }
  }

  static Detections detections(SwimConfig config, int nodes, int crashes) {
    List<Detections> perSeed =
        ParallelSeeds.run(
            ParallelSeeds.range(1, SEEDS),
            seed -> detections(config, seed, nodes, crashes / SEEDS));
    return new Detections(
        new Samples(perSeed.stream().flatMap(run -> run.seconds.sorted().stream()).toList()),
        perSeed.stream().mapToInt(Detections::undetected).sum(),
        perSeed.stream().mapToInt(Detections::unformed).sum());
  }

  private static Detections detections(SwimConfig config, long seed, int nodes, int crashes) {
    MeasuredCluster cluster = new MeasuredCluster(seed, nodes, config);
    boolean formed = cluster.bootstrap(LIMIT_NANOS).isPresent();
    List<CrashDetection.Sample> samples = new CrashDetection(cluster).run(crashes);
    List<Double> seconds =
        samples.stream()
            .filter(sample -> sample.diedNanos() != CrashDetection.NEVER)
            .map(sample -> sample.diedNanos() / NANOS_PER_SECOND)
            .toList();
    return new Detections(new Samples(seconds), samples.size() - seconds.size(), formed ? 0 : 1);
  }
}
