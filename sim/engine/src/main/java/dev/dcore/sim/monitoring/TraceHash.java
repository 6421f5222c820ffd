package dev.dcore.sim.monitoring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// A hash of all events of a simulated run, used to check that two runs are identical. It builds on
/// `String.hashCode`, whose value Java specifies, so it is the same in every JVM.
@Internal
public final class TraceHash implements TraceFields {
  private long hash;

  /// Adds a node's trace event to the hash.
  public void event(int process, long nowNanos, TraceEvent event) {
    hash = Mix.combine(hash, process ^ (nowNanos << 16));
    text(event.name());
    event.describe(this);
  }

  /// Adds an event of the simulated environment to the hash.
  public void fact(long value, long nowNanos) {
    hash = Mix.combine(hash, value ^ (nowNanos << 16));
  }

  @Override
  public TraceFields field(String key, long value) {
    hash = Mix.combine(hash, value);
    return this;
  }

  @Override
  public TraceFields field(String key, String value) {
    text(value);
    return this;
  }

  private void text(String text) {
    hash = Mix.combine(hash, text.hashCode());
  }

  /// Returns the hash as 16 hexadecimal digits.
  @Override
  public String toString() {
    return String.format("%016x", hash);
  }
}
