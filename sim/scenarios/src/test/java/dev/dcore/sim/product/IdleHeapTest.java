package dev.dcore.sim.product;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.Node;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.threads.Carrier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Finds leaks that grow with time alone, which the short days of a [Year] understate.
@Tag("slow")
class IdleHeapTest {
  @Test
  void thePeriodicChecksOfASecuredNodeLeaveNothingBehind() {
    Simulated.run(
        1,
        () -> {
          Path authority = Files.createTempDirectory("idle").resolve("authority");
          Credentials.makeAuthority(authority, "dcore");
          try (Node node = Node.builder().name("a").authorityDirectory(authority).start()) {
            long before = bytesAfter(Duration.ofSeconds(125), node);
            long growth = bytesAfter(Duration.ofMinutes(5), node) - before;

            assertTrue(growth < 1_000, "the heap grew by " + growth + " bytes");
          }
        });
  }

  private static long bytesAfter(Duration time, Node node) throws InterruptedException {
    Thread.sleep(time);
    return Carrier.outside(() -> Heap.reachableFrom(node)).values().stream().reduce(0L, Long::sum);
  }
}
