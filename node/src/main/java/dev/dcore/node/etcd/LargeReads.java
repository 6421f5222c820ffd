package dev.dcore.node.etcd;

import dev.dcore.io.platform.Platform;
import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.etcd.EtcdResponse;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.EtcdQueries;
import dev.dcore.node.store.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/// Answers the reads that are too large for the node's loop from snapshots of the replica. They run
/// one at a time, so they hold one snapshot and leave the other cores to small requests.
/// Thread-safe.
final class LargeReads {
  /// Enough for every controller of a Kubernetes cluster to list at once.
  private static final int WAITING_MAX = 4_096;

  /// A response may take this part of the heap, because its encoding takes as much again.
  private static final int HEAP_PART = 6;

  /// A gRPC message has at most 2 GiB.
  private static final long RESPONSE_BYTES_MAX = 1L << 30;

  private record Read(EtcdRequest.Query query, CompletableFuture<EtcdResponse> response) {}

  private final Replica replica;
  private final long bytesMax;

  /// The first one is running. Guarded by this.
  private final Deque<Read> reads = new ArrayDeque<>();

  LargeReads(Replica replica) {
    this.replica = replica;
    this.bytesMax = Math.min(Platform.current().memoryMax() / HEAP_PART, RESPONSE_BYTES_MAX);
  }

  CompletableFuture<EtcdResponse> read(EtcdRequest.Query query) {
    Read read = new Read(query, new CompletableFuture<>());
    boolean first;
    synchronized (this) {
      if (reads.size() >= WAITING_MAX) {
        return EtcdCalls.failed(EtcdError.TOO_MANY_REQUESTS);
      }
      first = reads.isEmpty();
      reads.add(read);
    }
    if (first) {
      run(read);
    }
    return read.response;
  }

  private void run(Read read) {
    var _ =
        replica
            .request(new GroupRequest.TakeSnapshot(), GroupAnswer.Snapshot.class)
            .thenApply(snapshot -> answer(read.query, snapshot.view()))
            .whenCompleteAsync(
                (response, failure) -> {
                  runNext();
                  if (failure == null) {
                    read.response.complete(response);
                  } else {
                    read.response.completeExceptionally(EtcdCalls.failure(failure));
                  }
                },
                replica.context().scheduler());
  }

  private EtcdResponse answer(EtcdRequest.Query query, StateView snapshot) {
    try (snapshot) {
      return EtcdQueries.answer(query, snapshot, bytesMax);
    }
  }

  private void runNext() {
    Read next;
    synchronized (this) {
      reads.removeFirst();
      next = reads.peekFirst();
    }
    if (next != null) {
      run(next);
    }
  }
}
