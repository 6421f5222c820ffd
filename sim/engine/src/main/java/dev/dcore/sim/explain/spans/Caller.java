package dev.dcore.sim.explain.spans;

import org.jspecify.annotations.Nullable;

/// Who starts a [Span].
///
/// @param context the span that the thread is working for, such as the request that it handles
/// @param line the user's own lines, innermost first, such as `Stock.java:41 < Shop.java:17`; null
///   if only libraries are on the stack
public record Caller(Lane lane, @Nullable Span context, @Nullable String line) {
  /// Returns a caller of which only the machine is known.
  public static Caller on(String machine) {
    return new Caller(Lane.of(machine), null, null);
  }

  public Caller within(@Nullable Span span) {
    return new Caller(lane, span, line);
  }
}
