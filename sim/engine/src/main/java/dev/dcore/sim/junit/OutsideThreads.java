package dev.dcore.sim.junit;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a library's real thread that has worked during a test. A run fails by itself if it unparks
/// a real thread, but it cannot see one being woken through a selector, native code or a monitor.
final class OutsideThreads {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /// The classes in which an event loop, or a thread that uses a monitor, waits for work.
  private static final Pattern WAITS =
      Pattern.compile(
          "sun\\.nio\\.ch\\.SelectorImpl|io\\.netty\\.channel\\..*|java\\.lang\\.Object");

  /// The classes of the JVM's and the build's own threads, which are active during any test.
  private static final Pattern HOUSEKEEPING =
      Pattern.compile(
          "(java\\.lang\\.ref|org\\.(junit|gradle|apache\\.maven|eclipse\\.jdt)|com\\.intellij|dev\\.dcore\\.sim\\.threads)\\..*");

  private final Map<Long, Long> processorNanosAtStart = new TreeMap<>();

  OutsideThreads() {
    for (long id : THREADS.getAllThreadIds()) {
      processorNanosAtStart.put(id, THREADS.getThreadCpuTime(id));
    }
  }

  /// Returns the name of such a thread that has used the processor since this object was created.
  Optional<String> firstActive() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(each -> has(each.getValue(), WAITS) && !has(each.getValue(), HOUSEKEEPING))
        .map(Map.Entry::getKey)
        .filter(
            thread ->
                THREADS.getThreadCpuTime(thread.threadId())
                    > processorNanosAtStart.getOrDefault(thread.threadId(), 0L))
        .map(Thread::getName)
        .min(Comparator.naturalOrder());
  }

  private static boolean has(StackTraceElement[] stack, Pattern types) {
    return Stream.of(stack).map(StackTraceElement::getClassName).anyMatch(types.asMatchPredicate());
  }
}
