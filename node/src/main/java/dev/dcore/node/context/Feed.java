package dev.dcore.node.context;

import dev.dcore.kernel.persistence.broadcast.BroadcastBuffer;
import dev.dcore.node.Watch;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Events, in order, for all watchers: they share one window, each reads it at its own pace, and
/// one that falls out of it continues from a snapshot. Thread-safe.
///
/// ```text
///   loop --publish--> window --poll--> watch
///     fell out of the window: the watch asks for a snapshot, which comes by resync; what is
///     published until then it does not see, because the snapshot contains it
/// ```
///
/// A snapshot is taken where things are published, so nothing is lost or seen twice.
public final class Feed<T> {
  final Scheduler scheduler;

  // Guarded by this, which is notified of each change.
  final BroadcastBuffer<T> window;
  private final ToIntFunction<T> size;
  private @Nullable T latest;
  private boolean stopped;

  /// @param countMax a watcher that is this far behind is better served by the current state than
  ///   by all events that led to it
  /// @param size how much memory one of them takes, about
  Feed(Scheduler scheduler, int countMax, long bytesMax, ToIntFunction<T> size) {
    this.scheduler = scheduler;
    this.window = new BroadcastBuffer<>(0, countMax, bytesMax);
    this.size = size;
  }

  public synchronized Optional<T> latest() {
    return Optional.ofNullable(latest);
  }

  /// A watch that begins with a snapshot. It asks for that now, and not at its first poll: so it
  /// sees what its owner causes in between, also events that no snapshot contains.
  ///
  /// @param requestSnapshot makes [#resync] be called soon; false when there is no room for that
  synchronized FeedWatch<T> watch(Predicate<FeedWatch<T>> requestSnapshot) {
    FeedWatch<T> watch = new FeedWatch<>(this, requestSnapshot);
    watch.askForSnapshot();
    return watch;
  }

  /// As [#watch], but it begins with what is published next.
  synchronized FeedWatch<T> watchFromNow(Predicate<FeedWatch<T>> requestSnapshot) {
    FeedWatch<T> watch = new FeedWatch<>(this, requestSnapshot);
    watch.resync(null);
    return watch;
  }

  /// A watch that begins with the latest, if there is any. What is published is whole, so that the
  /// latest is the snapshot too.
  public Watch<T> watchLatest() {
    return watch(this::resyncWithLatest);
  }

  synchronized void publish(T next) {
    latest = next;
    window.append(next, size.applyAsInt(next));
    notifyAll();
  }

  /// @param snapshot contains all that was published so far; null for a watch that needs none
  synchronized void resync(FeedWatch<T> watch, @Nullable T snapshot) {
    watch.resync(snapshot);
    notifyAll();
  }

  /// Nothing more will happen, and every watch ends.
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
