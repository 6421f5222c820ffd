package dev.dcore.checks.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that a replicated store stays linearizable while its agents are killed, frozen and
/// partitioned. `-Ddcore.history.seconds=300` extends the run, and `-Ddcore.history.seed=7` repeats
/// the faults of an earlier run.
///
/// This test runs alone and last in its JVM. Its clients are nodes inside network namespaces, and a
/// carrier thread that a client happens to start inherits its namespace. Other tests' virtual
/// threads would then find their loopback ports closed.
@Tag("real-time")
@Tag("soak")
@Order(Integer.MAX_VALUE)
class RealHistoryIT {
  /// 0 means one round of faults, however long that takes.
  private static final int SECONDS = Soak.size("dcore.history.seconds", 0, 300);

  /// Only a long run also tests five agents.
  static IntStream sizes() {
    return SECONDS == 0 ? IntStream.of(3) : IntStream.of(3, 5);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void theClientHistoryIsLinearizable(
      int agents, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    long seed = Long.getLong("dcore.history.seed", Soak.FRESH_SEED);
    Optional<String> noCuts = Namespaces.missing();
    HistoryRun run = new HistoryRun(agents, seed, Duration.ofSeconds(SECONDS), directory, noCuts);
    try {
      HistoryRun.Summary summary = run.run();
      System.out.println(agents + " agents, seed " + seed + ": " + summary);
    } catch (TestbedFailed | IOException e) {
      throw new AssertionError(
          e.getMessage()
              + "; all logs are in "
              + directory
              + ", and -Ddcore.history.seed="
              + seed
              + " has the same faults",
          e);
    }
    assumeTrue(noCuts.isEmpty(), () -> "all but cuts was tried: " + noCuts.orElseThrow());
  }
}
