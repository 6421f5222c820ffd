package dev.dcore.io.coordinators;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Limits the number of watches that one program opens while it waits for locks and barriers. A
/// program may wait for thousands of locks, but it cannot open a watch for each: the store limits
/// the number of watches, and each long-lived watch occupies a connection to a server.
///
/// The first few waiters each get a dedicated watch in the store. Further waiters share one watch
/// on all keys of the same kind, such as all lock keys, and the changes are filtered locally. The
/// waiters for one semaphore all watch the same keys, so they share even a dedicated watch.
///
/// Invariant: a watcher receives every change in its range from its start revision on, or a
/// [WatchNotice.Resync], which tells it to read the range again. Thread-safe.
final class SharedWatches {
  /// Maximum number of dedicated (unshared) watches. A shared watch also receives the changes to
  /// all other programs' locks, so sharing pays off only if there are many waiters.
  static final int DEDICATED_MAX = 16;

  /// Maximum number of notices buffered for a watcher that is slow or starts at a past revision. A
  /// watcher that needs older notices gets a resync.
  private static final int NOTICES_MAX = 256;

  /// How long a semaphore's watch stays open without a watcher. At a busy semaphore the next waiter
  /// comes within this time, and a new watch would cost more than its whole wait.
  private static final Duration QUEUE_LINGER = Duration.ofMillis(100);

  /// How long a semaphore's watch accepts new watchers. Without this limit, a steady stream of
  /// waiters would keep using a watch that has failed silently.
  private static final long QUEUE_AGE_NANOS_MAX = 10_000_000_000L;

  private final KvStore store;
  private final Map<String, SharedWatch> byPrefix = new HashMap<>();

  /// The number of dedicated watches that are open or opening.
  private int dedicatedCount;

  SharedWatches(KvStore store) {
    this.store = store;
  }

  /// Like [KvStore#watch], but all keys in the range must be of the same kind ([Names#kind]).
  synchronized CompletableFuture<KvStore.Notices> watch(KvWatch watch) {
    return dedicatedCount < DEDICATED_MAX
        ? openDedicated(watch)
        : share(Names.kind(watch.range().from()), watch, false);
  }

  /// Like [#watch], for all keys with the prefix of a semaphore.
  synchronized CompletableFuture<KvStore.Notices> watchQueue(KvWatch watch) {
    String prefix = Names.text(watch.range().from());
    SharedWatch existing = byPrefix.get(prefix);
    if (existing != null && System.nanoTime() - existing.createdNanos > QUEUE_AGE_NANOS_MAX) {
      byPrefix.remove(prefix);
    }
    return dedicatedCount < DEDICATED_MAX || byPrefix.containsKey(prefix)
        ? share(prefix, watch, true)
        : watch(watch);
  }

