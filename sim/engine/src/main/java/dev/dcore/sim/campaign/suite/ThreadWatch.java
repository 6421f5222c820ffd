package dev.dcore.sim.campaign.suite;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;

/// Notices whether a plain run may have used other threads than its own. The first seed then shows
/// whether it does, so a false alarm only costs that seed.
///
/// A thread that any test has started counts for as long as it lives, even if it is idle. It may
/// have been given work that is not yet due, or may not have woken up yet. The JDK's own threads
/// live as long as the JVM, so they count only if they have used the processor or have work.
final class ThreadWatch {
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final VirtualThreadSchedulerMXBean virtualThreads =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

  /// The threads of the build, of JUnit and of the simulator.
  private final Set<Long> ignored = new TreeSet<>();

  private final Map<Long, Long> processorNanos = new TreeMap<>();

  private long started;

  /// Whether other threads may have run, or got work, since the last call of either method.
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
    // Work that leaves a queue after this check shows in the processor times.
    boolean haveRun = haveSharedPoolsWork();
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
    return haveRun
        || unexplained > 0
        || !processorNanos.keySet().containsAll(before.keySet())
        || haveTestsLeftThreads();
  }

  private boolean haveSharedPoolsWork() {
    ForkJoinPool common = ForkJoinPool.commonPool();
    return !common.isQuiescent()
        || common.getDelayedTaskCount() > 0
        || virtualThreads.getQueuedVirtualThreadCount() > 0
        || virtualThreads.getMountedVirtualThreadCount() > 0;
  }

  /// A thread joins the group of its creator, whereas the JDK keeps its own in other groups.
  private boolean haveTestsLeftThreads() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    Thread[] alive = new Thread[threads.getThreadCount()];
    return Arrays.stream(alive, 0, group.enumerate(alive))
        .anyMatch(each -> processorNanos.containsKey(each.threadId()));
  }

  /// The JDK's shared pools work for any test, whoever has started their threads.
  private static boolean isForeign(@Nullable ThreadInfo thread, boolean ignoresNew) {
    return thread != null
        && (thread.getThreadName().startsWith("junit-")
            || (ignoresNew && !thread.getThreadName().startsWith("ForkJoinPool")));
  }
}
