package dev.dcore.node.internal.context;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.internal.storage.broadcast.Cursor;
import dev.dcore.kernel.internal.storage.broadcast.Reading;
import dev.dcore.node.Watch;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One watcher of a [Feed]. It has a cursor into the feed's window of recent events. If it falls
/// out of that window, it requests a snapshot from the node's event loop and resumes from there.
final class FeedWatch<T> implements Watch<T> {
  /// The backoff before a snapshot request is retried, after the loop rejected it.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);

  private static final Duration BACKOFF_MAX = Duration.ofMillis(200);

  private final Feed<T> feed;
  private final Backoff backoff;
  private final Predicate<FeedWatch<T>> requestSnapshot;

  // The next position to read, or null while a snapshot is needed. This field and those below are
  // guarded by the feed.
  private @Nullable Cursor cursor;

  /// The feed's position when this watch was closed, or null while it is open.
  private @Nullable Cursor end;

  private @Nullable T snapshot;
  private boolean snapshotRequested;

  FeedWatch(Feed<T> feed, Predicate<FeedWatch<T>> requestSnapshot) {
    this.feed = feed;
    this.backoff = feed.scheduler.backoff(BACKOFF_FIRST, BACKOFF_MAX);
    this.requestSnapshot = requestSnapshot;
  }

  @Override
  public @Nullable T poll(Duration timeout) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long startNanos = feed.scheduler.nanoTime();
    synchronized (feed) {
      while (true) {
        T next = take();
        if (next != null || isClosed()) {
          return next;
        }
        askForSnapshot();
        T state = take();
        long left = timeout.toNanos() - (feed.scheduler.nanoTime() - startNanos);
        if (state != null || left <= 0) {
          return state;
        }
        // If the event loop rejected the snapshot request, retry after a backoff.
        boolean refused = cursor == null && !snapshotRequested;
        if (!refused) {
          backoff.reset();
        }
        TimeUnit.NANOSECONDS.timedWait(feed, refused ? backoff.next(left).toNanos() : left);
      }
    }
  }

  @Override
  public boolean isClosed() {
    synchronized (feed) {
      return end != null || feed.isStopped();
    }
  }

  @Override
  public void close() {
    synchronized (feed) {
      if (end == null) {
        end = feed.window.end();
      }
      feed.notifyAll();
    }
  }

  /// Requests a snapshot, if one is needed and has not been requested yet.
  void askForSnapshot() {
    if (cursor == null && !snapshotRequested) {
      snapshotRequested = requestSnapshot.test(this);
    }
  }

  void resync(@Nullable T state) {
    if (cursor == null && end == null) {
      cursor = feed.window.end();
      snapshot = state;
    }
  }

  /// Consumes the pending snapshot if there is one, and otherwise the next event.
  ///
  /// @return null if there is no new event, or if the watch has to wait for a snapshot
  private @Nullable T take() {
    T state = snapshot;
    if (state != null) {
      snapshot = null;
      return state;
    }
    Cursor at = cursor;
    if (at == null || at.equals(end)) {
      return null;
    }
    return switch (feed.window.read(at, 1)) {
      case Reading.Messages<T>(var messages, Cursor next) -> {
        cursor = next;
        yield messages.isEmpty() ? null : messages.getFirst();
      }
      case Reading.Gap<T> _ -> {
        cursor = null;
        snapshotRequested = false;
        yield null;
      }
    };
  }
}
