package dev.dcore.node.store;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.node.UpdateWatch;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies backpressure to a watch that is streamed over HTTP as JSON. Thousands of watchers may
/// receive the same update at once, or each a different one from the history. So a poll reserves
/// server memory before it encodes an update, and before it takes a large one from the replica. If
/// the reservation times out, the watch is closed rather than skipping the update, and the client
/// resumes it. Confined to the request's thread, except for [#close].
public final class PacedUpdates extends UpdateWatch {
  /// The estimated peak memory for encoding an update as JSON, as a multiple of the update's size.
  private static final int ENCODING_FACTOR = 4;

  /// The estimated JSON overhead per key for field names and numeric fields, in bytes.
  private static final int ITEM_OVERHEAD_BYTES = 128;

  private final BatchedWatch watch;
  private final Request request;

  /// @param watch a watch of [StoredKeyValues]
  public PacedUpdates(UpdateWatch watch, Request request) {
    this.watch = (BatchedWatch) watch;
    this.request = request;
  }

  @Override
  public @Nullable KvUpdate poll(Duration timeout) throws InterruptedException {
    try {
      reserve(0); // Writing the last update has released its memory, unless a filter dropped it.
      KvUpdate next = watch.isClosed() ? null : watch.poll(timeout, Batch.SMALL_BYTES);
      if (next instanceof KvUpdate.Changes(long _, List<KvChange> changes)) {
        reserve(bytes(changes));
      }
      for (long needed; next == null && !watch.isClosed() && (needed = watch.neededBytes()) > 0; ) {
        reserve(0); // Requests that wait for more memory while they hold some could deadlock.
        reserve(needed);
        next = watch.poll(timeout, needed);
      }
      return next;
    } catch (RequestRefused _) {
      close();
      return null;
    }
  }

  /// Resizes the request's reservation, and waits for the memory if necessary.
  private void reserve(long updateBytes) throws RequestRefused, InterruptedException {
    request.expectAnswer((int) Math.min(Integer.MAX_VALUE, ENCODING_FACTOR * updateBytes));
  }

  private static long bytes(List<KvChange> changes) {
    long bytes = 0;
    for (KvChange change : changes) {
      bytes += bytes(change.item()) + change.previous().map(PacedUpdates::bytes).orElse(0L);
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
  }
}
