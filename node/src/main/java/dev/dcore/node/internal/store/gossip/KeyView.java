package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.internal.context.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The keys of the [GossipStore] that are visible on this member, and their recent changes.
/// Thread-safe.
///
/// Members apply changes in different orders, so each member numbers its own revisions, starting
/// from a new random number after each restart. If a watcher resumes with a revision from another
/// member, or from before a restart, that revision is therefore not in the history. The watcher
/// then gets a resync notice, which tells it to read the keys again.
final class KeyView {
  /// A page of keys or a batch of changes ends after this size.
  private static final int PAGE_BYTES = 256 << 10;

  /// Maximum size of the change history, which limits how far a watcher may lag: about 20,000 small
  /// changes.
  private static final int HISTORY_BYTES_MAX = 4 << 20;

  /// Estimated heap overhead per item, in bytes, in addition to its key and value.
  private static final int ITEM_BYTES = 160;

  /// @param previous the item that the change replaced, or null if the key did not exist
  private record Change(KvItem item, @Nullable KvItem previous) {
    int bytes() {
      return KeyView.bytes(item) + (previous == null ? 0 : previous.value().length);
    }
  }

  private final Executor callbacks;
  private final NavigableMap<byte[], KvItem> items = new TreeMap<>(Arrays::compareUnsigned);

  /// Maps each recent revision to its change. The revisions are consecutive, and end at
  /// [#revision].
  private final NavigableMap<Long, Change> history = new TreeMap<>();

  private final Set<Watcher> waiting = new LinkedHashSet<>();
  private long historyBytes;
  private long revision;
  private boolean closed;
  private @Nullable KvStoreFailed failure;

  KeyView(Scheduler scheduler) {
    this.callbacks = scheduler;
    this.revision = scheduler.random().nextLong(1, 1L << 52); // Must fit in a JSON number.
  }

  synchronized long revision() {
    return revision;
  }

  synchronized @Nullable KvItem get(byte[] key) {
    return items.get(key);
  }

  synchronized void put(byte[] key, Row row) {
    KvItem old = items.get(key);
    revision++;
    long created = old == null ? revision : old.createRevision();
    int version = old == null ? 1 : Math.clamp(old.version() + 1L, 1, Integer.MAX_VALUE);
    KvItem item = new KvItem(key, row.value(), created, revision, version, row.lease());
    items.put(key, item);
    addToHistory(new Change(item, old));
  }

  synchronized void remove(byte[] key) {
    KvItem old = items.remove(key);
    if (old != null) {
      // An item with version 0 represents a deletion.
      addToHistory(new Change(new KvItem(key, new byte[0], 0, ++revision, 0, 0), old));
    }
  }

  private void addToHistory(Change change) {
    history.put(revision, change);
    historyBytes += change.bytes();
    while (historyBytes > HISTORY_BYTES_MAX) {
      historyBytes -= history.pollFirstEntry().getValue().bytes();
    }
  }

  private static int bytes(KvItem item) {
    return ITEM_BYTES + item.key().length + item.value().length;
  }

  private boolean hasHistorySince(long pastRevision) {
    return pastRevision <= revision && pastRevision >= revision - history.size();
  }

  /// Reads a page of keys. For an earlier revision, it undoes the later changes while it reads.
  synchronized KvAnswer scan(KvQuery.Scan scan) {
    // Revision 0 asks for the latest state.
    long at = scan.at() == 0 ? revision : scan.at();
    if (!hasHistorySince(at)) {
      return new KvAnswer.Failed(revision, KvFailure.COMPACTED, revision - history.size());
    }
    NavigableMap<Long, Change> later = history.tailMap(at, false);
    later.descendingMap().values().forEach(each -> set(each.item.key(), each.previous));
    try {
      return page(scan, at);
    } finally {
      later.values().forEach(each -> set(each.item.key(), each.item));
    }
  }

  private void set(byte[] key, @Nullable KvItem item) {
    if (item == null || item.version() == 0) {
      items.remove(key);
    } else {
      items.put(key, item);
    }
  }

