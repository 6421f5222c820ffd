package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Iterates over a key range as it was at an earlier log position. A key may have been deleted
/// since then, so the iteration merges the current keys with the keys found in the history. An old
/// version is looked up only if the key has changed since that position.
final class PastRange {
  private final OrderedView backend;
  private final PastVersions versions;
  private final KeyRange range;
  private final Order order;
  private final long position;
  private final boolean onlyJournal;

  /// @param backend the storage, which must still contain all versions needed for this range and
  ///   position
  /// @param onlyJournal true if the [Journal] covers both the range and the position, so that no
  ///   other history needs to be read. The journal is a separate, longer history that the store
  ///   keeps for the keys under one prefix
  PastRange(
      OrderedView backend,
      PastVersions versions,
      KeyRange range,
      Order order,
      long position,
      boolean onlyJournal) {
    this.backend = backend;
    this.versions = versions;
    this.range = range;
    this.order = order;
    this.position = position;
    this.onlyJournal = onlyJournal;
  }

  /// Visits the keys that existed at the position, in order.
  ///
  /// @param headBytes how many leading bytes of each record the visitor needs
  /// @param budget a callback that limits the work, as in [StateView#walkAt]. It is called before a
  ///   key is examined, and the walk stops if it returns false
  /// @param visitor a callback that receives each key and its [StateRecord], and returns whether to
  ///   continue
  void walk(int headBytes, BooleanSupplier budget, BiPredicate<byte[], byte[]> visitor) {
    try (OrderedView.Cursor cursor =
        backend.cursor(StateKeys.current(range.from()), StateKeys.currentEnd(range.to()), order)) {
      byte[] current = next(cursor);
      byte[] nextJournalKey = firstKeyWithHistory(StateKeys.JOURNAL_INDEX, range);
      byte[] nextHistoryKey = onlyJournal ? null : firstKeyWithHistory(StateKeys.HISTORY, range);
      while (true) {
        byte[] key = firstInOrder(current, firstInOrder(nextJournalKey, nextHistoryKey));
        if (key == null) {
          return;
        }
        boolean exists = Arrays.equals(key, current);
        if ((exists || Arrays.equals(key, nextJournalKey)) && !budget.getAsBoolean()) {
          return;
        }
        byte[] pastRecord = versions.at(key, exists ? cursor.head(headBytes) : null, position);
        if (pastRecord != null && !visitor.test(key, pastRecord)) {
          return;
        }
        current = exists ? next(cursor) : current;
        nextJournalKey =
            Arrays.equals(key, nextJournalKey)
                ? firstKeyWithHistory(StateKeys.JOURNAL_INDEX, remainingRange(key))
                : nextJournalKey;
        nextHistoryKey =
            Arrays.equals(key, nextHistoryKey)
                ? firstKeyWithHistory(StateKeys.HISTORY, remainingRange(key))
                : nextHistoryKey;
      }
    }
  }

  private static byte @Nullable [] next(OrderedView.Cursor current) {
    return current.next() ? StateKeys.keyOfCurrent(current.key()) : null;
  }

  private KeyRange remainingRange(byte[] key) {
    return order == Order.ASCENDING ? range.after(key) : new KeyRange(range.from(), key);
  }

  /// Returns the first key in `keys` that has a history entry of the given kind (see [StateKeys]),
  /// or null if there is none.
  private byte @Nullable [] firstKeyWithHistory(byte kind, KeyRange keys) {
    byte[] from = StateKeys.versionsFrom(kind, keys.from());
    try (OrderedView.Cursor cursor =
        backend.cursor(from, StateKeys.versionsTo(kind, keys.to()), order)) {
      return cursor.next() ? StateKeys.keyOfVersion(cursor.key()) : null;
    }
  }

  private byte @Nullable [] firstInOrder(byte @Nullable [] left, byte @Nullable [] right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return (Arrays.compareUnsigned(left, right) <= 0) == (order == Order.ASCENDING) ? left : right;
  }
}
