package dev.dcore.node.store;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.memory.MemoryBudget;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.node.UpdateWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Applies backpressure to a watch that is streamed over HTTP as JSON. Thousands of watchers may
/// receive the same update at once, or each a different one from the history. So a poll reserves
/// server memory before it encodes an update, and before it takes a large one from the replica. If
/// the reservation times out, the watch is closed rather than skipping the update, and the client
/// resumes it. Confined to the request's thread, except for [#close].
final class PacedUpdates extends UpdateWatch {
  /// The estimated peak memory for encoding an update as JSON, as a multiple of the update's size.
  private static final int ENCODING_FACTOR = 4;

  /// The estimated JSON overhead per key for field names and numeric fields, in bytes.
  private static final int ITEM_OVERHEAD_BYTES = 128;

  /// The limit of a busy watcher's polls. With small ones, a backlog takes many round trips.
  private static final long READ_AHEAD_BYTES = 256 << 10;

  private final BatchedWatch watch;
  private final Request request;
  private final Semaphore readAheadPermits;
  private final AtomicBoolean readsAhead = new AtomicBoolean();

  /// The size of the updates that have been returned from the current batch.
  private long batchBytes;

  /// @param watch a watch of [StoredKeyValues]
  PacedUpdates(UpdateWatch watch, Request request, Semaphore readAheadPermits) {
    this.watch = (BatchedWatch) watch;
    this.request = request;
    this.readAheadPermits = readAheadPermits;
  }

  /// Returns permits for as many watchers as may read ahead at once.
  static Semaphore readAheadPermits(MemoryBudget budget) {
    return new Semaphore((int) (budget.clientBytes() / 16 / READ_AHEAD_BYTES));
  }

  @Override
  public @Nullable KvUpdate poll(Duration timeout) throws InterruptedException {
    try {
      reserve(0); // Writing the last update has released its memory, unless a filter dropped it.
      KvUpdate next = watch.isClosed() ? null : watch.poll(timeout, nextLimit());
      reserve(bytes(next));
      for (long needed; next == null && !watch.isClosed() && (needed = watch.neededBytes()) > 0; ) {
        reserve(0); // Requests that wait for more memory while they hold some could deadlock.
        reserve(needed);
        next = watch.poll(timeout, needed);
      }
      batchBytes += bytes(next);
      return next;
    } catch (RequestRefused _) {
      close();
      return null;
    }
  }

  /// A watcher reads ahead if its last batch would have filled half of a small one.
  private long nextLimit() {
    if (!watch.hasBuffered()) {
      stopReadingAhead();
      readsAhead.set(batchBytes >= Batch.SMALL_BYTES / 2 && readAheadPermits.tryAcquire());
      batchBytes = 0;
    }
    return readsAhead.get() ? READ_AHEAD_BYTES : Batch.SMALL_BYTES;
  }

  private void stopReadingAhead() {
    if (readsAhead.getAndSet(false)) {
      readAheadPermits.release();
    }
  }

  /// Resizes the request's reservation, and waits for the memory if necessary.
  private void reserve(long updateBytes) throws RequestRefused, InterruptedException {
    request.expectAnswer((int) Math.min(Integer.MAX_VALUE, ENCODING_FACTOR * updateBytes));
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

  @Override
  public long revision() {
    return watch.revision();
  }

  @Override
  public boolean isClosed() {
    return watch.isClosed();
  }

  @Override
  public String closeReason() {
    return watch.closeReason();
  }

  @Override
  public void close() {
    watch.close();
    stopReadingAhead();
  }
}
