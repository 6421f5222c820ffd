package dev.dcore.io.internal.loop;

import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/// A tracer that counts the frames and streams that a node rejects, by reason, and forwards all
/// events to another tracer. Called on the event loop; any thread may read the counts.
final class Refused implements Tracer {
  /// Maximum number of distinct reasons to count. This bounds the map in case a hostile peer can
  /// vary the text of a reason.
  private static final int KINDS_MAX = 50;

  private static final String OTHER = "other reasons";
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private final Tracer next;
  private final ConcurrentNavigableMap<String, Long> counts = new ConcurrentSkipListMap<>();

  Refused(Tracer next) {
    this.next = next;
  }

  /// Frames and streams that were refused, by reason.
  SortedMap<String, Long> counts() {
    return Collections.unmodifiableSortedMap(counts);
  }

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    if (event instanceof RuntimeTrace.FrameDropped dropped) {
      String kind = kind(dropped.reason());
      boolean fits = counts.containsKey(kind) || counts.size() < KINDS_MAX;
      counts.merge(fits ? kind : OTHER, 1L, Long::sum);
    }
    next.trace(nowNanos, event);
  }

  /// Always requests detail-level events, even if the next tracer does not, because rejections are
  /// traced at that level.
  @Override
  public boolean wants(TraceEvent.Level level) {
    return level == TraceEvent.Level.DETAIL || next.wants(level);
  }

  /// Normalises a reason: masks its numbers, and drops the details after its colon.
  static String kind(String reason) {
    int colon = reason.indexOf(':');
    return NUMBER.matcher(colon < 0 ? reason : reason.substring(0, colon)).replaceAll("N");
  }
}
