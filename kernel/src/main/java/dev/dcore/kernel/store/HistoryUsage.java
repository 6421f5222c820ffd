package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.store.mvcc.JournalRetention;
import dev.dcore.kernel.persistence.state.StateView;

/// Describes the history (past versions of keys) that a replica of the key-value store currently
/// retains. `HistoryLimits` bounds that history.
///
/// @param horizon the oldest revision that can be read; a watch can start right after it
/// @param bytes the size of the history, measured in the same way as its limit
@Internal
public record HistoryUsage(long horizon, long bytes) {
  /// Measures the history of a replica's state.
  public static HistoryUsage of(StateView state) {
    return new HistoryUsage(state.horizon(JournalRetention.KEYS), state.historyBytes());
  }
}
