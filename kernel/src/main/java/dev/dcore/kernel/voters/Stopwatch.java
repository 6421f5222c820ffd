package dev.dcore.kernel.voters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures whether subjects have been in some condition for a fixed time.
public final class Stopwatch<T> {
  private final long limitNanos;
  private final Map<T, Long> sinceNanos = new LinkedHashMap<>();

  public Stopwatch(long limitNanos) {
    this.limitNanos = limitNanos;
  }

  /// Records all subjects that are in the condition now.
  public void update(List<T> subjects, long nowNanos) {
    sinceNanos.keySet().retainAll(subjects);
    subjects.forEach(subject -> sinceNanos.putIfAbsent(subject, nowNanos));
  }

  public boolean hasElapsed(T subject, long nowNanos) {
    return nowNanos - sinceNanos.getOrDefault(subject, nowNanos) >= limitNanos;
  }
}
