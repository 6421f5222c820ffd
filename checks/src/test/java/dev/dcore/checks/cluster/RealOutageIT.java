package dev.dcore.checks.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Temporarily partitions every agent from all others. The test is slow because it waits for the
/// kernel's TCP backoff. The quick version is the simulator's `OutageTest`, which also covers
/// longer outages.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class RealOutageIT {
  /// TCP retransmits 12.6 and 25.4 seconds after the first loss.
  private static final Duration OUTAGE = Duration.ofSeconds(14);

  /// Measured from the start of the outage. A write that starts by then ends before TCP
  /// retransmits.
  private static final Duration BEFORE_TCP = Duration.ofSeconds(23);

  /// The minimum time allowed for recovery after the outage. An idle machine needs one second.
  private static final Duration RESUMES_WITHIN = Duration.ofSeconds(5);

  @Test
  void writesResumeSoonAfterAnOutage(@TempDir Path directory) throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    Path root = Path.of("").toAbsolutePath().getParent();
    try (Namespace place = Namespace.make();
        StoreAgents agents = new StoreAgents(root, directory, place, 3)) {
      agents.start(agents.names());
      agents.awaitLeader();
      assertTrue(writes(agents, Agent.START_MAX), "the store begins");

      long cut = System.nanoTime();
      agents.cutAll();
      TimeUnit.NANOSECONDS.sleep(OUTAGE.toNanos());
      assertFalse(agents.write("n1"));
      agents.heal();

      Duration left = BEFORE_TCP.minusNanos(System.nanoTime() - cut);
      Duration within = left.compareTo(RESUMES_WITHIN) > 0 ? left : RESUMES_WITHIN;
      assertTrue(writes(agents, within), () -> "no write within " + within.toSeconds() + " s");
    }
  }

  /// Whether a write succeeds within the given time.
  private static boolean writes(StoreAgents agents, Duration within) {
    long began = System.nanoTime();
    boolean written = false;
    while (!written && System.nanoTime() - began < within.toNanos()) {
      written = agents.write("n1");
    }
    return written;
  }
}
