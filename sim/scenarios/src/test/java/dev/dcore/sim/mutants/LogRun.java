package dev.dcore.sim.mutants;

import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.persistence.log.LogCrashScenario;
import dev.dcore.sim.persistence.log.LogWorkload;
import java.util.List;
import java.util.function.LongFunction;

/// Runs the log's random crash scenario, then a sample of the byte flips for its workload, with the
/// usual checks.
public final class LogRun implements LongFunction<List<String>> {
  /// One in this many bytes is flipped. The seed determines which.
  private static final int FLIPS_STRIDE = 61;

  /// Public so that the mutant loader can call it.
  public LogRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    CrashReport report = LogCrashScenario.run(seed);
    if (report.failed() == 0) {
      report =
          CrashMatrix.of(new LogWorkload())
              .withSeed(seed)
              .withStrides(1, FLIPS_STRIDE, 0)
              .runFlips();
    }
    return report.failures().stream().map(CrashReport.Failure::why).toList();
  }
}
