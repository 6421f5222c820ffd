package dev.dcore.io.coordinators;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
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

/// The watches of one program's contenders. The first few each get a watch of the store. Further
/// ones share a watch of all keys of their kind, such as all locks, and are served from that.
///
/// A store has only so many watches, and each lasting watch of a client takes one of an agent's
/// connections. So a program that waits for thousands of locks does not use them up. Thread-safe.
final class SharedWatches {
  /// A shared watch also hears of the locks of all other programs, so it pays only for a crowd.
  static final int OWN_MAX = 16;

  /// Notices kept for a watcher that begins in the recent past, and for one that is slow. It gets a
  /// resync for older ones.
  private static final int NOTICES_MAX = 256;

  private final KvStore store;
  private final Map<String, Shared> byKind = new HashMap<>();
  private int own;

  SharedWatches(KvStore store) {
    this.store = store;
  }

  /// As [KvStore#watch], of keys of one kind of [Names].
  synchronized CompletableFuture<KvStore.Notices> watch(KvWatch watch) {
    if (own < OWN_MAX) {
      own++;
      return store
          .watchBriefly(watch)
          .whenComplete(
              (_, failure) -> {
                if (failure != null) {
                  releaseOwn();
                }
              })
          .thenApply(Own::new);
    }
    String kind = Names.kind(watch.range().from());
    Shared known = byKind.get(kind);
    Shared shared = known == null ? new Shared(kind, watch.from()) : known;
    Watcher watcher = new Watcher(shared, watch);
    shared.add(watcher);
    if (known == null) {
      byKind.put(kind, shared);
      shared.open();
    }
    return shared.begun.thenApply(_ -> watcher);
  }

  private synchronized void releaseOwn() {
    own--;
  }

  private final class Own implements KvStore.Notices {
    private final KvStore.Notices notices;
    private final AtomicBoolean ended = new AtomicBoolean();

    Own(KvStore.Notices notices) {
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
        releaseOwn();
      }
    }
  }

  /// The store's watch of one kind of keys. It ends with its last watcher.
  private final class Shared {
    private final String kind;
    private final long from;
    private final CompletableFuture<KvStore.Notices> begun = new CompletableFuture<>();
    private final Set<Watcher> watchers = new LinkedHashSet<>();
    private final Deque<WatchNotice> recent = new ArrayDeque<>();

    /// The last revision whose changes are not in [#recent] and will not come.
    private long forgotten;

    Shared(String kind, long from) {
      this.kind = kind;
      this.from = from;
      this.forgotten = from - 1;
    }

    void open() {
      var _ =
          store
              .watch(new KvWatch(KeyRange.ofPrefix(Bytes.utf8(kind)), from))
              .whenComplete(this::onBegun);
    }

    private void onBegun(KvStore.Notices notices, @Nullable Throwable failure) {
      synchronized (SharedWatches.this) {
        if (failure != null) {
          byKind.remove(kind, this);
          begun.completeExceptionally(failure);
          return;
        }
        if (from == 0) {
          forgotten = notices.position();
          watchers.forEach(this::catchUp);
        }
        begun.complete(notices);
        take(notices);
      }
    }

    /// Asynchronous, or notices that are ready at once would deepen the stack without end.
    private void take(KvStore.Notices notices) {
      var _ =
          notices
              .next()
              .whenCompleteAsync(
                  (taken, failure) -> onTaken(notices, taken, failure), Thread::startVirtualThread);
    }

    private void onTaken(
        KvStore.Notices notices, List<WatchNotice> taken, @Nullable Throwable failure) {
      synchronized (SharedWatches.this) {
        if (failure != null) {
          byKind.remove(kind, this);
          List.copyOf(watchers).forEach(watcher -> watcher.fail(failure));
          return;
        }
        for (WatchNotice notice : taken) {
          recent.add(notice);
          if (recent.size() > NOTICES_MAX) {
            forgotten = recent.remove().revision();
          }
          List.copyOf(watchers).forEach(watcher -> watcher.offer(notice));
        }
        take(notices);
      }
    }

    void add(Watcher watcher) {
      watchers.add(watcher);
      catchUp(watcher);
    }

    private void catchUp(Watcher watcher) {
      if (watcher.watch.from() != 0) {
        watcher.offer(new WatchNotice.Resync(forgotten));
        recent.forEach(watcher::offer);
      }
    }

    void remove(Watcher watcher) {
      if (watchers.remove(watcher) && watchers.isEmpty()) {
        byKind.remove(kind, this);
        begun.join().end();
      }
    }
  }

  /// One contender's part of a shared watch.
  private final class Watcher implements KvStore.Notices {
    private final Shared shared;
    private final KvWatch watch;
    private final List<WatchNotice> pending = new ArrayList<>();
    private @Nullable CompletableFuture<List<WatchNotice>> asked;
    private @Nullable Throwable failure;

    Watcher(Shared shared, KvWatch watch) {
      this.shared = shared;
      this.watch = watch;
    }

    /// Takes what concerns its keys and its revisions.
    void offer(WatchNotice notice) {
      if (notice.revision() < watch.from()) {
        return;
      }
      WatchNotice mine = notice;
      if (notice instanceof WatchNotice.Events(long revision, List<KvEvent> events)) {
        List<KvEvent> inRange =
            events.stream().filter(each -> watch.range().contains(each.item().key())).toList();
        if (inRange.isEmpty()) {
          return;
        }
        mine = new WatchNotice.Events(revision, inRange);
      }
      if (pending.size() == NOTICES_MAX) {
        pending.clear();
        mine = new WatchNotice.Resync(notice.revision());
      }
      pending.add(mine);
      answer();
    }

    void fail(Throwable cause) {
      failure = cause;
      answer();
    }

    private void answer() {
      CompletableFuture<List<WatchNotice>> next = asked;
      if (next != null && !pending.isEmpty()) {
        List<WatchNotice> taken = List.copyOf(pending);
        pending.clear();
        asked = null;
        next.complete(taken);
      } else if (next != null && failure != null) {
        asked = null;
        next.completeExceptionally(failure);
      }
    }

    @Override
    public long position() {
      return shared.begun.join().position();
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      synchronized (SharedWatches.this) {
        CompletableFuture<List<WatchNotice>> next = new CompletableFuture<>();
        asked = next;
        answer();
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
