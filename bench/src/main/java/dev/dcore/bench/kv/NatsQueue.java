package dev.dcore.bench.kv;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A jnats client for a NATS JetStream work queue, which is stored in files on three replicas. The
/// producer and the workers share one connection to the stream's leader. The workers share a
/// durable pull consumer.
final class NatsQueue implements QueueClient {
  private static final String NAME = "jobs";
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);
  private static final int ATTEMPTS = 30;
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// The payload that acknowledges a job and requests the next. The server replies only with the
  /// next job.
  private static final byte[] ACK_AND_NEXT = "+NXT".getBytes(StandardCharsets.US_ASCII);

  private final Connection connection;
  private final JetStream stream;

  /// @param servers the addresses of the servers named n0, n1 and so on, in that order
  NatsQueue(List<String> servers) throws IOException, InterruptedException {
    this.connection = Nats.connect(servers.get(create(servers.getFirst())));
    this.stream = connection.jetStream();
  }

  /// Creates the stream. It retries, because a new JetStream leader rejects the request until it
  /// has heard from all servers.
  ///
  /// @return the index of the stream's leader
  private static int create(String server) throws IOException, InterruptedException {
    Connection first = Nats.connect(server);
    try {
      for (int attempt = 1; ; attempt++) {
        try {
          return create(first.jetStreamManagement());
        } catch (IOException | JetStreamApiException e) {
          if (attempt == ATTEMPTS) {
            throw new IOException("NATS cannot create the stream: " + e.getMessage(), e);
          }
          Thread.sleep(PAUSE);
        }
      }
    } finally {
      first.close();
    }
  }

  private static int create(JetStreamManagement streams) throws IOException, JetStreamApiException {
    streams.addStream(
        StreamConfiguration.builder()
            .name(NAME)
            .subjects(NAME)
            .retentionPolicy(RetentionPolicy.WorkQueue)
            .storageType(StorageType.File)
            .replicas(KvSystem.NODES)
            .build());
    streams.addOrUpdateConsumer(
        NAME, ConsumerConfiguration.builder().durable(NAME).ackPolicy(AckPolicy.Explicit).build());
    // Server names are "n" followed by the index.
    return Integer.parseInt(streams.getStreamInfo(NAME).getClusterInfo().getLeader().substring(1));
  }

  @Override
  public CompletableFuture<?> put(byte[] job) {
    return stream.publishAsync(NAME, job);
  }

  @Override
  public void work(Consumer<byte[]> handler, Consumer<Exception> onFailure) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                work(stream.subscribe(null, PullSubscribeOptions.bind(NAME, NAME)), handler);
              } catch (IOException
                  | JetStreamApiException
                  | InterruptedException
                  | RuntimeException e) {
                onFailure.accept(e);
              }
            });
  }

  private void work(JetStreamSubscription jobs, Consumer<byte[]> handler)
      throws InterruptedException {
    // The subscription's subject has a wildcard. Fill it in to get a reply address for the next
    // job.
    String inbox = jobs.getSubject().replace("*", "next");
    jobs.pull(1);
    while (true) {
      Message job = null;
      while (job == null) {
        job = jobs.nextMessage(POLL_TIMEOUT);
      }
      handler.accept(job.getData());
      connection.publish(job.getReplyTo(), inbox, ACK_AND_NEXT);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
