package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;

/// Detects a simulated process that tries to force a garbage collection. Weak references are never
/// cleared during a run, so a loop that waits for one to clear would hang, or exhaust the heap that
/// all runs share.
public final class Collector {
  private static final String ADVICE =
      " to force a garbage collection, which cannot be simulated: release the resource explicitly";

  /// Maximum number of rapid `System.gc` calls. A bounded retry loop stays below this limit.
  private static final int REQUESTS_MAX = 1_000;

  /// `System.gc` calls further apart than this count as periodic housekeeping, and reset the count.
  private static final long REQUEST_GAP_NANOS = 250_000_000;

  /// Whether the process has called `System.gc`.
  private boolean gcRequested;

  private long lastRequestNanos;

  /// Whether a thread of the process has waited on a `ReferenceQueue`.
  boolean isAwaited;

  /// The limit on the real JVM's heap usage during the current long-running loop. Exceeding it
  /// fails the run.
  private long limitBytes = Long.MAX_VALUE;

  Collector() {}

  /// Handles a call of `System.gc`. Fails the run if the thread has created a weak or soft
  /// reference, and keeps making such calls.
  void onRequest(Carrier carrier) {
    long now = carrier.home().nanoTime();
    boolean isRepeated = gcRequested && now - lastRequestNanos <= REQUEST_GAP_NANOS;
    gcRequested = true;
    lastRequestNanos = now;
    SimThread thread = carrier.running();
    // The count is negative until the thread has created a weak or soft reference.
    if (thread != null && thread.collections >= 0) {
      thread.collections = isRepeated ? thread.collections + 1 : 1;
      if (thread.collections > REQUESTS_MAX) {
        throw carrier.refuse("keeps calling System.gc" + ADVICE);
      }
    }
  }

  /// Called repeatedly while a thread is in a long-running loop. Fails the run if the loop appears
  /// to fill the heap in order to force a collection. This requires all of the following:
  ///
  /// - The process has called `System.gc`.
  /// - The process has waited on a `ReferenceQueue`.
  /// - The loop has retained more memory than a simulated process's whole heap.
  ///
  /// @param first whether this is the first call for that loop
  public static void onLongLoop(Carrier carrier, boolean first) {
    Jvm jvm = JvmHome.of(carrier.home()).jvm();
    if (jvm != null
        && jvm.collector.gcRequested
        && jvm.collector.isAwaited
        && carrier.really(() -> jvm.collector.isHeapFilled(first))) {
      throw carrier.refuse("fills the heap" + ADVICE);
    }
  }

  private boolean isHeapFilled(boolean first) {
    if (first) {
      long ceilingBytes = Runtime.getRuntime().maxMemory() / 4 * 3;
      limitBytes = Math.min(liveBytes() + HostHooks.HEAP_BYTES, ceilingBytes);
    }
    // Check `usedBytes` first, because `liveBytes` forces a real collection. The 25% margin avoids
    // constant collections when usage is near the limit.
    return usedBytes() > limitBytes + limitBytes / 4 && liveBytes() > limitBytes;
  }

  private static long liveBytes() {
    System.gc();
    return usedBytes();
  }

  private static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
