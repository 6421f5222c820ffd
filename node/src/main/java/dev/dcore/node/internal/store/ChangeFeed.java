package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A client handle for a change feed at this node's replica. A *feed* multiplexes any number of
/// watchers over one watch, so that a single request fetches the changes for all of them. Futures
/// fail like those of [ReplicaClient]. Thread-safe.
public final class ChangeFeed {
  final ReplicaClient replica;
  final GroupAnswer.Watching opened;

  private ChangeFeed(ReplicaClient replica, GroupAnswer.Watching opened) {
    this.replica = replica;
    this.opened = opened;
  }

  /// Opens a feed without watchers. The caller closes it.
  public static CompletableFuture<ChangeFeed> open(ReplicaClient replica) {
    return replica.request(
        new GroupRequest.Watch(FeedMessages.REQUESTS.encode(new FeedMessages.Open())),
        answer -> new ChangeFeed(replica, (GroupAnswer.Watching) answer));
  }

  /// Adds the watchers in `joins`, and then removes those in `leaves`; see [FeedMessages.Adjust].
  ///
  /// @param serial a number that increases with each adjustment. The feed echoes it in its progress
  ///   notices
  /// @param progressRevision a revision at which the feed reports progress even without changes, or
  ///   0 for none
  public CompletableFuture<GroupAnswer> adjust(
      long serial, List<Join> joins, List<Long> leaves, long progressRevision) {
    return send(new FeedMessages.Adjust(opened.watch(), serial, joins, leaves, progressRevision));
  }

  /// Like `adjust`, for watchers of etcd's API; see [FeedMessages.AdjustEtcd].
  ///
  /// @param ignoringPuts the ids of the new watchers whose clients filter out puts
  public CompletableFuture<GroupAnswer> adjustEtcd(
      long serial,
      List<Join> joins,
      List<Long> ignoringPuts,
      List<Long> leaves,
      long progressRevision) {
    FeedMessages.Adjust adjust =
        new FeedMessages.Adjust(opened.watch(), serial, joins, leaves, progressRevision);
    return send(new FeedMessages.AdjustEtcd(adjust, ignoringPuts));
  }

  private CompletableFuture<GroupAnswer> send(FeedMessages.Request adjust) {
    return replica.request(
        new GroupRequest.Watch(FeedMessages.REQUESTS.encode(adjust)), answer -> answer);
  }

  /// Waits for the feed's next notices, such as changes and gaps, and returns them. Only one call
  /// may be in flight.
  public CompletableFuture<Batch<Notice>> take(long bytesMax) {
    return replica.take(opened, bytesMax, replica.feedNotices);
  }

  /// Ends all watchers of this feed. A [#take] that is in flight fails.
  public void close() {
    replica.endWatch(opened);
  }
}
