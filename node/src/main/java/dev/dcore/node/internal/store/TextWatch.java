package dev.dcore.node.internal.store;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyChange;
import dev.dcore.node.KeyValues;
import dev.dcore.node.UpdateWatch;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A watch on a key prefix that delivers a snapshot of the keys, followed by each later change.
/// Thread-safe.
///
/// No change is lost, because the underlying watch starts before the snapshot (a [Listing]) is
/// read. No change is repeated, because changes that the snapshot already contains are skipped. If
/// the underlying watch ends, as when a client's agent fails, this class opens a new one and
/// delivers a new snapshot. While the node's replica is stopped, it polls the keys instead.
public final class TextWatch implements Watch<KeyChange> {
  private final KeyValues store;
  private final byte[] prefix;
  private final Scheduler scheduler;
  private volatile Watch<KvUpdate> updates;
  private volatile boolean closed;
  private volatile CompletableFuture<Listing> snapshotFuture;

  // The fields below are guarded by the lock.
  private final ReentrantLock lock = new ReentrantLock();
  private final Backoff backoff;
  private final Deque<KeyChange> ready = new ArrayDeque<>();

  /// The revision of the last snapshot, or null while a new snapshot is being read.
  private @Nullable Long snapshotRevision;

  /// The last snapshot, as long as no underlying watch follows it.
  private KeyChange.@Nullable Snapshot polled;

  private TextWatch(StoredKeyValues store, byte[] prefix) throws GroupFailed, InterruptedException {
    this.store = store;
    this.prefix = prefix;
    this.updates = Utf8KeyValues.await(subscribe());
    this.scheduler = store.scheduler();
    this.backoff = scheduler.backoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    this.snapshotFuture = scheduler.supply(this::list);
  }

  /// Opens a watch, and waits until its first snapshot has been read.
  static TextWatch open(StoredKeyValues store, byte[] prefix)
      throws GroupFailed, InterruptedException {
    TextWatch watch = new TextWatch(store, prefix);
    try {
      Utf8KeyValues.await(watch.snapshotFuture);
      return watch;
    } catch (GroupFailed | InterruptedException | RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  /// Starts a watch of the changes to the prefix from now on.
  private CompletableFuture<UpdateWatch> subscribe() {
    return store.watch(new KvWatch(KeyRange.ofPrefix(prefix), 0), WatchOptions.NONE);
  }

  @Override
  public @Nullable KeyChange poll(Duration timeout) throws InterruptedException {
    long startNanos = scheduler.nanoTime();
    long nanos = TimeUnit.NANOSECONDS.convert(timeout);
    if (!lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
      return null;
    }
    try {
      while (ready.isEmpty()) {
        long remainingNanos = Math.max(0, nanos - (scheduler.nanoTime() - startNanos));
        if (!(snapshotRevision == null
            ? awaitListing(remainingNanos)
            : awaitUpdate(snapshotRevision, remainingNanos))) {
          return null;
        }
      }
      return ready.poll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    updates.close();
    snapshotFuture.cancel(false);
  }

  /// Waits for the next update, and queues the changes that the snapshot lacks. Starts a new
  /// snapshot if changes were missed.
  ///
  /// @return false on timeout, or if the watch has ended
  private boolean awaitUpdate(long listed, long nanos) throws InterruptedException {
    switch (updates.poll(Duration.ofNanos(nanos))) {
      case null -> {
        if (closed || !updates.isClosed()) {
          return false;
        }
        reloadSnapshotAfter(backoff.next());
      }
      case KvUpdate.Changes(long _, List<KvChange> changes) -> {
        polled = null;
        changes.stream()
            .filter(each -> each.item().revision() > listed)
            .map(TextWatch::change)
            .forEach(ready::add);
      }
      case KvUpdate.Progress _ -> {}
      case KvUpdate.Resync(long revision) -> {
        if (revision > listed) {
          reloadSnapshotAfter(Duration.ZERO);
        }
      }
    }
    return true;
  }

  /// Waits for the snapshot that is being read, and queues it. After a transient failure, schedules
  /// another read.
  ///
  /// @return false on timeout, or if the watch has ended
  private boolean awaitListing(long nanos) throws InterruptedException {
    try {
      Listing listing = snapshotFuture.get(nanos, TimeUnit.NANOSECONDS);
      KeyChange.Snapshot snapshot = new KeyChange.Snapshot(listing.keys());
      if (!snapshot.equals(polled)) {
        ready.add(snapshot);
      }
      snapshotRevision = listing.revision();
      polled = updates.isClosed() ? snapshot : null;
      if (polled == null) {
        backoff.reset();
      }
      return true;
    } catch (TimeoutException | CancellationException _) {
      return false;
    } catch (ExecutionException e) {
      if (Failures.causeOf(e) instanceof Coded failed
          && (failed.code().retryable()
              || failed.code().indeterminate()
              || MachineWatches.meansNoReplica(failed.code())
              || failed.code() == ErrorCode.COMPACTED)) {
        reloadSnapshotAfter(backoff.next());
        return true;
      }
      if (!closed && !(Failures.causeOf(e) instanceof IllegalStateException)) {
        LoggerFactory.getLogger(TextWatch.class)
            .warn("a key watch failed and is closed: {}", Failures.lineOf(Failures.causeOf(e)));
      }
      close();
      return false;
    }
  }

  private void reloadSnapshotAfter(Duration pause) {
    snapshotRevision = null;
    snapshotFuture =
        scheduler.supply(
            () -> {
              scheduler.sleep(pause);
              resubscribe();
              return list();
            });
    if (isClosed()) {
      snapshotFuture.cancel(false);
    }
  }

  /// Reopens the underlying watch if it has ended. This must run before the keys are read, so that
  /// no change falls between the read and the watch.
  private void resubscribe() {
    if (updates.isClosed() && !closed) {
      try {
        updates = subscribe().join();
      } catch (CompletionException e) {
        if (!MachineWatches.meansNoReplica(ErrorCode.of(e))) {
          throw e;
        }
      }
      if (closed) {
        updates.close();
      }
    }
  }

  private Listing list() throws InterruptedException {
    try {
      return Listing.read(store, prefix);
    } catch (ExecutionException e) {
      throw new CompletionException(Failures.causeOf(e));
    }
  }

  private static KeyChange change(KvChange change) {
    KvItem item = change.item();
    return change.deleted()
        ? new KeyChange.Deleted(Texts.of(item.key()), item.revision())
        : new KeyChange.Put(Texts.of(item.key()), Texts.of(item.value()), item.revision());
  }
}
