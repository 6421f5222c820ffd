package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.UpdateWatch;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Adapts a store's watch, which delivers batches asynchronously, to a blocking API that returns
/// one update at a time. The next batch is requested only when a poll finds the buffer empty, so at
/// most one batch is buffered, however slow the caller is. Thread-safe.
public final class BatchedWatch extends UpdateWatch {
  private final KeyRange range;
  private final KvStore.Batches<KvUpdate> updates;
  private final Scheduler scheduler;
  private final Object lock = new Object();

  // The updates that have not been polled yet. This field and those below are modified only while
  // holding `lock`, which is notified when a batch arrives or the watch closes.
  private final Deque<KvUpdate> buffered = new ArrayDeque<>();
  private final Backoff backoff;
  private boolean requestInFlight;

  /// The limit that the next update needs, if it exceeded that of the last request, or else 0.
  private volatile long neededBytes;

  /// The earliest time for the next request. It is moved into the future when an overloaded node
  /// rejects a request.
  private long retryNanos;

  private volatile boolean closed;

  /// The failure that closed the watch, or null if there was none.
  private volatile @Nullable Throwable closedBy;

  BatchedWatch(KeyRange range, KvStore.Batches<KvUpdate> updates, Scheduler scheduler) {
    this.range = range;
    this.updates = updates;
    this.scheduler = scheduler;
    this.backoff = scheduler.backoff(Duration.ofMillis(20), Duration.ofMillis(500));
    this.retryNanos = scheduler.nanoTime();
  }

  @Override
  public long revision() {
    return updates.position();
  }

  @Override
  public @Nullable KvUpdate poll(Duration timeout) throws InterruptedException {
    return poll(timeout, Long.MAX_VALUE);
  }

  /// Whether the updates come from this node's history, and so can be read again.
  boolean isOnReplica() {
    return updates instanceof ReplicaUpdates;
  }

  long neededBytes() {
    return neededBytes;
  }

  boolean hasBuffered() {
    synchronized (lock) {
      return !buffered.isEmpty();
    }
  }

  /// Buffers no more than `bytesMax`, if the store can limit its batches. Returns null at once if
  /// [#neededBytes] is larger.
  @Nullable KvUpdate poll(Duration timeout, long bytesMax) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long startNanos = scheduler.nanoTime();
    synchronized (lock) {
      while (true) {
        KvUpdate next = buffered.poll();
        if (next != null || closed || neededBytes > bytesMax) {
          return next;
        }
        long now = scheduler.nanoTime();
        long remainingNanos = TimeUnit.NANOSECONDS.convert(timeout) - (now - startNanos);
        if (!requestInFlight && now - retryNanos >= 0) {
          requestInFlight = true;
          neededBytes = 0;
          var _ = request(bytesMax).whenComplete(this::onBatch); // It may fail at once.
        } else if (remainingNanos <= 0) {
          return null;
        } else if (requestInFlight) {
          boolean _ =
              scheduler.await(
                  lock, remainingNanos, () -> !requestInFlight || closed || !buffered.isEmpty());
        } else {
          boolean _ =
              scheduler.await(lock, Math.min(remainingNanos, retryNanos - now), () -> closed);
        }
      }
    }
  }

  private CompletableFuture<Batch<KvUpdate>> request(long bytesMax) {
    return updates instanceof ReplicaUpdates replica
        ? replica.next(bytesMax)
        : updates.next().thenApply(items -> new Batch<>(items, 0));
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public String closeReason() {
    Throwable failure = closedBy;
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  @Override
  public void close() {
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      lock.notifyAll();
    }
    updates.end();
  }

  private void onBatch(@Nullable Batch<KvUpdate> batch, @Nullable Throwable failure) {
    synchronized (lock) {
      requestInFlight = false;
      if (batch != null) {
        for (KvUpdate each : batch.items()) {
          KvUpdate watched = UserKeys.watched(range, each);
          if (watched != null) {
            buffered.add(watched);
          }
        }
        neededBytes = batch.neededBytes();
        backoff.reset();
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause instanceof TooManyRequests) {
        // The pending updates stay at the replica, so a retry loses nothing.
        retryNanos = scheduler.nanoTime() + backoff.next().toNanos();
      } else if (cause != null && !closed) {
        closedBy = cause; // Set before `closed`, because both are read without the lock.
        closed = true;
      }
      lock.notifyAll();
    }
  }

  /// Adapts an [UpdateWatch] to the simpler [KeyWatch] interface. The underlying watch must have
  /// been opened without progress reports.
  public static final class Plain extends KeyWatch {
    private final UpdateWatch updates;

    Plain(UpdateWatch updates) {
      this.updates = updates;
    }

    @Override
    public long revision() {
      return updates.revision();
    }

    @Override
    public @Nullable WatchNotice poll(Duration timeout) throws InterruptedException {
      KvUpdate next = updates.poll(timeout);
      return next == null ? null : PlainNotices.notice(next);
    }

    @Override
    public boolean isClosed() {
      return updates.isClosed();
    }

    @Override
    public String closeReason() {
      return updates.closeReason();
    }

    @Override
    public void close() {
      updates.close();
    }
  }
}
