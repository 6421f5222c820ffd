package dev.dcore.node.internal.etcd;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.EtcdQueries;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.store.ReplicaClient;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Serves etcd reads that are too large for the node's event loop, using a snapshot of the replica.
/// The reads run one at a time, so they pin only one snapshot and leave the other cores to small
/// requests. Thread-safe.
final class LargeReads {
  /// A response may use at most `1 / HEAP_DIVISOR` of the heap.
  private static final int HEAP_DIVISOR = 6;

  /// The absolute maximum response size, safely below gRPC's limit of 2 GiB per message.
  private static final long RESPONSE_BYTES_MAX = 1L << 30;

  /// A response of this size is allowed even if the clients' memory budget is smaller, so that the
  /// largest possible value can always be read.
  private static final long BUDGET_BYTES_MIN = EtcdLimits.LARGEST.requestBytesMax() + (1L << 10);

  private final StoreFeature store;
  private final ReplicaClient replica;
  private final long bytesMax;
  private final ClientMemory memory = ClientMemory.current();
  private final AsyncSemaphore permits;

  LargeReads(StoreFeature store) {
    this.store = store;
    this.replica = store.homeReplica();
    this.bytesMax = Math.min(Platform.current().memoryMax() / HEAP_DIVISOR, RESPONSE_BYTES_MAX);
    this.permits = new AsyncSemaphore(1, replica.context().scheduler());
  }

  /// Runs a query on a new snapshot, once the earlier large reads have finished.
  ///
  /// @param abandoned whether the client has given up, in which case the query is skipped
  CompletableFuture<EtcdResponse> read(
      EtcdRequest.Query query, ReadLevel level, BooleanSupplier abandoned) {
    if (!store.usesUpstream()) {
      return readSnapshot(query, bytesMax, abandoned);
    }
    var request =
        new UpstreamReads.Request(
            EtcdMessages.QUERIES.encode(query), level == ReadLevel.LOCAL, responseBytesMax());
    return permits.run(
        abandoned,
        () ->
            replica
                .context()
                .scheduler()
                .supply(() -> UpstreamReads.fetch(store, request))
                .exceptionallyCompose(LargeReads::snapshotFailure));
  }

  CompletableFuture<EtcdResponse> readSnapshot(
      EtcdRequest.Query query, long limitBytes, BooleanSupplier abandoned) {
    return permits.run(
        abandoned,
        () ->
            replica
                .request(new GroupRequest.TakeSnapshot(), GroupAnswer.Snapshot.class)
                .exceptionallyCompose(LargeReads::snapshotFailure)
                .thenApply(snapshot -> answer(query, snapshot.view(), limitBytes)));
  }

  /// Converts a failure to take a snapshot into an etcd error. Such a failure means either that the
  /// node is overloaded or that its replica has stopped. In the second case, `STOPPED` makes the
  /// client try another member.
  private static <T> CompletableFuture<T> snapshotFailure(Throwable failure) {
    boolean busy = EtcdCalls.failure(failure).error() == EtcdError.TOO_MANY_REQUESTS;
    return EtcdCalls.failed(busy ? EtcdError.TOO_MANY_REQUESTS : EtcdError.STOPPED);
  }

  private EtcdResponse answer(EtcdRequest.Query query, StateView snapshot, long limitBytes) {
    try (snapshot) {
      return EtcdQueries.answer(query, snapshot, Math.min(limitBytes, responseBytesMax()));
    }
  }

  long responseBytesMax() {
    // Use at most half of the clients' memory budget, because encoding copies the response.
    long budget = Math.max(BUDGET_BYTES_MIN, memory.bytesMax(ClientMemory.Use.ETCD) / 2);
    return Math.min(bytesMax, budget);
  }
}
