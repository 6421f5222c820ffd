package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// A watch with [WatchOptions] on this node's replica, implemented as the only watcher of a
/// [ChangeFeed]. It reports progress only when all changes up to that revision have been delivered.
/// Thread-safe.
final class FeedUpdates extends ReplicaUpdates {
  private static final long WATCHER_ID = 1;

  private final ChangeFeed feed;
  private final KvWatch watch;
  private final WatchOptions options;
  private final Executor afterInterval;

  // The fields below are guarded by this object.

  /// The updates that arrived when the watcher joined the feed. The first call to [#take] returns
  /// them.
  private final List<KvUpdate> initialUpdates = new ArrayList<>();

  private long position;

  /// Whether a progress interval has started and its report is still outstanding.
  private boolean timerStarted;

  /// Whether the current progress interval has elapsed.
  private boolean progressDue;

  FeedUpdates(ChangeFeed feed, KvWatch watch, WatchOptions options, Set<ReplicaUpdates> open) {
    super(feed.replica, feed.opened, open);
    this.feed = feed;
    this.watch = watch;
    this.options = options;
    this.afterInterval =
        feed.replica.context().scheduler().after(Duration.ofNanos(options.progressNanos()));
  }

  /// Adds this watcher to the feed, or else closes the feed.
  CompletableFuture<ReplicaUpdates> join() {
    FeedMessages.Join join = new FeedMessages.Join(WATCHER_ID, watch, options.previousValues(), 0);
    return feed.adjust(0, List.of(join), List.of(), 0)
        .thenCompose(_ -> feed.take(Batch.SMALL_BYTES))
        .thenApply(this::onJoined)
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                feed.close();
              }
            });
  }

  private synchronized ReplicaUpdates onJoined(Batch<Notice> notices) {
    initialUpdates.addAll(updates(notices.items()));
    return this;
  }

  @Override
  public synchronized long position() {
    return position;
  }

  @Override
  synchronized CompletableFuture<Batch<KvUpdate>> take(long bytesMax) {
    if (!initialUpdates.isEmpty()) {
      Batch<KvUpdate> batch = new Batch<>(List.copyOf(initialUpdates), 0);
      initialUpdates.clear();
      return CompletableFuture.completedFuture(batch);
    }
    if (options.progressNanos() > 0 && !timerStarted) {
      timerStarted = true;
      afterInterval.execute(this::onInterval);
    }
    return feed.take(bytesMax).thenApply(it -> new Batch<>(updates(it.items()), it.neededBytes()));
  }

  /// Asks the feed for a progress report. The feed answers every adjustment with its current
  /// revision, so an empty adjustment is enough. If the node is overloaded, the request is retried
  /// after another interval.
  private synchronized void onInterval() {
    progressDue = true;
    if (!hasEnded()) {
      var _ =
          feed.adjust(0, List.of(), List.of(), 0)
              .whenComplete(
                  (_, failure) -> {
                    if (failure != null && ErrorCode.of(failure) == ErrorCode.OVERLOADED) {
                      afterInterval.execute(this::onInterval);
                    }
                  });
    }
  }

  private synchronized List<KvUpdate> updates(List<Notice> notices) {
    List<KvUpdate> updates = new ArrayList<>();
    for (Notice notice : notices) {
      switch (notice) {
        case FeedMessages.Joined joined -> position = joined.position();
        case FeedMessages.Refused refused ->
            throw new CompletionException(
                new KvStoreFailed(ErrorCode.LIMIT_EXCEEDED, refused.reason()));
        case FeedMessages.Receivers _ -> {}
        case FeedMessages.Changed(KvUpdate.Changes changes) -> updates.add(changes);
        case FeedMessages.Missed missed -> updates.add(new KvUpdate.Resync(missed.revision()));
        case FeedMessages.Reached(long revision, long _, List<Long> laggingWatchers) -> {
          if (progressDue && laggingWatchers.isEmpty()) {
            progressDue = false;
            timerStarted = false;
            // Report no progress before the watch's start. A client that resumed from such a
            // revision would receive changes that it never asked for.
            if (revision >= watch.from() - 1) {
              updates.add(new KvUpdate.Progress(revision));
            }
          }
        }
      }
    }
    return updates;
  }
}
