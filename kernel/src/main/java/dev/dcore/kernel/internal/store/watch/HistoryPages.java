package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.watch.WatchedRanges.WatcherGroup;
import dev.dcore.kernel.persistence.state.ChangePage;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.Forgotten;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.StateHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads past changes, one page at a time, for watchers that have fallen behind (etcd calls them
/// unsynced). Each instance serves one step of the node's event loop, and has a budget that limits
/// the work done in that step.
///
/// A page never splits a revision. Watchers with the same range and options form a [WatcherGroup],
/// and share a page if they resume from the same revision.
///
/// The *horizon* is the revision up to which the history has been compacted. A watcher that uses
/// the etcd API may skip the compacted history if none of its keys changed during that period.
final class HistoryPages {
  /// The maximum number of changes in a page, and in one delivery to a watcher. Reading or sending
  /// this many takes a fraction of a millisecond.
  static final int CHANGES_MAX = 1_024;

  /// The maximum size of a page and of a delivery: well below the 4 MiB that gRPC clients accept by
  /// default.
  static final long BYTES_MAX = 1 << 20;

  /// Skipping this many revisions of other keys costs about as much as reading one change.
  private static final int SKIPS_PER_CHANGE = 16;

  /// Finding the start of a page costs about as much as reading this many changes.
  private static final int PAGE_COST = 4;

  /// Maximum number of keys and tombstones to examine when proving that a watcher missed nothing in
  /// the compacted history. This takes some tens of milliseconds. A watcher of a larger range can
  /// skip that history only if no key in the whole store changed.
  private static final int EXAMINED_KEYS_MAX = 1 << 16;

  private final Map<Start, Page> pages = new LinkedHashMap<>();
  private final StateHistory state;
  private final long pageBytesMax;

  /// The remaining budget of this step, in changes. No page is read once it is used up.
  private int changesLeft;

  private int examined;

  private record Start(WatcherGroup group, long after) {}

  /// One page of changes, grouped by revision.
  ///
  /// @param through the revision up to which the history was read
  /// @param compacted whether the requested changes are unavailable because they were compacted
  record Page(List<SharedChanges> revisions, long through, boolean compacted) {}

  /// Creates a reader for one step of the event loop.
  ///
  /// @param changesMax the budget, as the total number of changes in all pages
  HistoryPages(StateHistory state, int changesMax, long pageBytesMax) {
    this.state = state;
    this.pageBytesMax = Math.min(BYTES_MAX, pageBytesMax);
    this.changesLeft = changesMax;
  }

  /// Returns the revision after which a watcher can resume, given that the changes from `missed` on
  /// were compacted.
  long horizon(long missed) {
    return missed <= state.horizon() ? state.horizon() : state.position();
  }

  /// Returns the group's page of changes after a revision. Reads the page unless it is already
  /// cached.
  ///
  /// @return null if this step's budget is used up
  @Nullable Page after(WatcherGroup group, long after) {
    Start start = new Start(group, after);
    if (changesLeft > 0 && !pages.containsKey(start)) {
      pages.put(start, read(group, after));
    }
    return pages.get(start);
  }

  /// Reads the page after a revision. If the watcher can skip the compacted history, this also
  /// reads the first retained changes. Stopping at the horizon would not be enough: compaction
  /// could move the horizon before each read, and the watcher would never catch up.
  private Page read(WatcherGroup group, long after) {
    int changesMax = Math.min(CHANGES_MAX, changesLeft);
    boolean maySkipCompacted = after < state.horizon() && group.kind != Watcher.Kind.NATIVE;
    List<SharedChanges> recovered = maySkipCompacted ? recoverCompactedChanges(group, after) : null;
    return recovered == null
        ? read(group, after, changesMax, new ArrayList<>())
        : read(group, state.horizon(), changesMax, recovered);
  }

  /// Tries to recover the group's changes between `after` and the horizon. This succeeds if there
  /// are none, or if they all belong to revision `after + 1`. The second case is common, because
  /// clients often start a watch at the last revision that they saw rather than at the next one.
  ///
  /// @return the changes, or null if they cannot be recovered
  private @Nullable List<SharedChanges> recoverCompactedChanges(WatcherGroup group, long after) {
    if (state.unchangedUntilHorizon(after)) {
      return new ArrayList<>();
    }
    SharedChanges recovered = new SharedChanges(after + 1);
    boolean includePuts = group.kind != Watcher.Kind.ETCD_DELETIONS;
    examined = 0;
    for (KeyRange part : EtcdKeys.visible(KvLayout.rangeOfData(group.range))) {
      List<Entry> found =
          state.lastExpiredChanges(KvLayout.data(part), after + 1, includePuts, this::mayExamine);
      if (found == null) {
        return null;
      }
      found.forEach(entry -> recovered.add(change(entry, null)));
    }
    return new ArrayList<>(recovered.changes.isEmpty() ? List.of() : List.of(recovered));
  }

  private boolean mayExamine() {
    changesLeft--;
    return ++examined <= EXAMINED_KEYS_MAX;
  }

  /// Reads a page from the retained history, and charges its cost to the budget.
  ///
  /// @param revisions the changes already found for this page. This method appends to the list.
  private Page read(WatcherGroup group, long after, int changesMax, List<SharedChanges> revisions) {
    ChangePage page;
    try {
      page = state.changesAfter(group.range, after, changesMax, pageBytesMax);
    } catch (Forgotten _) {
      changesLeft -= after < state.horizon() ? PAGE_COST : changesMax;
      return new Page(List.of(), state.position(), true);
    }
    changesLeft -= cost(page, after, changesMax);
    for (ChangePage.Changed each : page.changes()) {
      if (revisions.isEmpty() || revisions.getLast().revision != each.entry().position()) {
        revisions.add(new SharedChanges(each.entry().position()));
      }
      revisions.getLast().add(change(each.entry(), group.previousValues ? each.previous() : null));
    }
    return new Page(revisions, page.through(), false);
  }

  private int cost(ChangePage page, long after, int changesMax) {
    if (page.through() < state.position()) {
      return changesMax;
    }
    long bytes = page.changes().stream().mapToLong(each -> each.entry().value().length).sum();
    long skipped = (page.through() - after) / SKIPS_PER_CHANGE;
    long cost = PAGE_COST + page.changes().size() + skipped + bytes * CHANGES_MAX / BYTES_MAX;
    return (int) Math.min(changesMax, cost);
  }

  static KvChange change(Entry entry, @Nullable Entry previous) {
    KvItem item =
        entry.tombstone()
            ? new KvItem(
                KvLayout.keyOfData(entry.key()),
                entry.value(),
                entry.createdPosition(),
                entry.position(),
                0,
                0)
            : KvItems.of(entry);
    return new KvChange(item, Optional.ofNullable(previous).map(KvItems::of));
  }
}
