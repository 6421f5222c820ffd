package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Measures the age of pending messages across the sender's restarts. It counts only the time for
/// which the sender runs, so a message never becomes a dead letter early.
final class OutboxClock {
  /// How often the time is saved while messages are pending. A restart loses at most this much.
  private static final long SAVE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Host host;
  private final OutboxKeys keys;
  private final BooleanSupplier hasPending;
  private final Timers<Boolean> timer;
  private boolean saveScheduled;

  /// This clock's time minus the host's.
  private long offsetNanos;

  OutboxClock(Host host, OutboxKeys keys, BooleanSupplier hasPending) {
    this.host = host;
    this.keys = keys;
    this.hasPending = hasPending;
    this.timer = host.timers(_ -> onSaveDue());
  }

  /// Continues from the saved time. Call this once the storage is open.
  void load() {
    offsetNanos = Math.max(1, keys.savedNanos()) - host.nowNanos();
  }

  /// Returns the time, which is positive.
  long nowNanos() {
    return host.nowNanos() + offsetNanos;
  }

  /// Returns the host's time from which the timeout of a loaded batch counts.
  long resume(StoredBatch messages) {
    // The batch may be newer than the saved time.
    offsetNanos = Math.max(offsetNanos, messages.sentNanos() - host.nowNanos());
    return messages.sentNanos() == 0 ? host.nowNanos() : messages.sentNanos() - offsetNanos;
  }

  /// Saves the time periodically, until no messages are pending.
  void keepSaving() {
    if (!saveScheduled) {
      saveScheduled = true;
      timer.set(true, SAVE_NANOS);
    }
  }

  private void onSaveDue() {
    saveScheduled = hasPending.getAsBoolean();
    if (saveScheduled) {
      keys.saveTime(nowNanos());
      timer.set(true, SAVE_NANOS);
    }
  }
}
