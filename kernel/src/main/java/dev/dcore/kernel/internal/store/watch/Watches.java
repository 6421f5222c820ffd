package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.watch.WatchedRanges.WatcherGroup;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.StateHistory;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The key-value watches of one replica. From its first revision on, a watcher receives every
/// change in its range once, in order, with each revision's changes together. If changes that it
/// missed have been compacted, it receives a `WatchNotice.Resync` and must read the range again.
/// Changes are never skipped silently.
///
/// Each watcher has a bounded *backlog*, which buffers its changes until they are fetched with
/// `take`. Watchers of the same range share the buffered changes.
///
/// A watcher is *behind* (unsynced, in etcd's terms) if it starts in the past, if its backlog
/// exceeds a limit, or if a snapshot replaces the state. Each call of `take` then reads one page of
/// the history, until the watcher has caught up.
public final class Watches {
  /// The bytes charged for each backlog's reference to a shared revision.
  private static final int REFERENCE_BYTES = 8;

  /// Maximum total size of the start and end keys of all watched ranges. It is needed because
  /// etcd's API allows keys of megabytes. With the maximum number of watchers, it leaves a few
  /// hundred bytes for each.
  private static final long RANGE_BYTES_MAX = 32 << 20;

  private final WatchLimits limits;

  /// The standalone watchers. All other watchers belong to a *feed*, which multiplexes many of them
  /// onto one watch ([WatchFeeds]).
  private final Map<Long, Watcher> byId = new LinkedHashMap<>();

  /// The watchers of [#byId] that have pending changes or are behind, longest waiting first.
  private final Set<Watcher> ready = new LinkedHashSet<>();

  private final WatchedRanges ranges = new WatchedRanges();

  /// All watchers, including those of [WatchFeeds].
  private final Map<Watcher, Owner> owners = new LinkedHashMap<>();

  /// The watches that have become ready since the last call of [#takeNewlyReady].
  private final Set<Long> newlyReady = new LinkedHashSet<>();

  /// The source of the history; never null once a watcher has been added.
  private @Nullable StateHistory history;

  /// The last applied log position, which is the current revision.
  private long revision;

  /// The heap that all backlogs use. Shared changes count once.
  private long backlogBytes;

  private long rangeBytes;

  /// The watch through which a watcher's changes are delivered.
  ///
  /// @param watch the id of the watcher's feed, or the watcher's own id if it is not in a feed
  /// @param ready the set in which the watcher is queued while it has pending changes or is behind
  record Owner(long watch, Set<Watcher> ready) {}

  /// Starts with no watchers.
  ///
  /// @param revision the revision of the initial state
  public Watches(WatchLimits limits, long revision) {
    this.limits = limits;
    this.revision = revision;
  }

  /// Begins a watch.
  ///
  /// @param id an id that no current watcher has
  /// @param from the first revision to report, which may be in the future; 0 for the next one
  /// @return whether there was room for another watcher
  public boolean watch(long id, KeyRange range, long from, StateHistory state) {
    Invariant.check(!byId.containsKey(id), "the watch id is already in use");
    Watcher watcher = new Watcher(id, KvLayout.data(range), from == 0 ? revision + 1 : from);
    if (!add(watcher, new Owner(id, ready), state)) {
      return false;
    }
    byId.put(id, watcher);
    catchUp(watcher, pages(Long.MAX_VALUE));
    dropLargestBacklogs();
    return true;
  }

  /// Ends a watch; does nothing when there is no such watcher.
  public void cancel(long id) {
    Watcher removed = byId.remove(id);
    if (removed != null) {
      remove(removed);
    }
    newlyReady.remove(id);
  }

