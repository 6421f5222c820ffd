package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.state.ChangePage.Changed;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds the changes to a key range after a log position, and adds them to a [ChangePage].
///
/// The [Journal] records the changes to all keys under one prefix, in log order, so a search can
/// start right at the position. There is no such index for other keys, or for changes from before
/// the journal began. Those are found by scanning the range's current and replaced versions. Both
/// searches are bounded, and a page never silently omits a change.
final class PastChanges {
  /// Maximum number of keys and index entries to examine in the quick check that a range is
  /// unchanged. The check saves a watcher of an idle key from scanning the changes of all other
  /// keys.
  private static final int QUICK_CHECK_ENTRIES_MAX = 16;

  private final StateView view;
  private final OrderedView backend;
  private final JournalMeta journal;
  private final long after;
  private final PageBuilder page;
  private final boolean withPrevious;
  private long scansLeft;

  /// Prepares a search for the changes after the log position `after`.
  ///
  /// @param backend the storage from which the journal is read. It needs no flush first, because
  ///   journal records bypass the store's write buffer
  /// @param scanMax the maximum number of unindexed keys and versions to examine
  PastChanges(
      StateView view,
      OrderedView backend,
      JournalMeta journal,
      long after,
      PageBuilder page,
      boolean withPrevious,
      int scanMax) {
    this.view = view;
    this.backend = backend;
    this.journal = journal;
    this.after = after;
    this.page = page;
    this.withPrevious = withPrevious;
    this.scansLeft = scanMax;
  }

  /// Fills the page with the changes to the range.
  ///
  /// @param recordsMax a soft limit on the journal records to read. The changes of one log position
  ///   are never split across pages
  /// @return false if the scan limit is exceeded
  boolean find(KeyRange range, long recordsMax) {
    if (!journal.exists()) {
      return scan(range, view.position());
    }
    KeyRange journaledRange = KeyRange.ofPrefix(journal.prefix());
    KeyRange covered = intersect(range, journaledRange);
    byte[] end = journaledRange.to();
    // Scan for what the journal lacks: the keys below its prefix, the keys above it, and the
    // changes from before it began.
    if (!scan(intersect(range, new KeyRange(new byte[0], journaledRange.from())), view.position())
        || (end != null && !scan(intersect(range, new KeyRange(end, null)), view.position()))
        || !scan(covered, journal.since())) {
      return false;
    }
    long from = Math.max(after, journal.since());
    if (covered != null
        && !(view.position() - from > QUICK_CHECK_ENTRIES_MAX && isUnchanged(covered, from))) {
      readJournal(covered, from, recordsMax);
    }
    return true;
  }

  /// Returns the intersection of two ranges, or null if they do not overlap.
  private static @Nullable KeyRange intersect(KeyRange first, KeyRange second) {
    byte[] from =
        Arrays.compareUnsigned(first.from(), second.from()) > 0 ? first.from() : second.from();
    byte[] to = first.to();
    byte[] secondTo = second.to();
    if (to == null || (secondTo != null && Arrays.compareUnsigned(secondTo, to) < 0)) {
      to = secondTo;
    }
    return to != null && Arrays.compareUnsigned(from, to) >= 0 ? null : new KeyRange(from, to);
  }

  // --------------------------------------------------------------------------------------- journal

  /// Returns whether a bounded check proves that the range is unchanged after the position.
  private boolean isUnchanged(KeyRange range, long since) {
    int left = QUICK_CHECK_ENTRIES_MAX;
    byte[] from = StateKeys.current(range.from());
    try (var keys = backend.cursor(from, StateKeys.currentEnd(range.to()), Order.ASCENDING)) {
      while (keys.next()) {
        if (--left < 0 || StateRecord.position(keys.head(StateRecord.headBytes(0))) > since) {
          return false;
        }
      }
    }
    from = StateKeys.versionsFrom(StateKeys.JOURNAL_INDEX, range.from());
    byte[] to = StateKeys.versionsTo(StateKeys.JOURNAL_INDEX, range.to());
    try (var indexed = backend.cursor(from, to, Order.ASCENDING)) {
      while (indexed.next()) {
        if (--left < 0 || StateKeys.positionOfVersion(indexed.key()) > since) {
          return false;
        }
      }
    }
    return true;
  }

  private void readJournal(KeyRange range, long since, long recordsMax) {
    byte[] from = StateKeys.after(StateKeys.JOURNAL, since);
    byte[] to = StateKeys.after(StateKeys.JOURNAL, Long.MAX_VALUE);
    try (OrderedView.Cursor cursor = backend.cursor(from, to, Order.ASCENDING)) {
      long last = 0;
      for (long records = 0; cursor.next(); records++) {
        byte[] journalKey = cursor.key();
        long position = StateKeys.positionOrTime(journalKey);
        if (last != 0 && position != last && records >= recordsMax) {
          page.endBefore(position);
        }
        if (position > page.through()) {
          return;
        }
        last = position;
        byte[] key = StateKeys.keyOfJournal(journalKey);
        if (range.contains(key)) {
          byte[] previousRecord = withPrevious ? cursor.value() : new byte[0];
          Entry previous =
              previousRecord.length == 0 ? null : StateRecord.decode(key, previousRecord);
          page.add(
              new Changed(
                  entryWrittenAt(key, position, StateKeys.kindOfJournal(journalKey)), previous));
        }
      }
    }
  }

  private Entry entryWrittenAt(byte[] key, long position, byte kind) {
    return kind == Journal.DELETE
        ? StateRecord.decode(key, StateRecord.tombstone(position))
        : Invariant.present(view.get(key, position), "the version of a journaled put is missing");
  }

  // ------------------------------------------------------------------------------------------ scan

  /// Adds the changes up to position `upTo` without using the journal. It first scans the versions
  /// that were current at `upTo`. It then scans the replaced versions, which it finds through the
  /// *garbage index*, the list of old versions that await deletion ([StateKeys]).
  ///
  /// @return false if the scan limit is exceeded
  private boolean scan(@Nullable KeyRange range, long upTo) {
    if (range == null || after >= upTo) {
      return true;
    }
    OrderedView flushedBackend = view.bytes();
    view.walkRecords(range, Order.ASCENDING, upTo, Integer.MAX_VALUE, () -> true, this::addScanned);
    byte[] from = StateKeys.after(StateKeys.GARBAGE, after);
    byte[] to = StateKeys.after(StateKeys.GARBAGE, Long.MAX_VALUE);
    try (OrderedView.Cursor cursor = flushedBackend.cursor(from, to, Order.ASCENDING)) {
      while (scansLeft >= 0 && cursor.next()) {
        byte[] garbage = cursor.key();
        byte[] key = StateKeys.keyOfGarbage(garbage);
        if (isInPage(StateKeys.positionOfGarbage(garbage)) && range.contains(key)) {
          byte[] version = flushedBackend.get(StateKeys.historyOfGarbage(garbage));
          addScanned(key, Invariant.present(version, "the version of a garbage entry is missing"));
        } else {
          scansLeft--;
        }
      }
    }
    return scansLeft >= 0;
  }

  private boolean isInPage(long position) {
    return position > after && position <= page.through();
  }

  /// Adds a scanned version to the page if it was written at a position that the page covers.
  ///
  /// @return whether the scan is still within its limit
  private boolean addScanned(byte[] key, byte[] version) {
    long position = StateRecord.position(version);
    if (isInPage(position)) {
      Entry previous = withPrevious ? view.get(key, position - 1) : null;
      page.add(new Changed(StateRecord.decode(key, version), previous));
    }
    return --scansLeft >= 0;
  }
}
