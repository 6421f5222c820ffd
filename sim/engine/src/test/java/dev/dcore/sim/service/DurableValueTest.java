package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.junit.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
@Tag("slow")
class DurableValueTest {
  /// Atomic because seeds run in parallel.
  private static final AtomicInteger RESTARTS = new AtomicInteger();

  /// The observations of one run.
  private static final class Ledger {
    /// The highest value that each node has read or seen confirmed as saved, across restarts.
    final Map<NodeId, Long> told = new TreeMap<>();

    final List<String> wrong = new ArrayList<>();
  }

  /// A counter that persists every increment.
  private static final class Counter implements Service {
    private final Ledger ledger;
    private final DurableValue count;
    private final Timers<String> timers;
    private NodeId self = NodeId.NONE;

    Counter(Host host, Ledger ledger) {
      this.ledger = ledger;
      this.count = host.value("count");
      this.timers = host.timers(_ -> count());
    }

    @Override
    public void start(NodeIdentity identity) {
      self = identity.id();
      long before = ledger.told.getOrDefault(self, 0L);
      RESTARTS.addAndGet(before > 0 ? 1 : 0);
      if (value() < before) {
        ledger.wrong.add(self + " has " + value() + " and was told that " + before + " is saved");
      }
      ledger.told.merge(self, value(), Math::max); // what a start has read, no later one may miss
      count();
    }

    private long value() {
      return count.get().length == 0 ? 0 : ByteBuffer.wrap(count.get()).getLong();
    }

    private void count() {
      long next = value() + 1;
      byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(next).array();
      count.save(bytes, () -> ledger.told.merge(self, next, Math::max));
      timers.set("next", Duration.ofMillis(20).toNanos());
    }
  }

  @Seeds(12)
  void whatWasSavedOutlivesAllFaults(long seed) {
    Ledger ledger = new Ledger();
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3, host -> new Counter(host, ledger));
    for (int i = 0; i < 5; i++) {
      cluster.runWithFaults(Duration.ofSeconds(30));
    }
    cluster.runFor(Duration.ofSeconds(5));

    assertEquals(List.of(), ledger.wrong);
  }

  /// Durable values are loaded before services start.
  @Test
  void valueIsRefusedWhenTheServiceHasStarted() {
    List<String> refusals = new ArrayList<>();
    SimulatedCluster.start(
        1,
        1,
        host ->
            new Service() {
              @Override
              public void start(NodeIdentity identity) {
                try {
                  refusals.add("none: " + host.value("late").get().length);
                } catch (IllegalArgumentException e) {
                  refusals.add(String.valueOf(e.getMessage()));
                }
              }
            });

    assertEquals(List.of("a service must open its values and keys in its constructor"), refusals);
  }

  @AfterAll
  static void nodesWereRestarted() {
    assertTrue(RESTARTS.get() > 10, "restarts: " + RESTARTS);
  }
}