  /// Passes a log entry's writes to the watchers. It must be called after every entry that is
  /// applied, even one that wrote nothing.
  ///
  /// @param written the records that the entry wrote (see `Applied.Executed`), or an empty list
  public void applied(long position, List<Entry> written) {
    Invariant.check(position > revision, "positions must be applied once, in order");
    revision = position;
    if (!mayBeWatched(written)) {
      return;
    }
    AppliedChanges changes = new AppliedChanges(latest(), limits.bytesMax());
    for (Entry entry : written) {
      if (entry.key()[0] == KvLayout.DATA) {
        ranges.forEachWith(entry.key(), group -> changes.add(group, entry));
      }
    }
    changes.forEach((group, shared) -> publish(group, shared, changes.mustDeliverNow(group)));
    dropLargestBacklogs();
  }

  private boolean mayBeWatched(List<Entry> written) {
    for (int i = 0; i < written.size(); i++) {
      if (ranges.mayWatch(written.get(i).key())) {
        return true;
      }
    }
    return false;
  }

  /// Called after a snapshot from a later log position has replaced the state. Watchers must read
  /// the skipped revisions from the history.
  public void restored(StateHistory state) {
    long firstMissedRevision = revision + 1;
    revision = state.position();
    history = state;
    for (Watcher watcher : owners.keySet()) {
      if (Math.max(firstMissedRevision, watcher.from()) <= revision) {
        watcher.markBehind(firstMissedRevision);
        updateReadiness(watcher);
      }
    }
  }

  /// Returns the watchers that have pending changes or are behind, longest waiting first.
  public List<Long> ready() {
    return ready.stream().map(each -> each.id).toList();
  }

  /// Removes and returns a watcher's pending changes. Even for a watcher that is behind, there are
  /// none if the next page of the history has no changes in its range.
  ///
  /// @param eventsMax the maximum number of events, though one complete revision is always taken
  Watcher.Batch takeBatch(long id, int eventsMax, long bytesMax) {
    Watcher.Batch batch = take(watcher(id), eventsMax, bytesMax, pages(bytesMax));
    dropLargestBacklogs();
    return batch;
  }

  long nextBytes(long id) {
    return watcher(id).nextBytes();
  }

  private Watcher watcher(long id) {
    return Invariant.present(byId.get(id), "the watcher must exist");
  }

  boolean isReady(long id) {
    return ready.contains(byId.get(id));
  }

  /// Returns the watches that may have become ready since the last call.
  List<Long> takeNewlyReady() {
    List<Long> ids = List.copyOf(newlyReady);
    newlyReady.clear();
    return ids;
  }

  void markReady(long watch) {
    newlyReady.add(watch);
  }

  long revision() {
    return revision;
  }

  List<Occupancy> occupancy() {
    return List.of(
        new Occupancy("watches", owners.size(), limits.watchersMax()),
        new Occupancy("watched_key_bytes", rangeBytes, RANGE_BYTES_MAX));
  }

  /// Returns why [#add] has just refused a watcher.
  String refusal() {
    return owners.size() < limits.watchersMax()
        ? "the watched keys on this node would exceed "
            + (RANGE_BYTES_MAX >> 20)
            + " MiB; watch shorter keys, or end some watchers"
        : "this node has "
            + limits.watchersMax()
            + " watchers, which is its limit; close one of them";
  }

  /// Registers a watcher. Returns false, and does nothing, if that would exceed a limit.
  boolean add(Watcher watcher, Owner owner, StateHistory state) {
    Invariant.check(state.position() == revision, "the watches missed an applied position");
    if (owners.size() >= limits.watchersMax()
        || rangeBytes + watcher.rangeBytes() > RANGE_BYTES_MAX) {
      return false;
    }
    rangeBytes += watcher.rangeBytes();
    history = state;
    owners.put(watcher, owner);
    ranges.add(watcher);
    if (watcher.from() <= revision) {
      watcher.markBehind(watcher.from());
      updateReadiness(watcher);
    }
    return true;
  }

  void remove(Watcher watcher) {
    release(watcher.drop());
    owner(watcher).ready.remove(watcher);
    owners.remove(watcher);
    rangeBytes -= watcher.rangeBytes();
    ranges.remove(watcher);
  }

  /// Returns a reader of the history that does only as much work as fits in one step of the event
  /// loop. It may be called only after the first watcher has been added.
  HistoryPages pages(long pageBytesMax) {
    return new HistoryPages(latest(), limits.scanMax(), pageBytesMax);
  }

