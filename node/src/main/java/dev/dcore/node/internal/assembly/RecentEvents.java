package dev.dcore.node.internal.assembly;

import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Keeps the most recent trace events of level `NOTABLE` or higher for several nodes in this JVM,
/// so that a failed test can report them. Thread-safe.
final class RecentEvents {
  /// Maximum number of events kept per node. A change of leader produces about ten.
  private static final int NODE_EVENTS_MAX = 40;

  private record Event(LocalTime at, String text) {}

  private final SortedMap<String, Deque<Event>> events = new TreeMap<>();

  /// Returns a tracer that records the named node's notable events, and forwards all to `next`.
  Tracer of(String node, Tracer next) {
    return new Tracer() {
      @Override
      public void trace(long nowNanos, TraceEvent event) {
        if (isNotable(event.level())) {
          add(node, TraceText.of(event));
        }
        next.trace(nowNanos, event);
      }

      @Override
      public boolean wants(TraceEvent.Level level) {
        return isNotable(level) || next.wants(level);
      }
    };
  }

  private static boolean isNotable(TraceEvent.Level level) {
    return level.compareTo(TraceEvent.Level.NOTABLE) >= 0;
  }

  synchronized void add(String node, String text) {
    Deque<Event> nodeEvents = events.computeIfAbsent(node, _ -> new ArrayDeque<>());
    if (nodeEvents.size() == NODE_EVENTS_MAX) {
      nodeEvents.removeFirst();
    }
    nodeEvents.addLast(
        new Event(
            LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS),
            node + " " + text));
  }

  /// Returns one line per event, in chronological order.
  synchronized List<String> lines() {
    List<Event> all = new ArrayList<>();
    events.values().forEach(all::addAll);
    all.sort(Comparator.comparing(Event::at));
    return all.stream().map(event -> event.at() + " " + event.text()).toList();
  }
}
