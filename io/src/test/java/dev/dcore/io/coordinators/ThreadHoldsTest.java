package dev.dcore.io.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.internal.coordinators.MemoryStore;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Conformance to the JDK's lock contract is tested in the simulator, by `JavaLocksTest`.
@Tag("real-time")
@SuppressWarnings("LockNotBeforeTry") // The order of the calls is what is tested.
class ThreadHoldsTest {
  @Test
  void aLockThatIsUnlockedLeavesNoEntry() {
    try (MemoryStore store = new MemoryStore();
        SessionLoop loop = new SessionLoop(store, Duration.ofMinutes(2))) {
      FencedLock kept = lock(loop, "kept");
      FencedLock lost = lock(loop, "lost");
      kept.lock();
      kept.lock();
      lost.lock();
      lost.grant().close();
      assertEquals(2, loop.holds().size());

      kept.unlock();
      kept.unlock();
      assertThrows(LockLost.class, lost::unlock);

      assertEquals(0, loop.holds().size());
    }
  }

  private static FencedLock lock(SessionLoop loop, String name) {
    LockQueue queue = LockQueue.ofWriters(Names.prefix("lock", name));
    return new StoreLock(loop, name, "test", queue, null).asJavaLock();
  }
}
