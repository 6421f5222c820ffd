package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class MemoryStoreTest extends LinearizableStoreContract implements RegistryContract {
  private final MemoryStore first = new MemoryStore();

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("memory");
  }

  @Override
  protected KvStore open() {
    return first.connect();
  }

  @Override
  protected int rounds() {
    return Soak.size("dcore.lock.rounds", 500, 5_000);
  }

  /// A contender that leaves the gate's queue to count the permits loses its place. If many
  /// contenders on a slow store all did so twice a second, none would reach the head.
  @Test
  void aContenderForAFreePermitKeepsItsPlaceForLongerEachTime() throws Exception {
    byte[] ahead = Connection.bytes("dcore/gate/slow/ahead");
    KvQuery gate =
        new KvQuery.Scan(KeyRange.ofPrefix(Connection.bytes("dcore/gate/")), 9, false, 0);
    try (MemoryStore store = new MemoryStore();
        LinearizableStore program = new LinearizableStore(store.connect(), "program")) {
      KvAnswer _ = store.execute(new KvOp.Put(ahead, new byte[0])).get();
      long end = System.nanoTime() + Duration.ofMillis(2_400).toNanos();
      FutureTask<Grant> permit =
          new FutureTask<>(() -> program.semaphore("slow", 2).acquire(Duration.ZERO));
      Thread.startVirtualThread(permit);
      Set<Long> places = new TreeSet<>();
      while (places.isEmpty() || System.nanoTime() - end < 0) {
        Connection.found(store.ask(gate, ReadLevel.LINEARIZABLE).get()).items().stream()
            .filter(item -> !Arrays.equals(item.key(), ahead))
            .forEach(item -> places.add(item.createRevision()));
        Thread.sleep(10);
      }
      KvAnswer _ = store.execute(KvOp.Delete.of(ahead)).get();

      assertTrue(permit.get().held());
      assertTrue(places.size() <= 4, places::toString);
    }
  }

  @AfterEach
  void closeFirst() {
    first.close();
  }
}
