package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStore.Notices;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchLimits;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.store.Watcher;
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

/// Watches of one connection. ZooKeeper says which node was changed, and not how: so each watch
/// reads the changed keys, and tells what they are now.
///
/// Notices are in the order of revisions, although keys change while others are read. An answer
/// comes after the events of all changes that it has. So once the keys of these events have been
/// read as well, all is known up to the last revision of that answer.
///
/// A missing key is reported only by the read that follows the event of its deletion. An earlier
/// read may miss it too, and would report the same deletion twice.
final class KeyWatches {
  private static final WatchLimits LIMITS = WatchLimits.DEFAULT;

  /// Keys and values that wait for one watcher: two of the largest, or thousands of small ones.
  private static final int BYTES_MAX = 1 << 20;

  private static final int TOGETHER = 64;
  private static final int TAKEN_MAX = 1_024;
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  private static final Comparator<KvItem> IN_ORDER =
      Comparator.comparingLong(KvItem::revision)
          .thenComparing(KvItem::key, Arrays::compareUnsigned);

  private final Space space;
  private final Supplier<Call> calls;
  private final List<Watch> watches = new CopyOnWriteArrayList<>();

  /// @param calls gives a new call
  KeyWatches(Space space, Supplier<Call> calls) {
    this.space = space;
    this.calls = calls;
  }

  /// Takes a node that was created, changed or deleted.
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

  /// Changes may have been missed.
  void onReturn() {
    watches.forEach(Watch::onReturn);
  }

  Notices begin(KvWatch asked, Call call) throws KvStoreFailed, InterruptedException {
    if (watches.size() >= LIMITS.watchersMax()) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "this program has " + LIMITS.watchersMax() + " watches, the most that it can have");
    }
    Watch watch = new Watch(asked.range());
    watches.add(watch); // From now on it takes changes.
    boolean begun = false;
    try {
      watch.begin(asked.from(), call);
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

  /// A watch, and what waits for its watcher.
  private final class Watch implements Notices {
    final KeyRange range;

    /// Of the key, or of the deepest directory that has the whole range.
    private final String path;

    // The fields below are guarded by this object.

    /// Nodes that have had events, and whether one of these was a deletion.
    private final Map<String, Boolean> changed = new LinkedHashMap<>();

    private final Watcher backlog;
    private boolean missed;
    private boolean working = true;
    private boolean ended;
    private long position;
    private @Nullable CompletableFuture<List<WatchNotice>> asked;

    /// Changed keys that wait for others with smaller revisions.
    private List<KvItem> held = new ArrayList<>();

    /// The watcher has heard of all up to this revision.
    private long told;

    Watch(KeyRange range) {
      this.range = range;
      this.path =
          KvOp.isOnly(range) && range.from().length > 0
              ? space.node(range.from())
              : space.directory(Space.common(range));
      this.backlog = new Watcher(0, range, 0);
    }

    void begin(long from, Call call) throws KvStoreFailed, InterruptedException {
      call.watch(path);
      long now = call.now();
      boolean unchanged =
          from == 0 || from > now || new Reading(call, space).isUnchanged(range, from - 1);
      synchronized (this) {
        position = now;
        told = from > now ? from - 1 : now;
        missed |= !unchanged;
      }
      Thread.startVirtualThread(this::work);
    }

    void onChange(String node, boolean deleted) {
      synchronized (this) {
        if (changed.size() >= LIMITS.eventsMax()) {
          changed.clear();
          missed = true;
        }
        changed.merge(node, deleted, Boolean::logicalOr);
      }
      wake();
    }

    void onReturn() {
      synchronized (this) {
        missed = true;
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

    /// Reads what was changed, until there is nothing more.
    private void work() {
      Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
      try {
        while (true) {
          boolean again;
          Map<String, Boolean> nodes;
          synchronized (this) {
            again = missed;
            nodes = new LinkedHashMap<>(changed);
            missed = false;
            changed.clear();
            if (ended || (!again && nodes.isEmpty())) {
              working = false;
              return;
            }
          }
          try {
            Call call = calls.get();
            if (again) {
              call.watch(path);
              resync(call.now());
            } else {
              tell(read(nodes, call));
            }
            backoff.reset();
          } catch (KvStoreFailed _) {
            synchronized (this) {
              missed = true;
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
      List<String> nodes = List.copyOf(deletions.keySet());
      List<KvItem> items = new ArrayList<>();
      for (int at = 0; at < nodes.size(); at += TOGETHER) {
        List<String> keys = nodes.subList(at, Math.min(nodes.size(), at + TOGETHER));
        Set<String> all = new LinkedHashSet<>(keys);
        keys.forEach(key -> all.addAll(space.above(key)));
        Map<String, @Nullable Node> read = call.nodes(all);
        for (String key : keys) {
          Node node = read.get(key);
          if (node != null) {
            items.add(space.item(space.key(key), node));
          } else if (deletions.getOrDefault(key, false)) {
            items.add(deleted(key, read));
          }
        }
      }
      return items;
    }

    private KvItem deleted(String key, Map<String, @Nullable Node> read) {
      List<@Nullable Node> above = new ArrayList<>();
      for (String directory : space.above(key)) {
        above.add(read.get(directory));
      }
      return new KvItem(space.key(key), Call.NO_BYTES, 0, Reading.removed(above), 0, 0);
    }

    private void tell(List<KvItem> read) {
      synchronized (this) {
        long known = held.isEmpty() ? 0 : held.getLast().revision();
        if (changed.isEmpty() && !missed) {
          known = Long.MAX_VALUE;
        }
        held.addAll(read);
        held.sort(IN_ORDER);
        List<KvItem> later = new ArrayList<>();
        long before = told;
        KvItem last = null;
        for (KvItem item : held) {
          if (last != null && IN_ORDER.compare(last, item) == 0) {
            continue; // It was read again for a later change.
          }
          last = item;
          if (item.revision() > known) {
            later.add(item);
          } else if (item.revision() > before) {
            told = item.revision();
            backlog.add(new KvEvent(item));
          }
        }
        held = later;
        if (backlog.events() > LIMITS.eventsMax() || backlog.bytes() > BYTES_MAX) {
          backlog.resync(told);
        }
      }
      offer();
    }

    private void resync(long now) {
      synchronized (this) {
        held.clear();
        told = now;
        backlog.resync(now);
      }
      offer();
    }

    private void offer() {
      CompletableFuture<List<WatchNotice>> waits;
      List<WatchNotice> notices;
      synchronized (this) {
        waits = asked;
        if (waits == null || !backlog.waits()) {
          return;
        }
        asked = null;
        notices = backlog.take(TAKEN_MAX);
      }
      waits.complete(notices);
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
        asked = answer;
      }
      offer();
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
        // It ends with its session.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      // Others that have begun in the meantime begin again.
      watches.stream().filter(watch -> watch.path.equals(path)).forEach(Watch::onReturn);
    }

    void close() {
      CompletableFuture<List<WatchNotice>> waits;
      synchronized (this) {
        ended = true;
        waits = asked;
        asked = null;
      }
      if (waits != null) {
        waits.completeExceptionally(new IllegalStateException("the watch has ended"));
      }
    }
  }
}
