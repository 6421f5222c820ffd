package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import dev.dcore.sim.program.Simulated;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/// A simulated thread reads a hash bucket with many collisions, while a real thread locks the
/// bucket and waits to write.
final class CrowdedBucketTest {
  /// Exceeds the number of calls after which the JDK compiles a method handle.
  private static final int ROUNDS = 150;

  private static final int KEYS = 32;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Map<Key, Boolean> table = new ConcurrentHashMap<>(128);
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();
  private long bytesBeforeWaking;
  private long bytesOfWaking;

  /// @param onEquals runs under the bucket's read lock
  private record Key(int number, Runnable onEquals) {
    @Override
    public boolean equals(Object other) {
      onEquals.run();
      return other instanceof Key key && (number < 0 || number == key.number);
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  /// The bucket could belong to the JDK's table of method types, which linking also needs. The test
  /// detects linking by its allocations.
  @Test
  void aReaderLinksNothingWhileTheWriterWaitsForIt() {
    race(Thread.ofPlatform().daemon(), ROUNDS);

    assertEquals(0, bytesOfWaking);
  }

  @Test
  void aReaderWakesARealVirtualThread() {
    race(Thread.ofVirtual(), 1);

    assertEquals(1, writes.get());
  }

  private void race(Thread.Builder kind, int rounds) {
    for (int number = 0; number < KEYS; number++) {
      table.put(new Key(number, () -> {}), true);
    }
    Thread writer = kind.start(() -> write(rounds));
    Key any = new Key(-1, () -> awaitBlocked(writer));
    Simulated.run(
        1,
        () -> {
          for (int round = 1; round <= rounds; round++) {
            boolean _ = table.containsKey(any);
            bytesOfWaking += allocatedBytes() - bytesBeforeWaking;
            while (writes.get() < round) {
              Internals.parkCarrier(Monitors.TRY_PAUSE_NANOS);
            }
          }
        });
  }

  private void write(int rounds) {
    Key first = new Key(0, () -> {});
    while (writes.get() < rounds) {
      while (reads.get() == writes.get()) {
        LockSupport.parkNanos(Monitors.TRY_PAUSE_NANOS);
      }
      table.put(first, table.remove(first));
      writes.incrementAndGet();
    }
  }

  private void awaitBlocked(Thread writer) {
    reads.incrementAndGet();
    while (LockSupport.getBlocker(writer) == null) {
      Internals.parkCarrier(Monitors.TRY_PAUSE_NANOS);
    }
    bytesBeforeWaking = allocatedBytes();
  }

  private long allocatedBytes() {
    return threads.getThreadAllocatedBytes(Internals.carrier().threadId());
  }
}