  private CompletableFuture<KvStore.Notices> openDedicated(KvWatch watch) {
    dedicatedCount++;
    return store
        .watchBriefly(watch)
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                releaseDedicated();
              }
            })
        .thenApply(DedicatedWatch::new);
  }

  /// Joins the shared watch on a prefix, and opens it if necessary.
  private CompletableFuture<KvStore.Notices> share(String prefix, KvWatch watch, boolean isQueue) {
    SharedWatch existing = byPrefix.get(prefix);
    SharedWatch shared =
        existing == null ? new SharedWatch(prefix, watch.from(), isQueue) : existing;
    Watcher watcher = new Watcher(shared, watch);
    shared.add(watcher);
    if (existing == null) {
      byPrefix.put(prefix, shared);
      KvWatch all = new KvWatch(KeyRange.ofPrefix(Bytes.utf8(prefix)), watch.from());
      var _ = (isQueue ? openDedicated(all) : store.watch(all)).whenComplete(shared::onOpened);
    }
    return shared.opened.thenApply(_ -> watcher);
  }

  private synchronized void releaseDedicated() {
    dedicatedCount--;
  }

  /// A dedicated watch, which frees its slot when it ends.
  private final class DedicatedWatch implements KvStore.Notices {
    private final KvStore.Notices notices;
    private final AtomicBoolean ended = new AtomicBoolean();

    DedicatedWatch(KvStore.Notices notices) {
      this.notices = notices;
    }

    @Override
    public long position() {
      return notices.position();
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      return notices.next();
    }

    @Override
    public void end() {
      if (ended.compareAndSet(false, true)) {
        notices.end();
        releaseDedicated();
      }
    }
  }

  /// A single watch in the store that covers all keys with a prefix. It is closed when its last
  /// watcher leaves, or shortly afterwards if it lingers.
  private final class SharedWatch {
    private final String prefix;
    private final long from;
    private final boolean lingers;
    private final long createdNanos = System.nanoTime();
    private final CompletableFuture<KvStore.Notices> opened = new CompletableFuture<>();
    private final Set<Watcher> watchers = new LinkedHashSet<>();
    private final Deque<WatchNotice> recent = new ArrayDeque<>();

    /// Changes up to this revision cannot be replayed from [#recent].
    private long evictedThrough;

    /// Whether a thread is waiting to close this watch.
    private boolean isLingering;

    SharedWatch(String prefix, long from, boolean lingers) {
      this.lingers = lingers;
      this.prefix = prefix;
      this.from = from;
      this.evictedThrough = from - 1;
    }

    private void onOpened(KvStore.Notices notices, @Nullable Throwable failure) {
      synchronized (SharedWatches.this) {
        if (failure != null) {
          byPrefix.remove(prefix, this);
          opened.completeExceptionally(failure);
          return;
        }
        // A start revision of 0 means "from now on", so the actual revision is known only at this
        // point.
        if (from == 0) {
          evictedThrough = notices.position();
          watchers.forEach(this::catchUp);
        }
        opened.complete(notices);
        requestBatch(notices);
      }
    }

    /// Requests the next notices. The callback is asynchronous, because notices that are already
    /// available would otherwise cause unbounded recursion.
    private void requestBatch(KvStore.Notices notices) {
      var _ =
          notices
              .next()
              .whenCompleteAsync(
                  (batch, failure) -> onBatch(notices, batch, failure), Thread::startVirtualThread);
    }

    private void onBatch(
        KvStore.Notices notices, List<WatchNotice> batch, @Nullable Throwable failure) {
      synchronized (SharedWatches.this) {
        if (failure != null) {
          byPrefix.remove(prefix, this);
          List.copyOf(watchers).forEach(watcher -> watcher.fail(failure));
          return;
        }
        for (WatchNotice notice : batch) {
          recent.add(notice);
          if (recent.size() > NOTICES_MAX) {
            evictedThrough = recent.remove().revision();
          }
          List.copyOf(watchers).forEach(watcher -> watcher.offer(notice));
        }
        requestBatch(notices);
      }
    }

    void add(Watcher watcher) {
      watchers.add(watcher);
      catchUp(watcher);
    }

    private void catchUp(Watcher watcher) {
      if (watcher.watch.from() != 0) {
        // The watcher ignores this resync unless it needs a revision that is no longer buffered.
        watcher.offer(new WatchNotice.Resync(evictedThrough));
        recent.forEach(watcher::offer);
      }
    }

    void remove(Watcher watcher) {
      if (!watchers.remove(watcher) || !watchers.isEmpty() || isLingering) {
        return;
      }
      if (lingers) {
        isLingering = true;
        Thread _ = Thread.startVirtualThread(this::linger);
      } else {
        close();
      }
    }

    private void linger() {
      try {
        Thread.sleep(QUEUE_LINGER);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // Closing early is harmless.
      }
      synchronized (SharedWatches.this) {
        isLingering = false;
        if (watchers.isEmpty()) {
          close();
        }
      }
    }

    private void close() {
      byPrefix.remove(prefix, this);
      opened.join().end();
    }
  }

  /// One waiter's filtered view of a shared watch.
  private final class Watcher implements KvStore.Notices {
    private final SharedWatch shared;
    private final KvWatch watch;
    private final List<WatchNotice> pending = new ArrayList<>();
    private @Nullable CompletableFuture<List<WatchNotice>> pendingNext;
    private @Nullable Throwable failure;

    Watcher(SharedWatch shared, KvWatch watch) {
      this.shared = shared;
      this.watch = watch;
    }

    /// Queues a notice, keeping only the events in this watcher's key range. Ignores notices from
    /// before the watcher's start revision.
    void offer(WatchNotice notice) {
      if (notice.revision() < watch.from()) {
        return;
      }
      WatchNotice filtered = notice;
      if (notice instanceof WatchNotice.Events(long revision, List<KvEvent> events)) {
        List<KvEvent> inRange =
            events.stream().filter(each -> watch.range().contains(each.item().key())).toList();
        if (inRange.isEmpty()) {
          return;
        }
        filtered = new WatchNotice.Events(revision, inRange);
      }
      if (pending.size() == NOTICES_MAX) {
        pending.clear();
        filtered = new WatchNotice.Resync(notice.revision());
      }
      pending.add(filtered);
      deliver();
    }

    void fail(Throwable cause) {
      failure = cause;
      deliver();
    }

    private void deliver() {
      CompletableFuture<List<WatchNotice>> next = pendingNext;
      if (next != null && !pending.isEmpty()) {
        List<WatchNotice> batch = List.copyOf(pending);
        pending.clear();
        pendingNext = null;
        next.complete(batch);
      } else if (next != null && failure != null) {
        pendingNext = null;
        next.completeExceptionally(failure);
      }
    }

    @Override
    public long position() {
      return shared.opened.join().position();
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      synchronized (SharedWatches.this) {
        CompletableFuture<List<WatchNotice>> next = new CompletableFuture<>();
        pendingNext = next;
        deliver();
        return next;
      }
    }

    @Override
    public void end() {
      synchronized (SharedWatches.this) {
        shared.remove(this);
        fail(new IllegalStateException("the watch has ended"));
      }
    }
  }
}
