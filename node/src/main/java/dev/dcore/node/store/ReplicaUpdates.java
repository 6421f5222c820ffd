package dev.dcore.node.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvUpdate;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A watch on this node's replica. Unlike that of another store, it can limit a batch's size.
interface ReplicaUpdates extends KvStore.Batches<KvUpdate> {
  CompletableFuture<Batch<KvUpdate>> next(long bytesMax);

  @Override
  default CompletableFuture<List<KvUpdate>> next() {
    return next(Long.MAX_VALUE).thenApply(Batch::items);
  }
}
