package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.internal.base.Failures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A watch of keys on this node's replica. Unlike that of another store, it can limit a batch's
/// size. Futures fail like those of a [KvStore]. Thread-safe.
///
/// This class reports only changes, and opens with one request to the node's event loop. A watch
/// with options is a [FeedUpdates], which takes three. The saving matters because every waiter for
/// a lock opens a watch.
sealed class ReplicaUpdates implements KvStore.Batches<KvUpdate> permits FeedUpdates {
  private final ReplicaClient replica;
  private final GroupAnswer.Watching opened;

  /// The watches of one [GroupStore] that have not ended.
  private final Set<ReplicaUpdates> open;

  /// Cleared on completion, because no memory budget covers the batch that it would retain.
  private final AtomicReference<@Nullable CompletableFuture<?>> pendingNext =
      new AtomicReference<>();

  ReplicaUpdates(ReplicaClient replica, GroupAnswer.Watching opened, Set<ReplicaUpdates> open) {
    this.replica = replica;
    this.opened = opened;
    this.open = open;
  }

  /// Opens a watch, which is in the set `open` until it ends.
  static CompletableFuture<KvStore.Batches<KvUpdate>> open(
      ReplicaClient replica, KvWatch watch, WatchOptions options, Set<ReplicaUpdates> open) {
    CompletableFuture<ReplicaUpdates> opening =
        options.equals(WatchOptions.NONE)
            ? replica
                .watch(WatchMessages.WATCHES.encode(watch))
                .thenApply(opened -> new ReplicaUpdates(replica, opened, open))
            : ChangeFeed.open(replica)
                .thenCompose(feed -> new FeedUpdates(feed, watch, options, open).join());
    return opening
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(toStoreFailure(failure)))
        .thenApply(
            updates -> {
              open.add(updates);
              return updates;
            });
  }

  @Override
  public long position() {
    return opened.position();
  }

  @Override
  public CompletableFuture<List<KvUpdate>> next() {
    return next(Long.MAX_VALUE).thenApply(Batch::items);
  }

  CompletableFuture<Batch<KvUpdate>> next(long bytesMax) {
    if (hasEnded()) {
      return CompletableFuture.failedFuture(ended());
    }
    // If the watch is ended while this request is pending, the replica fails the request. Report
    // that as the end of the watch rather than as a store failure.
    CompletableFuture<Batch<KvUpdate>> next =
        take(bytesMax)
            .exceptionallyCompose(
                failure ->
                    CompletableFuture.failedFuture(hasEnded() ? ended() : toStoreFailure(failure)));
    pendingNext.set(next);
    var _ = next.whenComplete((_, _) -> pendingNext.compareAndSet(next, null));
    return next;
  }

  /// Asks the replica for the next batch.
  CompletableFuture<Batch<KvUpdate>> take(long bytesMax) {
    return replica.take(opened, bytesMax, replica.updates);
  }

  @Override
  public void end() {
    if (open.remove(this)) {
      CompletableFuture<?> pending = pendingNext.get();
      if (pending != null) {
        pending.completeExceptionally(ended());
      }
      replica.endWatch(opened);
    }
  }

  boolean hasEnded() {
    return !open.contains(this);
  }

  private static IllegalStateException ended() {
    return new IllegalStateException("the watch has ended");
  }

  private static Throwable toStoreFailure(Throwable failure) {
    return GroupStore.toStoreFailure(Failures.causeOf(failure));
  }
}
