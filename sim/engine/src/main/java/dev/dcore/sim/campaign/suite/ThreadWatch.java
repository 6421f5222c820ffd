package dev.dcore.sim.campaign.suite;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/// Notices whether a plain run has used other threads than its own: it has started one, or one has
/// used the processor. Virtual threads show through their carriers. A false alarm only costs one
/// seed.
final class ThreadWatch {
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /// The threads of the build, of JUnit and of the simulator.
  private final Set<Long> ignored = new TreeSet<>();

  private final Map<Long, Long> processorNanos = new TreeMap<>();

  private long started;

  /// Whether other threads have run since the last call of either method.
  boolean haveOthersRun() {
    return look(false);
  }

  /// Ignores from now on the threads that have started since the last call of either method.
  void ignoreNewThreads() {
    boolean _ = look(true);
  }

  private boolean look(boolean ignoresNew) {
    long unexplained = threads.getTotalStartedThreadCount() - started;
    started += unexplained;
    // A worker that has been woken may not have run yet, if the caller was faster at the tasks.
    boolean haveRun = ForkJoinPool.commonPool().getActiveThreadCount() > 0;
    Map<Long, Long> before = new TreeMap<>(processorNanos);
    processorNanos.clear();
    for (long id : threads.getAllThreadIds()) {
      if (id == Thread.currentThread().threadId() || ignored.contains(id)) {
        continue;
      } else if (!before.containsKey(id) && isForeign(threads.getThreadInfo(id), ignoresNew)) {
        ignored.add(id);
        unexplained--;
        continue;
      }
      long nanos = threads.getThreadCpuTime(id);
      processorNanos.put(id, nanos);
      haveRun |= nanos < 0 || nanos != before.getOrDefault(id, -1L);
    }
    // A thread that has ended may have worked first.
    return haveRun || unexplained > 0 || !processorNanos.keySet().containsAll(before.keySet());
  }

  /// The JDK's shared pools work for any test, whoever has started their threads.
  private static boolean isForeign(@Nullable ThreadInfo thread, boolean ignoresNew) {
    return thread != null
        && (thread.getThreadName().startsWith("junit-")
            || (ignoresNew && !thread.getThreadName().startsWith("ForkJoinPool")));
  }
}
