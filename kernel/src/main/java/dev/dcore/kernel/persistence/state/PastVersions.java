package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.persistence.state.OrderedView.Order;
import org.jspecify.annotations.Nullable;

/// Finds the version that a key had at a log position. History is kept in two places. The [Journal]
/// is an undo log for all keys under one prefix, and is used if it covers both the key and the
/// position. All other old versions are stored sorted by key, and are called *replaced versions*.
/// Versions are returned as encoded [StateRecord]s.
final class PastVersions {
  private final StateView view;
  private final OrderedView backend;
  private final JournalMeta journal;

  /// Creates a reader for the history of `view`.
  ///
  /// @param backend the storage from which the journal is read. It needs no flush first, because
  ///   journal records bypass the store's write buffer
  PastVersions(StateView view, OrderedView backend, JournalMeta journal) {
    this.view = view;
    this.backend = backend;
    this.journal = journal;
  }

  /// Returns the version that the key had at a position whose history is still retained.
  ///
  /// @param newest the key's current version, or null if it has none
  /// @return null if the key did not exist
  byte @Nullable [] at(byte[] key, byte @Nullable [] newest, long position) {
    if (newest != null && StateRecord.position(newest) <= position) {
      return newest;
    }
    if (journal.covers(key)) {
      byte[] found = fromJournal(key, newest, Math.max(position, journal.since()));
      if (position >= journal.since()
          || (found != null && StateRecord.position(found) <= position)) {
        return found;
      }
    }
    try (OrderedView.Cursor cursor = replacedVersions(key, position)) {
      byte[] found = cursor.next() ? cursor.value() : null;
      return found == null || StateRecord.version(found) == 0 ? null : found;
    }
  }

  /// Opens a cursor over the key's replaced versions up to a position, newest first.
  OrderedView.Cursor replacedVersions(byte[] key, long upTo) {
    return view.bytes()
        .cursor(
            StateKeys.version(StateKeys.HISTORY, key, upTo),
            StateKeys.versionsEnd(StateKeys.HISTORY, key),
            Order.ASCENDING);
  }

  /// Like [#at], but reads only the journal. It starts from a later version, and undoes one put at
  /// a time until it reaches the position.
  ///
  /// To keep this walk short, the journal indexes all deletions and some puts by key. The walk
  /// starts at the first indexed change after the position, or at `newest` if there is none.
  byte @Nullable [] fromJournal(byte[] key, byte @Nullable [] newest, long position) {
    if (newest != null && StateRecord.position(newest) <= position) {
      return newest;
    }
    byte[] version = newest;
    try (OrderedView.Cursor laterChanges =
        backend.cursor(
            StateKeys.version(StateKeys.JOURNAL_INDEX, key, Long.MAX_VALUE),
            StateKeys.version(StateKeys.JOURNAL_INDEX, key, position),
            Order.DESCENDING)) {
      if (laterChanges.next()) {
        version =
            versionBefore(
                key, StateKeys.positionOfVersion(laterChanges.key()), laterChanges.value()[0]);
      }
    }
    while (version != null && StateRecord.position(version) > position) {
      version = versionBefore(key, StateRecord.position(version), Journal.PUT);
    }
    return version;
  }

  /// Returns the position of the key's latest deletion up to `position`, or 0 if the journal has
  /// none.
  ///
  /// @param position a position at which the key did not exist
  long lastDeletion(byte[] key, long position) {
    try (OrderedView.Cursor earlierChanges =
        backend.cursor(
            StateKeys.version(StateKeys.JOURNAL_INDEX, key, position),
            StateKeys.versionsEnd(StateKeys.JOURNAL_INDEX, key),
            Order.ASCENDING)) {
      return earlierChanges.next() ? StateKeys.positionOfVersion(earlierChanges.key()) : 0;
    }
  }

  /// Returns the version that the change at this position replaced. Null means that the key did not
  /// exist, or was written without history.
  private byte @Nullable [] versionBefore(byte[] key, long position, byte kind) {
    byte[] record = backend.get(StateKeys.journal(position, kind, key));
    return record == null || record.length == 0 ? null : record;
  }
}
