package dev.dcore.node.internal.base;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Holds each thread's W3C trace context, so that the thread's writes to the store are attached to
/// its caller's distributed trace.
public final class TraceContext {
  /// See the W3C recommendation "Trace Context", section 3.2. Version 00 allows no extra fields,
  /// version ff is invalid, and so is an ID of all zeros.
  private static final Pattern TRACEPARENT =
      Pattern.compile(
          "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})"
              + "-([0-9a-f]{2})(-.*)?");

  private static final ThreadLocal<@Nullable Parent> CALLER = new ThreadLocal<>();

  /// Whether any thread has entered a trace. Until then, writes skip the thread-local lookup, which
  /// would allocate a map for each new thread.
  private static volatile boolean everEntered;

  /// @param spanId the ID of the caller's span
  public record Parent(String traceId, String spanId, boolean sampled) {}

  private TraceContext() {}

  /// Sets this thread's trace context from a `traceparent` header, and returns that context. If the
  /// header is missing or invalid, nothing is set, and the result has empty IDs.
  public static Parent enter(@Nullable String traceparent) {
    Matcher parts = TRACEPARENT.matcher(traceparent == null ? "" : traceparent);
    if (!parts.matches()) {
      return new Parent("", "", false);
    }
    boolean sampled = (Integer.parseInt(parts.group(3), 16) & 1) != 0;
    Parent caller = new Parent(parts.group(1), parts.group(2), sampled);
    everEntered = true;
    CALLER.set(caller);
    return caller;
  }

  public static void leave() {
    CALLER.remove();
  }

  public static @Nullable Parent current() {
    return everEntered ? CALLER.get() : null;
  }
}
