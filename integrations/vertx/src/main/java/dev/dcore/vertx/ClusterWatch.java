package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.KeyWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a [ClusterView] up to date with the [Keys] under `live/`, which describe the running
/// Vert.x instances and their event bus consumers. The view first receives a snapshot of these
/// keys, and then every change.
///
/// A broken watch resumes from its last revision. If the store no longer has the changes since
/// then, a new snapshot is read. Thread-safe.
final class ClusterWatch {
  /// How long a lookup waits for the view to catch up before it uses stale data. Longer than a
  /// leader election.
  private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);

  /// An arbitrary timeout, since the watch is polled in a loop.
  private static final Duration POLL = Duration.ofHours(1);

  private final KeyValues store;
  private final Keys keys;
  private final ClusterView view;
  private final Executor loop;
  private final Threads threads;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();

  /// Confined to the thread that calls [#follow].
  private boolean needsSnapshot = true;

  // The latest store revision that was applied to the view. Guarded by `this`, as is `lookups`.
  private long appliedRevision;

  /// The lookups that are waiting for the next read of the store, or null if no thread is serving
  /// lookups.
  private @Nullable List<Runnable> lookups;

  ClusterWatch(KeyValues store, Keys keys, ClusterView view, Executor loop, Threads threads) {
    this.threads = threads;
    this.store = store;
    this.keys = keys;
    this.view = view;
    this.loop = loop;
  }

  /// Completes when the view has its first snapshot.
  CompletableFuture<Void> loaded() {
    return loaded;
  }

  /// Applies changes to the view until the watch breaks or a new snapshot is needed.
  void follow() throws DcoreException, InterruptedException {
    if (needsSnapshot) {
      // The snapshot is read in pages, and later pages may include changes made after `revision`.
      // The watch delivers those changes again, which is harmless.
      List<KvItem> items = new ArrayList<>();
      long revision = Pages.read(store, keys.live(), items::add);
      apply(revision, () -> view.onSnapshot(revision, items));
      needsSnapshot = false;
      loaded.complete(null);
    }
    try (KeyWatch watch = open()) {
      while (!needsSnapshot) {
        switch (watch.poll(POLL)) {
          case WatchNotice.Events(long revision, List<KvEvent> events) ->
              apply(revision, () -> view.onEvents(revision, events));
          case WatchNotice.Resync _ -> needsSnapshot = true;
          case null -> {
            if (watch.isClosed()) {
              throw new DcoreException(ErrorCode.UNAVAILABLE, watch.closeReason());
            }
          }
        }
      }
    }
  }

  private KeyWatch open() throws DcoreException, InterruptedException {
    CompletableFuture<KeyWatch> opening = store.watch(keys.live(), appliedRevision() + 1);
    try {
      return Dcore.await(opening);
    } catch (InterruptedException e) {
      var _ = opening.thenAccept(KeyWatch::close);
      throw e;
    }
  }

  /// Applies a change on the view's thread, `loop`, and waits for it. The wait provides
  /// backpressure, so that changes queue in the store instead of in memory.
  private void apply(long revision, Runnable change) throws DcoreException, InterruptedException {
    Dcore.await(CompletableFuture.runAsync(change, loop));
    synchronized (this) {
      appliedRevision = revision;
      notifyAll();
    }
  }

  private synchronized long appliedRevision() {
    return appliedRevision;
  }

  /// Runs `lookup`, a query of the view, on the view's thread. It first waits until the view
  /// reflects everything that was written before this call. Concurrent lookups share one read of
  /// the store.
  synchronized void whenCurrent(Runnable lookup) {
    if (lookups == null) {
      lookups = new ArrayList<>();
      Thread _ = threads.start("lookups", this::serveLookups);
    }
    lookups.add(lookup);
  }

  private void serveLookups() {
    for (List<Runnable> batch = takeLookups(); !batch.isEmpty(); batch = takeLookups()) {
      try {
        catchUp(System.nanoTime() + CATCH_UP_MAX.toNanos());
      } catch (DcoreException | InterruptedException | RuntimeException _) {
        // The store is unavailable. Use the stale view, so that the event bus keeps working.
      }
      batch.forEach(loop::execute);
    }
  }

  private synchronized List<Runnable> takeLookups() {
    List<Runnable> batch = lookups == null ? List.of() : lookups;
    lookups = batch.isEmpty() ? null : new ArrayList<>();
    return batch;
  }

  /// Waits until the view is current, or until `deadlineNanos`. Each Vert.x instance has a member
  /// key, which it rewrites with every change that it publishes. So the view is current once it has
  /// reached the highest revision of any member key.
  private void catchUp(long deadlineNanos) throws DcoreException, InterruptedException {
    var read = store.list(keys.members(), null, Pages.KEYS, ReadLevel.LINEARIZABLE);
    long latest =
        Threads.await(read, deadlineNanos).items().stream()
            .mapToLong(KvItem::revision)
            .max()
            .orElse(0);
    synchronized (this) {
      while (appliedRevision < latest && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    }
  }
}
