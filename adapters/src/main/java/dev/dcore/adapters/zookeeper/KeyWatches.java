package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStore.Notices;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.internal.store.watch.Watcher;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Manages the key watches of one connection. A ZooKeeper event names the changed znode but carries
/// no data, so each watch reads the changed keys and reports their current values. Successive
/// changes of a key may be coalesced. If events may have been missed, the watcher gets a *resync*
/// ([WatchNotice.Resync]), which tells it to read its range again.
///
/// Changes are always delivered in revision (zxid) order, although they may be read out of order. A
/// watch works in rounds, and each round reads the keys whose events have arrived. For example:
///
/// 1. A round starts to read key A.
/// 2. Key B changes at revision 8, and key A changes again at revision 9.
/// 3. The read returns revision 9, while revision 8 is still unread.
///
/// ZooKeeper guarantees that B's event arrives before the result in step 3. So if any event is
/// pending when a round ends, the watch holds that round's changes back. The next round reads B,
/// and both changes are then delivered in order.
///
/// A read may find that a key is gone before the watch has processed the deletion event. To avoid
/// reporting the deletion twice, only the read that this event triggers reports it.
final class KeyWatches {
  private static final WatchLimits LIMITS = WatchLimits.DEFAULT;

  /// Maximum size of one watcher's backlog. It fits two of the largest values, or thousands of
  /// small ones.
  private static final int BYTES_MAX = 1 << 20;

  private static final int READ_BATCH_MAX = 64;

  /// Maximum number of changes that are delivered to a watcher at once.
  private static final int DELIVERY_BATCH_MAX = 1_024;

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  private static final Comparator<KvItem> BY_REVISION_AND_KEY =
      Comparator.comparingLong(KvItem::revision)
          .thenComparing(KvItem::key, Arrays::compareUnsigned);

  private final Space space;
  private final Supplier<Call> calls;
  private final List<Watch> watches = new CopyOnWriteArrayList<>();

  KeyWatches(Space space, Supplier<Call> calls) {
    this.space = space;
    this.calls = calls;
  }

  /// Handles a watch event for any znode.
  void onChange(String path, boolean deleted) {
    if (!watches.isEmpty() && Space.isKey(path)) {
      byte[] key = space.key(path);
      for (Watch watch : watches) {
        if (watch.range.contains(key)) {
          watch.onChange(path, deleted);
        }
      }
    }
  }

  /// Makes every watch register again and report a resync.
  void onEventsMissed() {
    watches.forEach(Watch::onEventsMissed);
  }

