package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.state.JournalSummary.Mark;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Lets a read or a watch begin at an *expired* log position, one whose history has been discarded.
/// That is safe if the requested keys did not change in the discarded part of the history, which
/// this class tries to prove. When in doubt, it assumes that they changed.
///
/// The *horizon* is the oldest position that has not expired. A change at or before the horizon can
/// be found in one of two places:
///
/// - The [Journal], which is the history of the keys. It removes expired records lazily.
/// - The [JournalSummary], which summarizes the records that the journal has removed. It has a
///   [Mark] with the position of the last deletion of each key or key prefix.
///
/// The summary ignores the keys under one configured prefix. All other journaled keys are called
/// *visible*.
final class ExpiredChanges {
  /// Maximum number of journal records to examine before giving up on a proof. Reading this many
  /// takes a few milliseconds.
  private static final int RECORDS_MAX = 4_096;

  private final StateView view;
  private final OrderedView backend;
  private final SummaryMeta summary;
  private final long horizon;

  /// Creates a checker for one view of the store.
  ///
  /// @param backend the storage backend. The store need not flush its buffered writes first,
  ///   because journal records and marks are never buffered.
  ExpiredChanges(StateView view, OrderedView backend, SummaryMeta summary, long horizon) {
    this.view = view;
    this.backend = backend;
    this.summary = summary;
    this.horizon = horizon;
  }

  /// Returns true if it can prove that no visible key changed between `position` (exclusive) and
  /// the horizon (inclusive).
  boolean noneAfter(long position) {
    // No proof is possible if the summary starts after the position (`floor`), or if the journal
    // has already discarded a later change (`discarded`).
    if (position < summary.floor() || position < summary.discarded()) {
      return false;
    }
    // `latest` is an upper bound on the position of the last change to a visible key.
    if (position >= summary.latest()) {
      return true;
    }
    byte[] from = StateKeys.after(StateKeys.JOURNAL, position);
    byte[] to = StateKeys.after(StateKeys.JOURNAL, horizon);
    try (var records = backend.cursor(from, to, Order.ASCENDING)) {
      for (int seen = 0; records.next(); seen++) {
        if (seen == RECORDS_MAX || summary.covers(StateKeys.keyOfJournal(records.key()))) {
          return false;
        }
      }
    }
    return true;
  }

  /// Returns the changes that were made to the range at `position`. Returns null if the range may
  /// have changed again between that position and the horizon. Implements
  /// [StateView#lastExpiredChanges].
  ///
  /// @param puts whether to consider puts as well as deletions
  /// @param budget the work budget. It is called for each key and each deletion, and the search
  ///   gives up when it returns false.
  @Nullable List<Entry> lastAt(
      KeyRange range, long position, boolean puts, BooleanSupplier budget) {
    if (position <= summary.floor()) {
      return null;
    }
    Search search = new Search(position, budget);
    // If the range is a single key that has existed since the position, it cannot have been
    // deleted. Skip the marks then, because a mark for a whole prefix could give a false positive.
    boolean oneKey =
        Arrays.equals(range.to(), Arrays.copyOf(range.from(), range.from().length + 1));
    Entry singleEntry = oneKey ? view.get(range.from(), horizon) : null;
    if (singleEntry == null || singleEntry.createdPosition() > position) {
      search.readMarks(range);
      search.readIndex(range);
    }
    if (puts && search.proven) {
      view.walkAt(range, Order.ASCENDING, horizon, 0, search::mayContinue, search::onExistingKey);
    }
    return search.proven ? new ArrayList<>(search.changes.values()) : null;
  }

  /// Collects the changes made at one position. The proof fails if it finds a change at a later
  /// position.
  private final class Search {
    private final SortedMap<byte[], Entry> changes = new TreeMap<>(Arrays::compareUnsigned);
    private final long position;
    private final BooleanSupplier budget;
    private boolean proven = true;

    Search(long position, BooleanSupplier budget) {
      this.position = position;
      this.budget = budget;
    }

    boolean mayContinue() {
      proven = proven && budget.getAsBoolean();
      return proven;
    }

    /// Checks the summary's deletion marks that affect the range. A mark for a key prefix can sort
    /// before the range and still cover keys in it, so each prefix of the range's first key is
    /// looked up too.
    void readMarks(KeyRange range) {
      byte[] first = range.from();
      int longest = Math.min(first.length - 1, JournalSummary.KEY_BYTES_MAX);
      for (int length = 0; length <= longest; length++) {
        byte[] found = backend.get(StateKeys.deletion(Arrays.copyOf(first, length)));
        if (found != null && !Mark.decode(found).exact()) {
          onDeleted(first, Mark.decode(found));
        }
      }
      byte[] to = range.to();
      byte[] end = to == null ? new byte[] {StateKeys.DELETION + 1} : StateKeys.deletion(to);
      try (var marks = backend.cursor(StateKeys.deletion(first), end, Order.ASCENDING)) {
        while (marks.next() && mayContinue()) {
          onDeleted(Bytes.unprefixed(marks.key()), Mark.decode(marks.value()));
        }
      }
    }

    /// Checks the deletions up to the horizon that are still in the journal.
    void readIndex(KeyRange range) {
      byte[] from = StateKeys.versionsFrom(StateKeys.JOURNAL_INDEX, range.from());
      byte[] to = StateKeys.versionsTo(StateKeys.JOURNAL_INDEX, range.to());
      try (var index = backend.cursor(from, to, Order.ASCENDING)) {
        while (index.next() && mayContinue()) {
          long changed = StateKeys.positionOfVersion(index.key());
          if (changed <= horizon && index.value()[0] == Journal.DELETE) {
            onDeleted(StateKeys.keyOfVersion(index.key()), new Mark(changed, true));
          }
        }
      }
    }

    private void onDeleted(byte[] key, Mark mark) {
      if (mark.position() == position && mark.exact()) {
        changes.put(key, StateRecord.decode(key, StateRecord.tombstone(position)));
      } else if (mark.position() >= position) {
        proven = false;
      }
    }

    boolean onExistingKey(Entry metadata) {
      if (metadata.position() == position) {
        Entry entry =
            Invariant.present(
                view.get(metadata.key(), horizon), "a key that the scan returned is missing");
        changes.put(metadata.key(), entry);
      } else if (metadata.position() > position) {
        proven = false;
      }
      // Call `budget` only once per key. If the horizon is older than the view, `walkAt` has
      // already called it for this key.
      return horizon < view.position() ? proven : mayContinue();
    }
  }
}
