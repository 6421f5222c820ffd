package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A read-only view of a [StateStore] at one log position.
///
/// The view can also read the state as of earlier positions. The oldest position that is retained
/// is its [#horizon()]. A read before the horizon throws [Forgotten] instead of returning partial
/// history. Keys that have the prefix of a `JournalRule` are called *journaled*. They have a longer
/// history, and so a horizon of their own.
///
/// A view from [StateStore#latest] is valid until the store applies its next batch of writes. A
/// view from [StateStore#snapshot] is immutable, and must be closed.
@Api
public final class StateView implements AutoCloseable {
  /// The maximum number of keys and versions that are scanned for one page of changes if the
  /// history has no index. Scanning this many takes tens of milliseconds.
  private static final int UNINDEXED_SCAN_MAX = 1 << 18;

  /// Limits the work for a page of changes. For each change that the page may return, the scan may
  /// skip this many changes to keys outside the range. Skipping this many costs about as much as
  /// reading one.
  private static final int SKIPS_PER_CHANGE = 16;

  private final OrderedView backend;
  private final StateMeta meta;
  private final JournalMeta journal;
  private final SummaryMeta summary;
  private final Predicate<byte[]> needsFlush;
  private final Runnable flushDeferredWrites;

  /// Creates a view. The store may buffer some writes, which the view flushes before a read that
  /// needs them.
  ///
  /// @param needsFlush tests whether a read up to a given backend key needs a flush; see
  ///   [ShortLivedKeys#mayCover]
  /// @param flushDeferredWrites applies the store's buffered writes to the backend
  StateView(
      OrderedView backend,
      StateMeta meta,
      JournalMeta journal,
      SummaryMeta summary,
      Predicate<byte[]> needsFlush,
      Runnable flushDeferredWrites) {
    this.journal = journal;
    this.summary = summary;
    this.needsFlush = needsFlush;
    this.backend = backend;
    this.meta = meta;
    this.flushDeferredWrites = flushDeferredWrites;
  }

  /// Returns the position of the last batch that the view includes.
  public long position() {
    return meta.position();
  }

  /// Returns the logical time.
  public long nowNanos() {
    return meta.nowNanos();
  }

  /// Returns the oldest position at which all keys can be read.
  public long horizon() {
    return Math.max(meta.horizon(), journal.horizon());
  }

  /// The oldest position at which these keys can be read. Journaled keys have a longer history than
  /// others.
  public long horizon(KeyRange range) {
    if (journal.covers(range)) {
      return journalHorizon();
    }
    boolean outsideJournal = !journal.covers(range.from()) && !range.contains(journal.prefix());
    return outsideJournal ? meta.horizon() : horizon();
  }

  /// Returns the oldest position at which journaled keys can be read. The journal does not cover
  /// the positions before it began, so the store's ordinary horizon applies to those.
  private long journalHorizon() {
    return Math.max(Math.min(meta.horizon(), journal.since()), journal.horizon());
  }

  /// Estimates how much memory the history would take in an in-memory backend. The estimate covers
  /// the journal and all other versions that were replaced since the journal began. It is 0 if
  /// there is no journal.
  ///
  /// @hidden
  @Internal
  public long historyBytes() {
    return journal.bytes();
  }

  /// Returns the number of keys.
  public long keys() {
    return meta.keys();
  }

  /// Returns the total size of all keys and their current values.
  public long keyAndValueBytes() {
    return meta.bytes();
  }

  /// The time at which the next key expires, or [StateStore#NEVER].
  ///
  /// @hidden
  @Internal
  public long nextExpiryNanos() {
    try (OrderedView.Cursor cursor =
        backend.cursor(
            new byte[] {StateKeys.EXPIRY},
            StateKeys.after(StateKeys.EXPIRY, Long.MAX_VALUE),
            OrderedView.Order.ASCENDING)) {
      return cursor.next() ? StateKeys.positionOrTime(cursor.key()) : StateStore.NEVER;
    }
  }

  /// Returns whether the key exists.
  public boolean has(byte[] key) {
    return record(key, 0) != null;
  }

  /// Returns a key's entry.
  ///
  /// @return null when there is no such key
  public @Nullable Entry get(byte[] key) {
    return head(key, Integer.MAX_VALUE);
  }

  /// Like [#get(byte\[\])], but truncates the value to `valueBytesMax` bytes.
  public @Nullable Entry head(byte[] key, int valueBytesMax) {
    byte[] found = record(key, valueBytesMax);
    return found == null ? null : StateRecord.decode(key, found, valueBytesMax);
  }

  private byte @Nullable [] record(byte[] key) {
    return record(key, Integer.MAX_VALUE);
  }

  private byte @Nullable [] record(byte[] key, int valueBytesMin) {
    byte[] at = StateKeys.current(key);
    return flushedUpTo(at).head(at, StateRecord.headBytes(valueBytesMin));
  }

  /// Opens a cursor over the current versions of a range.
  private OrderedView.Cursor current(KeyRange range, OrderedView.Order order) {
    byte[] end = StateKeys.currentEnd(range.to());
    return flushedUpTo(end).cursor(StateKeys.current(range.from()), end, order);
  }

