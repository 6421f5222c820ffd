package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.Pass;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A watch that is streamed over HTTP as JSON. It omits the keys that the caller may not read, and
/// applies backpressure.
///
/// Thousands of watchers may receive the same update at once, or each a different one from the
/// history. So a poll reserves server memory before it encodes an update, and before it takes a
/// large one from the replica. If the reservation times out, the watch is closed rather than
/// skipping the update, and the client resumes it. If the server drops an update that the client is
/// not reading, the watch reads it again from the history. Confined to the request's thread, except
/// for [#close].
public final class PacedUpdates implements Watch<KvUpdate> {
  /// The estimated peak memory for encoding an update as JSON, as a multiple of the update's size.
  private static final int ENCODING_FACTOR = 4;

  /// The estimated JSON overhead per key for field names and numeric fields, in bytes.
  private static final int ITEM_OVERHEAD_BYTES = 128;

  /// The limit of a busy watcher's polls. With small ones, a backlog takes many round trips.
  private static final long READ_AHEAD_BYTES = 256 << 10;

  /// What all paced watches of a node share.
  ///
  /// @param readAhead has a permit for each watcher that may read ahead
  /// @param turn lets one watcher at a time wait for memory, so that writes do not queue behind all
  /// @param updateBytesMax the largest update whose encoding fits in the heap
  record Shared(Semaphore readAhead, Semaphore turn, long updateBytesMax) {
    Shared(MemoryBudget budget) {
      this(
          new Semaphore((int) (budget.clientBytes() / 16 / READ_AHEAD_BYTES)),
          new Semaphore(1, true),
          budget.heapBytes() / 8);
    }
  }

  private final StoredKeyValues keys;
  private final KvWatch watched;
  private final WatchOptions options;
  private final AllowedKeys allowed;
  private final Request request;
  private final Shared shared;
  private final AtomicBoolean readsAhead = new AtomicBoolean();

  /// Replaced only while holding this object's lock, so that [#close] cannot miss the successor.
  private volatile BatchedWatch watch;

  private long lastRevision;

  /// The size of the updates that have been returned from the current batch.
  private long batchBytes;

  /// Opens the watch for the caller of the current request.
  PacedUpdates(
      StoredKeyValues keys, KvWatch watched, WatchOptions options, Request request, Shared shared)
      throws RequestRefused {
    this.keys = keys;
    this.watched = watched;
    this.options = options;
    this.allowed = new AllowedKeys(keys.store(), Pass.current().rights());
    this.request = request;
    this.shared = shared;
    this.watch = await(openFrom(watched.from()));
    if (watch.isOnReplica()) {
      request.onEventDropped(this::rewind);
    }
  }

  private CompletableFuture<BatchedWatch> openFrom(long revision) {
    return keys.open(new KvWatch(watched.range(), revision), options);
  }

  private void rewind() {
    BatchedWatch next;
    try {
      next = openFrom(lastRevision).join();
    } catch (CompletionException _) {
      close();
      return;
    }
    synchronized (this) {
      if (watch.isClosed()) {
        next.close();
      } else {
        watch.close();
        watch = next;
      }
    }
  }

  @Override
  public @Nullable KvUpdate poll(Duration timeout) throws InterruptedException {
    long startNanos = keys.scheduler().nanoTime();
    Duration remaining = timeout;
    do {
      KvUpdate next = pollUnfiltered(remaining);
      if (next == null) {
        return null;
      }
      next = allowed.allowed(next); // A second variable would retain it during the next poll.
      if (next != null) {
        return next;
      }
      remaining = timeout.minusNanos(keys.scheduler().nanoTime() - startNanos);
    } while (remaining.isPositive());
    return null;
  }

  private @Nullable KvUpdate pollUnfiltered(Duration timeout) throws InterruptedException {
    try {
      reserve(0); // Writing the last update has released its memory, unless it was filtered out.
      KvUpdate next = watch.isClosed() ? null : take(timeout, nextLimit());
      reserve(bytes(next));
      for (long needed; next == null && !watch.isClosed() && (needed = watch.neededBytes()) > 0; ) {
        reserve(0); // Requests that wait for more memory while they hold some could deadlock.
        reserve(needed);
        next = take(timeout, needed);
      }
      batchBytes += bytes(next);
      lastRevision = next == null ? lastRevision : next.revision();
      return next;
    } catch (RequestRefused _) {
      close();
      return null;
    }
  }

  private @Nullable KvUpdate take(Duration timeout, long bytesMax) throws InterruptedException {
    KvUpdate next = watch.poll(timeout, bytesMax);
    return next != null && bytes(next) > shared.updateBytesMax
        ? new KvUpdate.Resync(next.revision())
        : next;
  }

  /// A watcher reads ahead if its last batch would have filled half of a small one.
  private long nextLimit() {
    if (!watch.hasBuffered()) {
      stopReadingAhead();
      readsAhead.set(batchBytes >= Batch.SMALL_BYTES / 2 && shared.readAhead.tryAcquire());
      batchBytes = 0;
    }
    return readsAhead.get() ? READ_AHEAD_BYTES : Batch.SMALL_BYTES;
  }

  private void stopReadingAhead() {
    if (readsAhead.getAndSet(false)) {
      shared.readAhead.release();
    }
  }

  /// Resizes the request's reservation, and waits for the memory if necessary.
  private void reserve(long updateBytes) throws RequestRefused, InterruptedException {
    int bytes = (int) Math.min(Integer.MAX_VALUE, ENCODING_FACTOR * updateBytes);
    if (bytes <= Batch.SMALL_BYTES) {
      request.expectAnswer(0);
    } else if (shared.turn.tryAcquire(HttpLimits.DEFAULT.stallWait().toNanos(), NANOSECONDS)) {
      try {
        request.expectAnswer(bytes);
      } finally {
        shared.turn.release();
      }
    } else {
      throw new RequestRefused(503, "too many watchers are waiting for memory");
    }
  }

  private static long bytes(@Nullable KvUpdate update) {
    long bytes = 0;
    if (update instanceof KvUpdate.Changes(long _, List<KvChange> changes)) {
      for (KvChange change : changes) {
        bytes += bytes(change.item()) + change.previous().map(PacedUpdates::bytes).orElse(0L);
      }
    }
    return bytes;
  }

  private static long bytes(KvItem item) {
    return (long) ITEM_OVERHEAD_BYTES + item.key().length + item.value().length;
  }

  /// Whether a poll would take an update from the current batch. The caller's rights may hide it.
  public boolean hasBuffered() {
    return watch.hasBuffered();
  }

  /// See [dev.dcore.node.UpdateWatch#revision].
  public long revision() {
    return watch.revision();
  }

  @Override
  public boolean isClosed() {
    return watch.isClosed();
  }

  @Override
  public synchronized void close() {
    watch.close();
    stopReadingAhead();
  }
}