  /// Takes a watcher's pending changes. A watcher that was served moves to the end of its ready
  /// set, so that all watchers get their turn. One whose changes were too large keeps its place.
  ///
  /// @param bytesMax the most memory that the changes may use. Larger ones stay in the backlog
  Watcher.Batch take(Watcher watcher, int eventsMax, long bytesMax, HistoryPages pages) {
    long from = watcher.from();
    catchUp(watcher, pages);
    if (watcher.waits() ? watcher.nextBytes() <= bytesMax : watcher.from() != from) {
      owner(watcher).ready.remove(watcher);
    }
    Watcher.Batch batch = watcher.take(eventsMax, HistoryPages.BYTES_MAX, bytesMax);
    release(batch.revisions());
    updateReadiness(watcher);
    return batch;
  }

  /// Adds the current revision's changes to the backlogs of a group of watchers. A watcher whose
  /// backlog cannot hold them falls behind instead.
  ///
  /// @param changes the changes, or null if their previous values are too large to buffer or were
  ///   compacted
  /// @param mustDeliverNow whether to buffer the changes even if that exceeds a watcher's limit on
  ///   events
  private void publish(
      WatcherGroup group, @Nullable SharedChanges changes, boolean mustDeliverNow) {
    long eventsMax = mustDeliverNow ? Long.MAX_VALUE : limits.eventsMax();
    for (Watcher watcher : group.watchers) {
      if (watcher.isBehind() || revision < watcher.from()) {
        continue;
      }
      if (changes == null
          || (watcher.waits() && watcher.events() + changes.changes.size() > eventsMax)) {
        watcher.markBehind(revision);
      } else {
        addToBacklog(watcher, changes);
      }
      updateReadiness(watcher);
    }
  }

  private void catchUp(Watcher watcher, HistoryPages pages) {
    HistoryPages.Page page =
        watcher.isBehind() && !watcher.waits()
            ? pages.after(ranges.groupOf(watcher), watcher.from() - 1)
            : null;
    if (page == null) {
      return;
    }
    if (page.compacted()) {
      watcher.resync(revision);
    } else {
      page.revisions().forEach(each -> addToBacklog(watcher, each));
      watcher.readThrough(page.through(), page.through() == revision);
    }
    updateReadiness(watcher);
  }

  /// Drops the largest backlogs until the total is within the memory limit. This makes the slowest
  /// watchers fall behind, and spares those that keep up.
  void dropLargestBacklogs() {
    while (backlogBytes > limits.bytesMax()) {
      long largest = 0;
      for (Watcher watcher : owners.keySet()) {
        largest = Math.max(largest, watcher.heapBytes());
      }
      for (Watcher watcher : owners.keySet()) {
        if (watcher.heapBytes() > largest / 2) {
          release(watcher.fallBehind(revision + 1));
        }
      }
    }
  }

  private void addToBacklog(Watcher watcher, SharedChanges changes) {
    watcher.add(changes);
    backlogBytes += REFERENCE_BYTES + (changes.holders++ == 0 ? changes.heapBytes() : 0);
  }

  private void release(List<SharedChanges> revisions) {
    for (SharedChanges each : revisions) {
      backlogBytes -= REFERENCE_BYTES + (--each.holders == 0 ? each.heapBytes() : 0);
    }
  }

  private void updateReadiness(Watcher watcher) {
    Owner owner = owner(watcher);
    if (!watcher.waits() && !watcher.isBehind()) {
      owner.ready.remove(watcher);
    } else if (owner.ready.add(watcher)) {
      markReady(owner.watch);
    }
  }

  private Owner owner(Watcher watcher) {
    return Invariant.present(owners.get(watcher), "the watcher is not registered");
  }

  private StateHistory latest() {
    StateHistory latest = Invariant.present(history, "no watcher has been added yet").latest();
    Invariant.check(latest.position() == revision, "the watches missed an applied position");
    return latest;
  }
}