  /// Returns the backend, after applying any deferred writes to keys up to this one.
  private OrderedView flushedUpTo(byte[] key) {
    return needsFlush.test(key) ? bytes() : backend;
  }

  /// Returns a key's entry as of an earlier position.
  ///
  /// @return null if the key did not exist then
  /// @throws Forgotten if the position is before the horizon
  public @Nullable Entry get(byte[] key, long at) {
    requireRetained(at, journal.covers(key) ? journalHorizon() : meta.horizon());
    byte[] found = past().at(key, record(key), at);
    return found == null ? null : StateRecord.decode(key, found);
  }

  private PastVersions past() {
    return new PastVersions(this, backend, journal);
  }

  /// Returns the retained versions of a key, newest first, including tombstones.
  ///
  /// @param limit the maximum number of versions
  public List<Entry> versions(byte[] key, int limit) {
    List<Entry> versions = new ArrayList<>();
    byte[] newest = record(key);
    if (newest != null) {
      versions.add(StateRecord.decode(key, newest));
    }
    long at = newest == null ? position() : StateRecord.position(newest) - 1;
    long oldest = journal.covers(key) ? Math.max(journal.since(), journal.horizon()) : at + 1;
    while (versions.size() < limit && at >= oldest) {
      byte[] found = past().fromJournal(key, newest, at);
      long position = found == null ? past().lastDeletion(key, at) : StateRecord.position(found);
      if (position == 0) {
        break;
      }
      versions.add(
          StateRecord.decode(key, found == null ? StateRecord.tombstone(position) : found));
      at = position - 1;
    }
    if (versions.size() >= limit || (journal.covers(key) && horizon() > journal.since())) {
      return versions;
    }
    try (OrderedView.Cursor cursor = past().replacedVersions(key, Long.MAX_VALUE)) {
      while (versions.size() < limit && cursor.next()) {
        versions.add(StateRecord.decode(key, cursor.value()));
      }
    }
    return versions;
  }