  private KvAnswer.Found page(KvQuery.Scan scan, long at) {
    NavigableMap<byte[], KvItem> range = within(items, scan.range());
    List<KvItem> page = new ArrayList<>();
    int bytes = 0;
    for (KvItem item : (scan.descending() ? range.descendingMap() : range).values()) {
      if (page.size() == scan.limit() || bytes >= PAGE_BYTES) {
        return new KvAnswer.Found(at, page, true);
      }
      page.add(copy(item));
      bytes += bytes(item);
    }
    return new KvAnswer.Found(at, page, false);
  }

  /// Returns a deep copy, so that callers cannot modify the view's arrays.
  private static KvItem copy(KvItem item) {
    return new KvItem(
        item.key().clone(),
        item.value().clone(),
        item.createRevision(),
        item.revision(),
        item.version(),
        item.lease());
  }

  static <V> NavigableMap<byte[], V> within(NavigableMap<byte[], V> map, KeyRange range) {
    byte[] to = range.to();
    return to == null ? map.tailMap(range.from(), true) : map.subMap(range.from(), true, to, false);
  }

  synchronized KvStore.Notices watch(KvWatch watch) {
    return new Watcher(watch.range(), watch.from() == 0 ? revision : watch.from() - 1);
  }

  /// Notifies the waiting watchers of the changes since the last call.
  synchronized void publish() {
    List.copyOf(waiting).forEach(Watcher::offer);
  }

  /// Returns the failure that has made this view stale, so that it must not be read. Returns null
  /// if the view is usable.
  synchronized @Nullable KvStoreFailed failure() {
    return failure;
  }

  /// Sets or clears the [#failure]. While it is set, each watch delivers its remaining changes and
  /// then fails.
  synchronized void fail(@Nullable KvStoreFailed error) {
    failure = error;
    publish();
  }

  synchronized void close() {
    closed = true;
    publish();
  }

  private final class Watcher implements KvStore.Notices {
    private final KeyRange range;
    private final long position = revision;

    /// The revision up to which the watcher has all changes.
    private long delivered;

    private CompletableFuture<List<WatchNotice>> next = new CompletableFuture<>();
    private boolean ended;

    Watcher(KeyRange range, long delivered) {
      this.range = range;
      this.delivered = delivered;
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      synchronized (KeyView.this) {
        next = new CompletableFuture<>();
        waiting.add(this);
        offer();
        return next;
      }
    }

    @Override
    public void end() {
      synchronized (KeyView.this) {
        ended = true;
        offer();
      }
    }

    // Completes the watcher's pending future if there are new changes, or if the watch has ended or
    // failed.
    private void offer() {
      CompletableFuture<List<WatchNotice>> pending = next;
      if (ended || closed) {
        waiting.remove(this);
        var error =
            new IllegalStateException(ended ? "the watch has ended" : "the node is stopped");
        callbacks.execute(() -> pending.completeExceptionally(error));
        return;
      }
      List<WatchNotice> notices = take();
      if (!notices.isEmpty()) {
        waiting.remove(this);
        callbacks.execute(() -> pending.complete(notices));
      } else if (failure != null) {
        waiting.remove(this);
        KvStoreFailed error = failure;
        callbacks.execute(() -> pending.completeExceptionally(error));
      }
    }

    private List<WatchNotice> take() {
      if (!hasHistorySince(delivered)) {
        delivered = revision;
        return List.of(new WatchNotice.Resync(revision));
      }
      List<WatchNotice> notices = new ArrayList<>();
      int bytes = 0;
      for (Change each : history.tailMap(delivered, false).values()) {
        KvItem change = each.item;
        if (bytes >= PAGE_BYTES) {
          break;
        }
        delivered = change.revision();
        if (range.contains(change.key())) {
          notices.add(new WatchNotice.Events(delivered, List.of(new KvEvent(copy(change)))));
          bytes += bytes(change);
        }
      }
      return notices;
    }
  }
}
