package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.time.Duration;

/// Determines when an append is acknowledged, and so how durable an acknowledged record is.
///
/// @param nanos the maximum interval between syncs for [Kind#EVERY]; 0 for other kinds
@Api
public record SyncPolicy(Kind kind, long nanos) {
  /// What an acknowledgement guarantees.
  public enum Kind {
    /// The record is synced to disk.
    EVERY_APPEND,
    /// The record is written to the operating system and will be synced soon.
    EVERY,
    /// The record is written to the operating system.
    OS
  }

  /// Acknowledges an append once it is synced, so a power loss never loses an acknowledged record.
  /// Concurrent appends share one sync.
  public static final SyncPolicy EVERY_APPEND = new SyncPolicy(Kind.EVERY_APPEND, 0);

  /// Acknowledges an append once it is written to the operating system, which decides when to sync
  /// it. A process crash loses nothing. A power loss loses whatever the system had not written
  /// back, which can be half a minute of records or more.
  public static final SyncPolicy OS = new SyncPolicy(Kind.OS, 0);

  public SyncPolicy {
    Invariant.check(
        kind == Kind.EVERY ? nanos > 0 : nanos == 0, "the time between syncs must be positive");
  }

  /// Returns a policy that acknowledges an append once it is written to the operating system, and
  /// syncs it within `interval`. A process crash loses nothing. A power loss can lose the records
  /// of the last interval and of the sync in flight.
  public static SyncPolicy every(Duration interval) {
    return new SyncPolicy(Kind.EVERY, interval.toNanos());
  }

  /// Returns whether an append is acknowledged only after a sync.
  public boolean acknowledgesSynced() {
    return kind == Kind.EVERY_APPEND;
  }
}
