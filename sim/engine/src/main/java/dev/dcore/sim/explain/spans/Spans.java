package dev.dcore.sim.explain.spans;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/// The [Span]s of one run. It keeps them only on request, as in the replay of a failure. Confined
/// to the thread of the simulation until the run has ended.
public final class Spans {
  /// About 100 MB. The oldest spans are dropped first.
  private static final int KEPT_MAX = 300_000;

  private final LongSupplier clock;
  private final Deque<Span> kept = new ArrayDeque<>();
  private boolean keeps;
  private long ticks;
  private int count;

  /// @param clock the virtual time, in nanoseconds
  public Spans(LongSupplier clock) {
    this.clock = clock;
  }

  /// Keeps all spans from now on.
  public void keep() {
    keeps = true;
  }

  boolean keeps() {
    return keeps;
  }

  /// Starts a span in its caller's lane.
  public Span start(Span.Kind kind, Caller caller, String text) {
    return start(kind, caller.lane(), caller, text);
  }

  Span start(Span.Kind kind, Lane lane, Caller caller, String text) {
    Span span = new Span(this, count++, kind, lane, caller, text);
    if (keeps && kept.add(span) && kept.size() > KEPT_MAX) {
      kept.remove();
    }
    return span;
  }

  /// Returns the kept spans, in the order of their starts.
  public List<Span> all() {
    return List.copyOf(kept);
  }

  /// Whether nothing has happened since this span ended.
  public boolean isLatest(Span span) {
    return span.end().order() == ticks - 1;
  }

  public long nowNanos() {
    return clock.getAsLong();
  }

  Span.Time tick() {
    return new Span.Time(ticks++, clock.getAsLong());
  }

  Span.Time end() {
    return new Span.Time(Long.MAX_VALUE, clock.getAsLong());
  }
}
