package dev.dcore.sim.program;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.sim.machines.World;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests coordination on a store that still responds but rejects writes that would make it grow.
@ExtendWith(InSimulator.class)
final class FullStoreTest {
  private static final String FILLER = "filler/";

  @Test
  void aTimedWaitEndsSoonBehindCallersThatCannotEnter() throws Exception {
    Node node = smallNode();
    FencedLock lock = node.locks().lock("l").asJavaLock();
    node.locks().lock("l").acquire(Duration.ZERO).close();
    fill(node);
    for (int i = 0; i < 4; i++) {
      Thread _ = Thread.startVirtualThread(lock::lock);
    }
    Thread.sleep(Duration.ofSeconds(1));
    long began = Simulated.nanos();

    assertFalse(lock.tryLock(1, SECONDS));

    assertTrue(Simulated.nanos() - began < SECONDS.toNanos(6));
  }

  @Test
  void theNextSessionDoesNotAnnounceTagsThatWereRefused() throws Exception {
    Node node = smallNode();
    KeyValues keys = node.keyValues().bytes();
    Registry registry = node.locks().group("group");
    registry.announce(Map.of("k", "old"));
    fill(node);
    assertThrows(KvStoreFailed.class, () -> registry.announce(Map.of("k", "x".repeat(100))));
    var _ = keys.deleteAll(Bytes.utf8(FILLER), Integer.MAX_VALUE).get();

    for (var lease :
        ((KvAnswer.Leases)
                keys.store().ask(new KvQuery.Leases(0, 10), ReadLevel.LINEARIZABLE).get())
            .leases()) {
      var _ = keys.revokeLease(lease.id()).get();
    }
    Thread.sleep(LinearizableStore.LEASE);

    assertEquals(Map.of("k", "old"), registry.participants().getFirst().tags());
  }

  private static Node smallNode() throws Exception {
    World.current().memory(4 << 20);
    return LocalCluster.start(1).node(1);
  }

  private static void fill(Node node) throws InterruptedException {
    for (int key = 0, bytes = 64 << 10; bytes > 0; key++) {
      try {
        node.keyValues().put(FILLER + key, "x".repeat(bytes));
      } catch (GroupFailed _) {
        bytes /= 4;
      }
    }
  }
}
