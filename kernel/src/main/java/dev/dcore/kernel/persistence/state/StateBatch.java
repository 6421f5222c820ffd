package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;

/// The changes of one log entry, which a [StateStore] applies atomically.
///
/// @param position the entry's position in the log, greater than that of the previous batch
/// @param nowNanos the entry's logical time. If it is earlier than the store's current time, the
///   store's time is used instead
/// @param horizon the oldest position that must stay readable. The store may discard versions that
///   were replaced at or before it. Pass `position` to retain no old versions
/// @param changes the changes, which are applied in order, so the last change to a key wins
@Api
public record StateBatch(long position, long nowNanos, long horizon, List<Change> changes) {
  public StateBatch {
    Invariant.check(position > 0, "position must be at least 1");
    Invariant.check(horizon >= 0 && horizon <= position, "horizon must be between 0 and position");
    changes = List.copyOf(changes);
  }

  /// Returns a batch that retains no replaced versions.
  public static StateBatch withoutHistory(long position, long nowNanos, List<Change> changes) {
    return new StateBatch(position, nowNanos, position, changes);
  }
}