  Notices begin(KvWatch request, Call call) throws KvStoreFailed, InterruptedException {
    if (watches.size() >= LIMITS.watchersMax()) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "this program has reached its limit of " + LIMITS.watchersMax() + " watches: close one");
    }
    Watch watch = new Watch(request.range());
    watches.add(watch); // Before it starts, so that it misses no event.
    boolean begun = false;
    try {
      watch.begin(request.from(), call);
      begun = true;
      return watch;
    } finally {
      if (!begun) {
        watch.end();
      }
    }
  }

  void close() {
    watches.forEach(Watch::close);
  }

  /// One watch and its backlog.
  private final class Watch implements Notices {
    final KeyRange range;

    /// The path of the watched znode. For a single key, this is the key's znode. For a range, it is
    /// the deepest directory that contains the whole range.
    private final String path;

    // The fields below are guarded by this object.

    /// The paths of the znodes that have changed and still need to be read. The value is true if
    /// any of the znode's events was a deletion.
    private final Map<String, Boolean> changed = new LinkedHashMap<>();

    private final Watcher backlog;

    /// Whether events may have been missed, which requires a resync.
    private boolean eventsMissed;

    /// Whether a thread is reading changes. There is at most one.
    private boolean working = true;

    private boolean ended;

    /// The revision at which the watch started.
    private long position;

    /// The watcher's pending call of [#next], or null.
    private @Nullable CompletableFuture<List<WatchNotice>> pendingNext;

    /// Changes that are held back because changes with lower revisions may still be unread.
    private List<KvItem> heldBack = new ArrayList<>();

    /// Every change up to this revision has been added to the backlog, or replaced by a resync.
    private long publishedThrough;

    Watch(KeyRange range) {
      this.range = range;
      this.path =
          KvOp.isOnly(range) && range.from().length > 0
              ? space.node(range.from())
              : space.directory(Space.commonPrefix(range));
      this.backlog = new Watcher(0, range, 0);
    }

    // Starts watching at revision `from`, or at the present if `from` is 0. Past changes cannot be
    // replayed, so the watcher gets a resync if there may have been any since `from`.
    void begin(long from, Call call) throws KvStoreFailed, InterruptedException {
      call.watch(path);
      long currentRevision = call.barrier();
      boolean unchanged =
          from == 0
              || from > currentRevision
              || new Reading(call, space).isUnchanged(range, from - 1);
      synchronized (this) {
        position = currentRevision;
        publishedThrough = from > currentRevision ? from - 1 : currentRevision;
        eventsMissed |= !unchanged;
      }
      Thread.startVirtualThread(this::work);
    }

    void onChange(String node, boolean deleted) {
      synchronized (this) {
        if (changed.size() >= LIMITS.eventsMax()) {
          changed.clear();
          eventsMissed = true;
        }
        changed.merge(node, deleted, Boolean::logicalOr);
      }
      wake();
    }

    void onEventsMissed() {
      synchronized (this) {
        eventsMissed = true;
      }
      wake();
    }

    private void wake() {
      synchronized (this) {
        if (working) {
          return;
        }
        working = true;
      }
      Thread.startVirtualThread(this::work);
    }

    /// Reads changed keys until none are left.
    private void work() {
      Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
      try {
        while (true) {
          boolean needsResync;
          Map<String, Boolean> nodes;
          synchronized (this) {
            needsResync = eventsMissed;
            nodes = new LinkedHashMap<>(changed);
            eventsMissed = false;
            changed.clear();
            if (ended || (!needsResync && nodes.isEmpty())) {
              working = false;
              return;
            }
          }
          try {
            Call call = calls.get();
            if (needsResync) {
              call.watch(path);
              resync(call.barrier());
            } else {
              publish(read(nodes, call));
            }
            backoff.reset();
          } catch (KvStoreFailed _) {
            synchronized (this) {
              eventsMissed = true;
            }
            Thread.sleep(backoff.next());
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (IllegalStateException _) {
        close(); // The store is closed.
      }
    }

    private List<KvItem> read(Map<String, Boolean> deletions, Call call)
        throws KvStoreFailed, InterruptedException {
      List<KvItem> items = new ArrayList<>();
      for (List<String> keys : Call.batches(List.copyOf(deletions.keySet()), READ_BATCH_MAX)) {
        Set<String> keysAndAncestors = new LinkedHashSet<>(keys);
        keys.forEach(key -> keysAndAncestors.addAll(space.ancestors(key)));
        Map<String, @Nullable Znode> nodesByPath = call.nodes(keysAndAncestors);
        for (String key : keys) {
          Znode node = nodesByPath.get(key);
          if (node != null) {
            items.add(space.item(space.key(key), node));
          } else if (deletions.getOrDefault(key, false)) {
            items.add(deleted(key, nodesByPath));
          }
        }
      }
      return items;
    }

    // Builds the item that reports a key's deletion. The exact revision of the deletion is unknown,
    // so the item carries an upper bound, taken from the key's nearest existing ancestor.
    private KvItem deleted(String key, Map<String, @Nullable Znode> nodesByPath) {
      List<@Nullable Znode> ancestorNodes = new ArrayList<>();
      for (String directory : space.ancestors(key)) {
        ancestorNodes.add(nodesByPath.get(directory));
      }
      return new KvItem(
          space.key(key), Call.NO_BYTES, 0, Reading.deletionRevisionBound(ancestorNodes), 0, 0);
    }

    /// Adds changes to the backlog in revision order. A change is held back while an earlier change
    /// may still be unread.
    private void publish(List<KvItem> changes) {
      synchronized (this) {
        // All changes up to this revision have now been read.
        long completeThrough = heldBack.isEmpty() ? 0 : heldBack.getLast().revision();
        if (changed.isEmpty() && !eventsMissed) {
          completeThrough = Long.MAX_VALUE;
        }
        heldBack.addAll(changes);
        heldBack.sort(BY_REVISION_AND_KEY);
        List<KvItem> stillHeldBack = new ArrayList<>();
        long previouslyPublishedThrough = publishedThrough;
        KvItem last = null;
        for (KvItem item : heldBack) {
          if (last != null && BY_REVISION_AND_KEY.compare(last, item) == 0) {
            continue; // It was read again for a later change.
          }
          last = item;
          if (item.revision() > completeThrough) {
            stillHeldBack.add(item);
          } else if (item.revision() > previouslyPublishedThrough) {
            publishedThrough = item.revision();
            backlog.add(new KvEvent(item));
          }
        }
        heldBack = stillHeldBack;
        if (backlog.events() > LIMITS.eventsMax() || backlog.bytes() > BYTES_MAX) {
          backlog.resync(publishedThrough);
        }
      }
      deliver();
    }

    private void resync(long currentRevision) {
      synchronized (this) {
        heldBack.clear();
        publishedThrough = currentRevision;
        backlog.resync(currentRevision);
      }
      deliver();
    }

    private void deliver() {
      CompletableFuture<List<WatchNotice>> next;
      List<WatchNotice> notices;
      synchronized (this) {
        next = pendingNext;
        if (next == null || !backlog.waits()) {
          return;
        }
        pendingNext = null;
        notices = backlog.take(DELIVERY_BATCH_MAX);
      }
      next.complete(notices);
    }

    @Override
    public synchronized long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      CompletableFuture<List<WatchNotice>> answer = new CompletableFuture<>();
      synchronized (this) {
        if (ended) {
          return CompletableFuture.failedFuture(new IllegalStateException("the watch has ended"));
        }
        pendingNext = answer;
      }
      deliver();
      return answer;
    }

    @Override
    public void end() {
      close();
      if (watches.remove(this) && !isWatched()) {
        Thread.startVirtualThread(this::endAtServer);
      }
    }

    private boolean isWatched() {
      return watches.stream().anyMatch(watch -> watch.path.equals(path));
    }

    private void endAtServer() {
      try {
        calls.get().endWatch(path);
      } catch (KvStoreFailed | IllegalStateException _) {
        // The server drops the watch when the session ends.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      // If a new watch has started on this path in the meantime, the call above may have removed
      // its registration too. Make that watch register again.
      watches.stream().filter(watch -> watch.path.equals(path)).forEach(Watch::onEventsMissed);
    }

    void close() {
      CompletableFuture<List<WatchNotice>> next;
      synchronized (this) {
        ended = true;
        next = pendingNext;
        pendingNext = null;
      }
      if (next != null) {
        next.completeExceptionally(new IllegalStateException("the watch has ended"));
      }
    }
  }
}