  /// Returns the entries of a range in key order. For the next page, call [KeyRange#after] with the
  /// last key.
  ///
  /// @param limit the maximum number of entries
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order) {
    List<Entry> entries = new ArrayList<>();
    if (limit > 0) {
      walk(range, order, Integer.MAX_VALUE, entry -> entries.add(entry) && entries.size() < limit);
    }
    return entries;
  }

  /// Visits the entries of a range in key order. Unlike a list, it holds only one value in memory
  /// at a time.
  ///
  /// @param valueBytesMax each value is truncated to this length
  /// @param visitor returns whether to continue
  public void walk(
      KeyRange range, OrderedView.Order order, int valueBytesMax, Predicate<Entry> visitor) {
    walkAt(range, order, meta.position(), valueBytesMax, () -> true, visitor);
  }

  /// Counts the keys of a range by scanning it.
  public long count(KeyRange range) {
    long count = 0;
    try (OrderedView.Cursor cursor = current(range, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /// Returns the entries of a range as of an earlier position.
  ///
  /// @param limit the maximum number of entries
  /// @throws Forgotten if the position is before the horizon
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order, long at) {
    List<Entry> entries = new ArrayList<>();
    requireRetained(at, horizon(range));
    if (limit > 0) {
      walkAt(range, order, at, entry -> entries.add(entry) && entries.size() < limit);
    }
    return entries;
  }

  /// Visits the entries of a range as of an earlier position.
  ///
  /// @param visitor returns whether to continue
  /// @throws Forgotten if the position is before the horizon
  /// @hidden
  @Internal
  public void walkAt(KeyRange range, OrderedView.Order order, long at, Predicate<Entry> visitor) {
    walkAt(range, order, at, Integer.MAX_VALUE, () -> true, visitor);
  }

  /// Visits the entries of a range as of an earlier position, with truncated values.
  ///
  /// @param budget a callback that limits the work of reading an earlier position, by returning
  ///   false to stop. It is called before each key that exists now or has a journaled change, even
  ///   if the key did not exist at position `at`
  /// @hidden
  @Internal
  public void walkAt(
      KeyRange range,
      OrderedView.Order order,
      long at,
      int valueBytesMax,
      BooleanSupplier budget,
      Predicate<Entry> visitor) {
    requireRetained(at, horizon(range));
    walkRecords(
        range,
        order,
        at,
        valueBytesMax,
        budget,
        (key, record) -> visitor.test(StateRecord.decode(key, record, valueBytesMax)));
  }

  /// Like [#walkAt], but passes each key and its raw [StateRecord], which may be truncated.
  void walkRecords(
      KeyRange range,
      OrderedView.Order order,
      long at,
      int valueBytesMin,
      BooleanSupplier budget,
      BiPredicate<byte[], byte[]> visitor) {
    int headBytes = StateRecord.headBytes(valueBytesMin);
    if (at < meta.position()) {
      boolean onlyJournal = journal.covers(range) && at >= journal.since();
      new PastRange(onlyJournal ? backend : bytes(), past(), range, order, at, onlyJournal)
          .walk(headBytes, budget, visitor);
      return;
    }
    try (OrderedView.Cursor cursor = current(range, order)) {
      boolean more = true;
      while (more && cursor.next()) {
        more = visitor.test(StateKeys.keyOfCurrent(cursor.key()), cursor.head(headBytes));
      }
    }
  }

  /// Returns the changes to a range after a position, including tombstones, ordered by position and
  /// then by key. Of several writes to a key in one batch, only the last is returned.
  ///
  /// @param scanMax the maximum number of keys and versions to examine
  /// @return null if that limit is exceeded
  /// @throws Forgotten if the position is before the horizon
  public @Nullable List<Entry> changes(KeyRange range, long after, int scanMax) {
    return changes(range, after, scanMax, Long.MAX_VALUE);
  }

  /// Like [#changes(KeyRange, long, int)], with a size limit.
  ///
  /// @param bytesMax the maximum total size of the returned keys and values
  /// @return null if either limit is exceeded
  public @Nullable List<Entry> changes(KeyRange range, long after, int scanMax, long bytesMax) {
    requireRetained(after, horizon(range));
    PageBuilder page = new PageBuilder(position(), scanMax, bytesMax);
    boolean scanned =
        new PastChanges(this, backend, journal, after, page, false, scanMax).find(range, scanMax);
    return scanned && page.through() == position() && !page.overflows()
        ? page.build().changes().stream().map(ChangePage.Changed::entry).toList()
        : null;
  }

  /// Returns one page of the changes to a range after a position. Each change comes with the
  /// version that it replaced.
  ///
  /// A page never splits the changes of one position. It advances by at least one position, unless
  /// `after` is already the newest. It may still be empty, because the scan also stops after
  /// skipping too many changes to other keys.
  ///
  /// For journaled keys, the cost depends only on the limits.
  ///
  /// @param changesMax the maximum number of changes, unless the first position alone has more
  /// @param bytesMax the maximum total size of the keys and their old and new values, unless the
  ///   first position alone has more
  /// @throws Forgotten if the position is before the horizon, or if the changes are not journaled
  ///   and the range has more than 262,144 keys and versions
  /// @hidden
  @Internal
  public ChangePage changesAfter(KeyRange range, long after, int changesMax, long bytesMax) {
    requireRetained(after, horizon(range));
    PageBuilder page = new PageBuilder(position(), changesMax, bytesMax);
    if (!new PastChanges(this, backend, journal, after, page, true, UNINDEXED_SCAN_MAX)
        .find(range, (long) SKIPS_PER_CHANGE * changesMax)) {
      throw new Forgotten(after, journal.covers(range) ? journal.since() : position());
    }
    return page.build();
  }

  /// Returns an upper bound on the position of the last change to a visible key. The *visible* keys
  /// are the journaled keys, except those under the `hidden` prefix that is passed to
  /// `StateStore.apply`.
  ///
  /// The bound advances only when a visible key changes, or when the history is compacted past it.
  /// If the store keeps no `JournalSummary`, this method returns the view's position.
  ///
  /// @hidden
  @Internal
  public long lastChange() {
    return summary.exists() ? summary.latest() : position();
  }

  /// Returns whether it is certain that no visible key changed between the earlier position `at`
  /// and the journal's horizon.
  ///
  /// @hidden
  @Internal
  public boolean unchangedUntilHorizon(long at) {
    return expiredChanges().noneAfter(at);
  }

  /// Reconstructs the changes that were made to a range of visible keys at position `at`, which is
  /// before the journal's horizon. That is possible only if the range did not change again up to
  /// the horizon.
  ///
  /// @param puts whether to consider puts. If false, only deletions are looked for and returned
  /// @param budget a callback that limits the work, by returning false to stop. It is called before
  ///   each key and each deletion
  /// @return null if the range has changed again, or if that is unknown
  /// @hidden
  @Internal
  public @Nullable List<Entry> lastExpiredChanges(
      KeyRange range, long at, boolean puts, BooleanSupplier budget) {
    return expiredChanges().lastAt(range, at, puts, budget);
  }

  private ExpiredChanges expiredChanges() {
    return new ExpiredChanges(this, backend, summary, journalHorizon());
  }

  private static void requireRetained(long at, long horizon) {
    if (at < horizon) {
      throw new Forgotten(at, horizon);
    }
  }

  /// Returns the raw backend entries, including all deferred writes, for checkpoints.
  ///
  /// @hidden
  @Internal
  public OrderedView bytes() {
    flushDeferredWrites.run();
    return backend;
  }

  /// Opens a cursor over the backend's entries, for a backup. A state with a journal is returned
  /// without its history, which can be much larger than its keys.
  ///
  /// @hidden
  @Internal
  public OrderedView.Cursor backup() {
    return journal.exists()
        ? new PresentCursor(bytes(), meta, journal)
        : bytes().cursor(new byte[0], null, OrderedView.Order.ASCENDING);
  }

  @Override
  public void close() {
    backend.close();
  }
}
