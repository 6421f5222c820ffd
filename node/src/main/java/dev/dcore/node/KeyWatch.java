package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.retry.Backoff;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Changes of replicated keys, as this node's replica applies them: every change from the first
/// revision on, once, in order, and all of a revision together; or a [WatchNotice.Resync], after
/// which the watcher reads the keys and continues after the revision that it read. There is no gap
/// that it is not told of.
///
/// The changes that wait are bounded at the replica; a slow watcher is told to resync. A watch that
/// was cut off, as by the end of this node, can resume at any other from the revision after the
/// last one.
public final class KeyWatch implements Watch<WatchNotice> {
  private final KvStore.Notices notices;
  private final Scheduler scheduler;
  private final Object lock = new Object();

  // The fields below are changed only with the lock, which is notified of each change.
  private final Deque<WatchNotice> taken = new ArrayDeque<>();
  private final Backoff backoff;
  private boolean asked;

  /// No request is sent before this time, because the node had too many.
  private long retryNanos;

  private volatile boolean closed;
  private volatile String closeReason = "";

  KeyWatch(KvStore.Notices notices, Scheduler scheduler) {
    this.notices = notices;
    this.scheduler = scheduler;
    this.backoff = scheduler.backoff(Duration.ofMillis(20), Duration.ofMillis(500));
    this.retryNanos = scheduler.nanoTime();
  }

  /// The revision of this node's state when the watch began; one that begins at 0 hears of the
  /// changes after it.
  public long position() {
    return notices.position();
  }

  @Override
  public @Nullable WatchNotice poll(Duration timeout) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long begun = scheduler.nanoTime();
    synchronized (lock) {
      while (true) {
        WatchNotice next = taken.poll();
        if (next != null || closed) {
          return next;
        }
        long now = scheduler.nanoTime();
        long left = TimeUnit.NANOSECONDS.convert(timeout) - (now - begun);
        if (!asked && now - retryNanos >= 0) {
          asked = true;
          var _ = notices.next().whenComplete(this::onTaken); // It may fail at once.
        } else if (left <= 0) {
          return null;
        } else if (asked) {
          boolean _ = scheduler.await(lock, left, () -> !asked || closed || !taken.isEmpty());
        } else {
          boolean _ = scheduler.await(lock, Math.min(left, retryNanos - now), () -> closed);
        }
      }
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  /// Why the watch has ended though it was not closed, in one sentence, or empty.
  public String closeReason() {
    return closeReason;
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
    notices.end();
  }

  private void onTaken(@Nullable List<WatchNotice> given, @Nullable Throwable failure) {
    synchronized (lock) {
      asked = false;
      if (given != null) {
        taken.addAll(given);
        backoff.reset();
      }
      Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
      if (why instanceof TooManyRequests) {
        // What waits at the replica stays there.
        retryNanos = scheduler.nanoTime() + backoff.next().toNanos();
      } else if (why != null && !closed) {
        closeReason = String.valueOf(why.getMessage()); // First: both are read without the lock.
        closed = true;
      }
      lock.notifyAll();
    }
  }
}
