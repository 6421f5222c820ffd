package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// A watcher of a key range. Its backlog holds the changes that have not been delivered yet,
/// grouped into whole revisions in ascending order.
///
/// A *current* watcher gets each change as it is applied. A watcher that is *behind* must read
/// changes from the history instead. etcd calls these states synced and unsynced.
public final class Watcher {
  final long id;

  /// The watched range. Its keys include the prefix that `KvLayout` adds to users' keys when they
  /// are stored.
  final KeyRange range;

  final boolean previousValues;
  final Kind kind;

  private final Deque<SharedChanges> backlog = new ArrayDeque<>(1);

  /// The first revision that may still be added to the backlog.
  private long from;

  /// Whether the changes from [#from] on must be read from the history.
  private boolean behind;

  /// The revision of a pending [KvUpdate.Resync] notice, or 0 if there is none. That notice tells
  /// the client to read its range again, and is delivered before the backlog.
  private long resync;

  /// The number of changes in the backlog; `bytes` is the size of their keys and values.
  private int events;

  private long bytes;

  /// The size of the next revision, if that has been dropped from the backlog, or else 0.
  private long droppedBytes;

  /// The API that the watcher's client uses. If the history that a watcher needs has been
  /// compacted, a client of our own (native) API reads its range again, but an etcd client gives
  /// up. A watcher of etcd's API therefore skips compacted history if it would miss no event by
  /// doing so: see [FeedMessages.AdjustEtcd].
  enum Kind {
    NATIVE,
    ETCD,

    /// A watcher of etcd's API whose client filters out puts.
    ETCD_DELETIONS
  }

  /// A batch of changes that was taken from the backlog for delivery.
  ///
  /// @param resync the revision of a [KvUpdate.Resync] to deliver before the changes, or 0 if there
  ///   is none
  record Batch(long resync, List<SharedChanges> revisions) {
    /// Returns the batch as the notices that [Watcher#take(int)] returns. A replica uses
    /// [#encodedNotices] instead.
    List<WatchNotice> notices() {
      List<WatchNotice> notices = new ArrayList<>();
      if (resync != 0) {
        notices.add(new WatchNotice.Resync(resync));
      }
      for (SharedChanges each : revisions) {
        List<KvEvent> events = each.changes.stream().map(KvChange::item).map(KvEvent::new).toList();
        notices.add(new WatchNotice.Events(each.revision, events));
      }
      return notices;
    }

    List<byte[]> encodedNotices() {
      List<byte[]> notices = new ArrayList<>();
      if (resync != 0) {
        notices.add(WatchMessages.UPDATES.encode(new KvUpdate.Resync(resync)));
      }
      revisions.forEach(each -> notices.add(each.encodedNotice()));
      return notices;
    }
  }

  /// Creates a watcher of the native API that does not report previous values.
  ///
  /// @param from the first revision to report
  public Watcher(long id, KeyRange range, long from) {
    this(id, range, from, false, Kind.NATIVE);
  }

  Watcher(long id, KeyRange range, long from, boolean previousValues, Kind kind) {
    this.id = id;
    this.range = range;
    this.from = from;
    this.previousValues = previousValues;
    this.kind = kind;
  }

  long from() {
    return from;
  }

  long rangeBytes() {
    byte[] to = range.to();
    return (long) range.from().length + (to == null ? 0 : to.length);
  }

  boolean isBehind() {
    return behind;
  }

  public int events() {
    return events;
  }

  public long bytes() {
    return bytes;
  }

  long heapBytes() {
    return SharedChanges.heapBytes(bytes, events);
  }

  /// Returns the memory that the next revision needs, or 0 if that has yet to be read.
  long nextBytes() {
    return resync != 0 ? 0 : backlog.isEmpty() ? droppedBytes : backlog.element().heapBytes();
  }

  /// Returns whether changes or a resync notice await delivery.
  public boolean waits() {
    return resync != 0 || !backlog.isEmpty();
  }

  /// Adds one event to the pending changes.
  public void add(KvEvent event) {
    long revision = event.item().revision();
    SharedChanges last = backlog.peekLast();
    SharedChanges extended =
        last != null && last.revision == revision
            ? subtractFromTotals(backlog.removeLast())
            : new SharedChanges(revision);
    extended.add(new KvChange(event.item(), Optional.empty()));
    add(extended);
  }

  void add(SharedChanges revision) {
    backlog.add(revision);
    events += revision.changes.size();
    bytes += revision.bytes();
  }

  /// Replaces the pending changes with a [WatchNotice.Resync], which tells the client to read its
  /// range again. The watcher still receives the changes after this revision.
  public void resync(long revision) {
    List<SharedChanges> _ = drop();
    from = revision + 1;
    behind = false;
    droppedBytes = 0;
    resync = revision;
  }

  /// Marks the watcher as behind and drops its backlog. The dropped changes are read from the
  /// history later.
  ///
  /// @param missed the first revision that the watcher may have missed
  /// @return the dropped changes
  List<SharedChanges> fallBehind(long missed) {
    if (!backlog.isEmpty()) {
      from = backlog.element().revision;
      behind = true;
      droppedBytes = backlog.element().heapBytes();
    }
    markBehind(missed);
    return drop();
  }

  /// Like [#fallBehind], but keeps the pending changes.
  void markBehind(long missed) {
    if (!behind) {
      from = Math.max(from, missed);
      behind = true;
    }
  }

  /// Records that the history up to `revision` has been added to the backlog.
  ///
  /// @param current whether that is the store's latest revision, so that the watcher has caught up
  void readThrough(long revision, boolean current) {
    from = revision + 1;
    behind = !current;
    droppedBytes = 0;
  }

  /// Takes up to `eventsMax` pending events, but always at least one complete revision.
  public List<WatchNotice> take(int eventsMax) {
    return take(eventsMax, Long.MAX_VALUE, Long.MAX_VALUE).notices();
  }

  /// @param heapBytesMax a limit that, unlike the others, also applies to the first revision
  Batch take(int eventsMax, long bytesMax, long heapBytesMax) {
    List<SharedChanges> taken = new ArrayList<>();
    long eventsLeft = eventsMax;
    long bytesLeft = bytesMax;
    long heapLeft = heapBytesMax;
    while (!backlog.isEmpty()) {
      eventsLeft -= backlog.element().changes.size();
      bytesLeft -= backlog.element().bytes();
      heapLeft -= backlog.element().heapBytes();
      if (heapLeft < 0 || (!taken.isEmpty() && (eventsLeft < 0 || bytesLeft < 0))) {
        break;
      }
      taken.add(subtractFromTotals(backlog.remove()));
    }
    Batch batch = new Batch(resync, taken);
    resync = 0;
    return batch;
  }

  List<SharedChanges> drop() {
    List<SharedChanges> dropped = List.copyOf(backlog);
    backlog.clear();
    events = 0;
    bytes = 0;
    return dropped;
  }

  private SharedChanges subtractFromTotals(SharedChanges revision) {
    events -= revision.changes.size();
    bytes -= revision.bytes();
    return revision;
  }
}
