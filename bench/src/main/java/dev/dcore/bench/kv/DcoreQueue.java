package dev.dcore.bench.kv;

import dev.dcore.node.JobQueue;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Accesses our job queue through a remote client, with the workers that [JobQueue#work] starts.
final class DcoreQueue implements QueueClient {

  private final DcoreClient client;
  private final JobQueue<byte[]> queue;

  /// Connects to an agent (a dcore server process).
  ///
  /// @param agent the agent's data directory
  DcoreQueue(Path agent) throws IOException {
    this.client = DcoreClient.connect(agent);
    this.queue = client.queue("jobs", byte[].class);
  }

  @Override
  public CompletableFuture<?> put(byte[] job) {
    return queue.put(job);
  }

  /// Starts workers that pass each job to `handler`. They retry after errors, so `onFailure` is
  /// never called.
  @Override
  public void work(Consumer<byte[]> handler, Consumer<Exception> onFailure) {
    var _ = queue.work((body, _) -> handler.accept(body));
  }

  @Override
  public void close() {
    client.close();
  }
}
