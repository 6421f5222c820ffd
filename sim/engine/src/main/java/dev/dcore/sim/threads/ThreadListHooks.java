package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Patch;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hooks that let a simulated process see only its own [PlatformThreads], whether it looks at
/// thread groups, `getAllStackTraces` or the `ThreadMXBean`. A hook that returns null lets the
/// JDK's original code run; see [Patch].
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
final class ThreadListHooks {
  private static final String THREAD = "java/lang/Thread";
  private static final String BEAN = "sun/management/ThreadImpl";

  private ThreadListHooks() {}

  @Patch(
      value = {THREAD + ".getThreads()", BEAN + ".getThreads()"},
      callsIn = {THREAD, BEAN})
  static Thread @Nullable [] allThreads(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? visibleThreads(carrier).toArray(Thread[]::new) : null;
  }

  @Patch(value = THREAD + ".dumpThreads([Ljava/lang/Thread;)", callsIn = THREAD)
  static @Nullable Object allStacks(Carrier carrier, Thread[] threads) {
    return SharedState.isSimulated(carrier)
        ? Stream.of(threads).map(Thread::getStackTrace).toArray(StackTraceElement[][]::new)
        : null;
  }

  private static List<SimThread> live(Carrier carrier) {
    return PlatformThreads.of(carrier).live;
  }

  /// Returns the `Thread` objects that the program sees for its live threads.
  private static Stream<Thread> visibleThreads(Carrier carrier) {
    return live(carrier).stream().map(each -> each.known);
  }

  // ---------------------------------------------------------------------------------------- counts

  @Patch(BEAN + ".getThreadCount()")
  static @Nullable Integer threadCount(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? live(carrier).size() : null;
  }

  @Patch(BEAN + ".getDaemonThreadCount()")
  static @Nullable Integer daemonCount(Carrier carrier) {
    return SharedState.isSimulated(carrier)
        ? (int) visibleThreads(carrier).filter(Thread::isDaemon).count()
        : null;
  }

  @Patch(BEAN + ".getTotalStartedThreadCount()")
  static @Nullable Long startedThreadCount(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? PlatformThreads.of(carrier).started : null;
  }

  @Patch(BEAN + ".getPeakThreadCount()")
  static @Nullable Integer peakThreadCount(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? PlatformThreads.of(carrier).peak : null;
  }

  @Patch(BEAN + ".resetPeakThreadCount()")
  static @Nullable Object resetPeakThreadCount(Carrier carrier) {
    Integer count = threadCount(carrier);
    if (count != null) {
      PlatformThreads.of(carrier).peak = count;
    }
    return count;
  }

  /// Reports zero: computation takes no virtual time, and real allocation counts are
  /// nondeterministic.
  @Patch({
    BEAN + ".getCurrentThreadCpuTime()",
    BEAN + ".getCurrentThreadUserTime()",
    BEAN + ".getCurrentThreadAllocatedBytes()",
    BEAN + ".getTotalThreadAllocatedBytes()"
  })
  static @Nullable Long usageOfCaller(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? 0L : null;
  }

  @Patch(BEAN + ".getThreadAllocatedBytes(J)")
  static @Nullable Long usageOfThread(Carrier carrier, Object bean, long id) {
    return SharedState.isSimulated(carrier) ? usage(carrier, id) : null;
  }

  @Patch({
    BEAN + ".getThreadCpuTime([J)",
    BEAN + ".getThreadUserTime([J)",
    BEAN + ".getThreadAllocatedBytes([J)"
  })
  static long @Nullable [] usageOfThreads(Carrier carrier, Object bean, long[] ids) {
    return SharedState.isSimulated(carrier)
        ? LongStream.of(ids).map(id -> usage(carrier, id)).toArray()
        : null;
  }

  /// Returns 0 for a live thread of this process. Otherwise returns -1, as `ThreadMXBean` does for
  /// an unknown thread.
  private static long usage(Carrier carrier, long id) {
    return visibleThreads(carrier).anyMatch(each -> each.threadId() == id) ? 0 : -1;
  }

  // ----------------------------------------------------------------------------------------- dumps

  @Patch(value = BEAN + ".getThreadInfo1([JI[Ljava/lang/management/ThreadInfo;)", callsIn = BEAN)
  static @Nullable Object describeThreads(Carrier carrier, long[] ids, int depth, Object[] result) {
    Object[] infos = dumpThreads(carrier, ids, false, false, depth < 0 ? Integer.MAX_VALUE : depth);
    if (infos != null) {
      System.arraycopy(infos, 0, result, 0, infos.length);
    }
    return infos;
  }

  /// Describes the threads with these IDs, or all threads of the process if `ids` is null.
  @Patch(value = BEAN + ".dumpThreads0([JZZI)", callsIn = BEAN)
  static Object @Nullable [] dumpThreads(
      Carrier carrier, long @Nullable [] ids, boolean monitors, boolean locks, int depth) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    long[] wanted =
        ids != null ? ids : visibleThreads(carrier).mapToLong(Thread::threadId).toArray();
    return new ThreadDump(live(carrier)).describe(wanted, monitors, locks, depth);
  }

  @Patch(value = BEAN + ".findDeadlockedThreads0()", callsIn = BEAN)
  static Thread @Nullable [] deadlockedThreads(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? new ThreadDump(live(carrier)).deadlocked() : null;
  }

  /// Reports no deadlock, because a cycle of monitors would already have failed the run.
  @Patch(value = BEAN + ".findMonitorDeadlockedThreads0()", callsIn = BEAN)
  static @Nullable Object deadlockedAtMonitors(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? Patch.DONE : null;
  }
}
