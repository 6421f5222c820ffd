package dev.dcore.cli.cluster;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Gives the heap that a burst took back to the system, once the agent has been calm for a minute.
///
/// A JVM that always kept its heap tight would lose a tenth of its writes. So the heap is tight for
/// one collection only, which runs beside the agent's work.
final class HeapReturn {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(20);

  /// An agent that allocates less between two looks is calm.
  private static final long CALM_BYTES = 32L << 20;

  /// Calm looks in a row: a heap takes seconds of slower writes to grow again.
  private static final int CALM_LOOKS = 3;

  /// Less growth of the heap is not worth a collection.
  private static final long GROWTH_BYTES = 16L << 20;

  private long lastAllocated;
  private int calmLooks;
  private long leastTotal;

  /// Runs until the process ends.
  static void start() {
    Thread.ofPlatform().daemon().name("dcore-heap").start(new HeapReturn()::run);
  }

  private void run() {
    Runtime jvm = Runtime.getRuntime();
    try {
      while (true) {
        Thread.sleep(LOOK_EVERY);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        if (isDue(threads.getTotalThreadAllocatedBytes(), jvm.totalMemory())) {
          collect();
          onCollected(jvm.totalMemory());
        }
      }
    } catch (InterruptedException _) {
      // The process ends.
    }
  }

  /// Takes a look at the heap.
  ///
  /// @param allocated bytes since the start
  boolean isDue(long allocated, long total) {
    calmLooks = allocated - lastAllocated < CALM_BYTES ? calmLooks + 1 : 0;
    lastAllocated = allocated;
    leastTotal = Math.min(leastTotal, total);
    return calmLooks >= CALM_LOOKS && total - leastTotal > GROWTH_BYTES;
  }

  /// The state needs this much: there is no further collection before the heap has grown again.
  void onCollected(long total) {
    leastTotal = total;
  }

  private static void collect() {
    HotSpotDiagnosticMXBean flags =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    // With other flags than an agent's own the collection would stop it for too long.
    if (flags.getVMOption("ExplicitGCInvokesConcurrent").getValue().equals("true")) {
      String least = flags.getVMOption("MinHeapFreeRatio").getValue();
      String most = flags.getVMOption("MaxHeapFreeRatio").getValue();
      flags.setVMOption("MinHeapFreeRatio", "0");
      flags.setVMOption("MaxHeapFreeRatio", "20");
      System.gc();
      flags.setVMOption("MaxHeapFreeRatio", most);
      flags.setVMOption("MinHeapFreeRatio", least);
    }
  }
}
