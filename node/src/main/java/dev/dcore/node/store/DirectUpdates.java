package dev.dcore.node.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchMessages;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.GroupFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A watch on this node's replica that reports only changes, without previous values or progress
/// notifications. Opening it takes one request to the node's event loop, whereas the more general
/// [FeedUpdates] takes three. The saving matters because every waiter for a lock opens a watch. Its
/// futures fail with the same exceptions as those of [ReplicaClient]. Thread-safe.
///
/// @param opened the replica's answer to opening the watch, with the watch's id and starting
///   position
record DirectUpdates(ReplicaClient replica, GroupAnswer.Watching opened) implements ReplicaUpdates {
  static CompletableFuture<DirectUpdates> open(ReplicaClient replica, KvWatch watch) {
    return replica.request(
        new GroupRequest.Watch(WatchMessages.WATCHES.encode(watch)),
        answer -> new DirectUpdates(replica, (GroupAnswer.Watching) answer),
        failure -> failure);
  }

  @Override
  public long position() {
    return opened.position();
  }

  @Override
  public CompletableFuture<Batch<KvUpdate>> next(long bytesMax) {
    return replica.request(
        new GroupRequest.TakeNoticesUpTo(opened.watch(), bytesMax),
        this::batch,
        failure -> failure);
  }

  @Override
  public void end() {
    replica.endWatch(opened.watch());
  }

  private Batch<KvUpdate> batch(GroupAnswer answer) throws GroupFailed {
    try {
      return Batch.of(answer, this::updates);
    } catch (MalformedFrame e) {
      throw new GroupFailed(ErrorCode.UNSUPPORTED, "a notice cannot be read: " + e.reason());
    }
  }

  private List<KvUpdate> updates(List<byte[]> notices) throws MalformedFrame {
    List<KvUpdate> updates = new ArrayList<>();
    for (byte[] each : notices) {
      updates.add(replica.updates.decode(each));
    }
    return updates;
  }
}
