package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.node.Node;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests a node whose event loop cannot keep up.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class OverloadedNodeTest {

  /// Blocks the node's loop and then overfills its command queue.
  @Test
  void anOverloadedNodeRejectsCalls() throws Exception {
    Semaphore held = new Semaphore(0);
    AtomicBoolean hold = new AtomicBoolean();
    CountDownLatch holding = new CountDownLatch(1);
    Tracer tracer =
        new Tracer() {
          @Override
          public void trace(long nowNanos, TraceEvent event) {
            if (hold.get()) {
              holding.countDown();
              held.acquireUninterruptibly();
            }
          }

          @Override
          public boolean wants(TraceEvent.Level level) {
            return true; // Each command is traced before it is carried out.
          }
        };
    try (Node node = Node.builder().name("n1").tags(Map.of("zone", "a")).tracer(tracer).start()) {
      assertEquals(Map.of("zone", "a"), node.tags());
      node.tags(Map.of("zone", "b"));
      assertEquals(Map.of("zone", "b"), node.tags());
      hold.set(true);
      try {
        node.tags(Map.of("zone", "c"));
        assertTrue(holding.await(20, TimeUnit.SECONDS));
        assertThrows(
            IllegalStateException.class,
            () -> {
              while (true) {
                node.tags(Map.of("zone", "c"));
              }
            });

        assertThrows(IllegalStateException.class, node::members);
        assertThrows(
            IllegalStateException.class, () -> node.changeTags(Map.of("role", "db"), List.of()));
      } finally {
        hold.set(false);
        held.release(Integer.MAX_VALUE / 2);
      }
    }
  }
}
