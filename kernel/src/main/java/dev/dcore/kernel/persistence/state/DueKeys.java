package dev.dcore.kernel.persistence.state;

import java.util.ArrayList;
import java.util.List;

/// Finds the entries whose deadline has passed, in an index that is sorted by deadline. A
/// [StateStore] has two such indexes ([StateKeys]):
///
/// - In the index of expiring keys, the deadline is the expiry time.
/// - In the index of old versions, the deadline is the log position at which the version was
///   replaced.
///
/// This class caches a lower bound on the deadlines, so that it need not read the storage backend
/// when nothing is due.
final class DueKeys {
  private final byte kind;

  /// A lower bound on the deadlines of all entries.
  private long deadlineLowerBound = Long.MIN_VALUE;

  record Due(byte[] key, byte[] value) {}

  /// @param kind the first byte of the index's keys
  DueKeys(byte kind) {
    this.kind = kind;
  }

  /// Discards the cached bound, after the backend's content has been replaced.
  void reload() {
    deadlineLowerBound = Long.MIN_VALUE;
  }

  /// Must be called for each new entry, with its deadline.
  void added(long deadline) {
    deadlineLowerBound = Math.min(deadlineLowerBound, deadline);
  }

  /// Returns the entries with a deadline up to `upTo`, in order. The caller must remove them from
  /// the index.
  ///
  /// This method recomputes the cached bound from the backend, so it overlooks new entries that
  /// have not been written there yet. Report such entries to [#added] after this call, not before.
  ///
  /// @param max the maximum number of entries to return
  List<Due> due(OrderedView backend, long upTo, int max) {
    if (upTo < deadlineLowerBound) {
      return List.of();
    }
    List<Due> due = new ArrayList<>();
    // Start at the lower bound, so that a disk backend need not skip the tombstones of removed
    // entries.
    byte[] from =
        deadlineLowerBound < 0 ? new byte[] {kind} : StateKeys.from(kind, deadlineLowerBound);
    byte[] end = {(byte) (kind + 1)};
    deadlineLowerBound = Long.MAX_VALUE;
    try (OrderedView.Cursor cursor = backend.cursor(from, end, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        long deadline = StateKeys.positionOrTime(key);
        if (deadline > upTo || due.size() == max) {
          deadlineLowerBound = deadline;
          break;
        }
        due.add(new Due(key, cursor.value()));
      }
    }
    return due;
  }
}
