package dev.dcore.cli.cluster;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;

/// Returns heap memory to the operating system after a burst of load, once the agent has been quiet
/// for a minute.
///
/// Keeping the heap small at all times would cost a tenth of the write throughput. So this class
/// lowers the JVM's free-heap ratios, triggers one concurrent collection, and restores the ratios.
///
/// The shrunken heap keeps enough free space (headroom) for one minute of allocation at the current
/// rate. Without headroom, every other collection would mark all objects, which delays requests by
/// about 30 ms.
final class HeapReturn {
  private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(20);

  /// An agent is quiet if it allocates less than this between two samples.
  private static final long QUIET_BYTES = 32L << 20;

  /// The number of consecutive quiet samples after which the heap may shrink. We wait this long
  /// because growing the heap again slows writes down for several seconds.
  private static final int QUIET_SAMPLES = 3;

  /// Minimum heap growth that justifies a collection to shrink the heap.
  private static final long GROWTH_BYTES = 16L << 20;

  private static final String MIN_FREE_RATIO = "MinHeapFreeRatio";
  private static final String MAX_FREE_RATIO = "MaxHeapFreeRatio";

  /// The minimum percentage of the heap that stays free after shrinking.
  private static final int FREE_PERCENT_MIN = 20;

  private long previousTotalAllocated;
  private long previousSampleBytes;
  private long headroomBytes;
  private int quietSamples;
  private long baselineHeapBytes;

  /// Starts a daemon thread that monitors the heap until the process ends.
  static void start() {
    Thread.ofPlatform().daemon().name("dcore-heap").start(new HeapReturn()::run);
  }

  private void run() {
    try {
      Thread.sleep(SAMPLE_PERIOD);
      HotSpotDiagnosticMXBean flags =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      // Shrink only if `System.gc()` is concurrent, as with the launcher's flags. A full collection
      // would pause the agent for too long.
      if (flags.getVMOption("ExplicitGCInvokesConcurrent").getValue().equals("true")) {
        watch(flags);
      }
    } catch (InterruptedException _) {
      // The process is exiting.
    }
  }

  private void watch(HotSpotDiagnosticMXBean flags) throws InterruptedException {
    Runtime jvm = Runtime.getRuntime();
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long originalMinFree = Long.parseLong(flags.getVMOption(MIN_FREE_RATIO).getValue());
    long originalMaxFree = Long.parseLong(flags.getVMOption(MAX_FREE_RATIO).getValue());
    while (true) {
      if (isDue(threads.getTotalThreadAllocatedBytes(), jvm.totalMemory())) {
        set(flags, MIN_FREE_RATIO, 0);
        set(flags, MAX_FREE_RATIO, Math.max(FREE_PERCENT_MIN, headroomPercent(liveBytes())));
        System.gc();
        set(flags, MAX_FREE_RATIO, originalMaxFree);
        onCollected(jvm.totalMemory());
      }
      // Ask the collector to keep the headroom free. This takes effect after its next marking
      // cycle.
      set(
          flags,
          MIN_FREE_RATIO,
          Math.clamp(headroomPercent(liveBytes()), originalMinFree, originalMaxFree));
      Thread.sleep(SAMPLE_PERIOD);
    }
  }

  /// Records a sample, and returns whether to shrink the heap now.
  ///
  /// @param allocated the bytes allocated since the JVM started
  boolean isDue(long allocated, long heapBytes) {
    long sampleBytes = allocated - previousTotalAllocated;
    quietSamples = sampleBytes < QUIET_BYTES ? quietSamples + 1 : 0;
    // Estimate the allocation rate from the smaller of the last two samples, so that the start or
    // the end of a burst does not inflate the headroom.
    headroomBytes =
        QUIET_SAMPLES * Math.min(Math.min(sampleBytes, previousSampleBytes), QUIET_BYTES);
    previousSampleBytes = sampleBytes;
    previousTotalAllocated = allocated;
    baselineHeapBytes = Math.min(baselineHeapBytes, heapBytes);
    return quietSamples >= QUIET_SAMPLES
        && heapBytes - baselineHeapBytes > GROWTH_BYTES + headroomBytes;
  }

  /// Returns the allocation headroom as a percentage of the heap.
  ///
  /// @param live the bytes of live objects
  long headroomPercent(long live) {
    return 100 * headroomBytes / (headroomBytes + Math.max(live, GROWTH_BYTES));
  }

  /// Records the baseline after shrinking: the heap size without its headroom. The heap is shrunk
  /// again only if it grows, or if the load drops so that less headroom is needed.
  void onCollected(long heapBytes) {
    baselineHeapBytes = heapBytes - headroomBytes;
  }

  /// Returns the bytes that have survived a collection.
  private static long liveBytes() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
        .mapToLong(pool -> pool.getUsage().getUsed())
        .sum();
  }

  private static void set(HotSpotDiagnosticMXBean flags, String flag, long percent) {
    flags.setVMOption(flag, String.valueOf(percent));
  }
}
