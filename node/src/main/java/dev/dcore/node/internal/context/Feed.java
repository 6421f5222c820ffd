package dev.dcore.node.internal.context;

import dev.dcore.kernel.internal.storage.broadcast.BroadcastBuffer;
import dev.dcore.node.Watch;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Broadcasts events from the node's event loop, in order, to any number of watchers. The watchers
/// share one bounded window of recent events, and each reads it at its own pace. Thread-safe.
///
/// ```text
///   loop --publish--> window --poll--> watch
/// ```
///
/// A watcher that falls out of the window requests a snapshot, which arrives through [#resync]. The
/// watcher skips the events published in the meantime, because the snapshot includes them.
/// Snapshots are ordered with the events, so nothing is lost or seen twice.
public final class Feed<T> {
  final Scheduler scheduler;

  // The most recent events. Guarded by this feed's monitor, which is notified of each change.
  final BroadcastBuffer<T> window;
  private final ToIntFunction<T> size;
  private @Nullable T latest;
  private boolean stopped;

  /// @param countMax the maximum number of events in the window. A watcher that lags further gets a
  ///   snapshot instead
  /// @param size a function that estimates an event's memory use in bytes
  Feed(Scheduler scheduler, int countMax, long bytesMax, ToIntFunction<T> size) {
    this.scheduler = scheduler;
    this.window = new BroadcastBuffer<>(0, countMax, bytesMax);
    this.size = size;
  }

  public synchronized Optional<T> latest() {
    return Optional.ofNullable(latest);
  }

  /// Returns a watch that begins with a snapshot.
  ///
  /// The snapshot is requested immediately, because the watch skips all events before its snapshot.
  /// If it waited for the first poll, it would miss transient events, which no snapshot reflects.
  ///
  /// @param requestSnapshot a callback that schedules a call of [#resync]. It returns false if the
  ///   event loop's queue is full
  synchronized FeedWatch<T> watch(Predicate<FeedWatch<T>> requestSnapshot) {
    FeedWatch<T> watch = new FeedWatch<>(this, requestSnapshot);
    watch.askForSnapshot();
    return watch;
  }

  /// As [#watch], but begins with the next event.
  synchronized FeedWatch<T> watchFromNow(Predicate<FeedWatch<T>> requestSnapshot) {
    FeedWatch<T> watch = new FeedWatch<>(this, requestSnapshot);
    watch.resync(null);
    return watch;
  }

  /// Returns a watch that begins with the latest event, if any. Use it for feeds in which each
  /// event is a complete state, and so serves as a snapshot.
  public Watch<T> watchLatest() {
    return watch(this::resyncWithLatest);
  }

  synchronized void publish(T next) {
    latest = next;
    window.append(next, size.applyAsInt(next));
    notifyAll();
  }

  /// Delivers the snapshot that a watch requested, and resumes the watch at the next event.
  ///
  /// @param snapshot the state after all events published so far, or null if the watch needs no
  ///   snapshot
  synchronized void resync(FeedWatch<T> watch, @Nullable T snapshot) {
    watch.resync(snapshot);
    notifyAll();
  }

  /// Ends the feed and all its watches.
  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  synchronized boolean isStopped() {
    return stopped;
  }

  private synchronized boolean resyncWithLatest(FeedWatch<T> watch) {
    watch.resync(latest);
    return true;
  }
}
