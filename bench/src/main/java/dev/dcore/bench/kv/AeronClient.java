package dev.dcore.bench.kv;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;

/// A key-value client built on Aeron Cluster's client library. A single thread runs the media
/// driver, sends requests and receives answers. It polls continuously only while a request is in
/// flight.
final class AeronClient implements KvClient {
  /// The connection timeout. It is long, because the servers may still be starting.
  private static final Duration CONNECT_MAX = Duration.ofSeconds(30);

  private record Request(byte operation, byte[] body, CompletableFuture<byte[]> answer) {}

  private final MediaDriver driver;
  private final Aeron aeron;
  private final AeronCluster cluster;
  private final Thread poller;

  /// Requests waiting to be sent. The load generator limits their number.
  private final Queue<Request> unsent = new ConcurrentLinkedQueue<>();

  private volatile boolean closed;

  // Maps each sent request's number to its pending answer. Only the poller thread uses this field
  // and the next two.
  private final Long2ObjectHashMap<CompletableFuture<byte[]>> pendingAnswers =
      new Long2ObjectHashMap<>();
  private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
  private long nextNumber;

  /// Connects to the cluster.
  ///
  /// @param connectionDetails a directory for the media driver, followed by the endpoints of all
  ///   servers, as returned by [AeronServers#connectionDetails]
  AeronClient(List<String> connectionDetails) {
    String directory =
        Path.of(connectionDetails.getFirst(), "load-" + ProcessHandle.current().pid()).toString();
    this.driver = MediaDriver.launch(AeronServer.driver(directory, ThreadingMode.INVOKER));
    this.aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(directory)
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
    this.cluster =
        AeronCluster.connect(
            new AeronCluster.Context()
                .aeron(aeron)
                .agentInvoker(driver.sharedAgentInvoker())
                .messageTimeoutNs(CONNECT_MAX.toNanos())
                .ingressChannel(AeronServer.CHANNEL)
                .ingressEndpoints(
                    String.join(",", connectionDetails.subList(1, connectionDetails.size())))
                .egressChannel(AeronServer.CHANNEL + "|endpoint=" + KvPlace.HOST + ":0")
                .egressListener(this::onAnswer));
    this.poller = Thread.ofPlatform().daemon().name("aeron-client").unstarted(this::poll);
    poller.start();
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return ask(AeronServer.PUT, KvBytes.put(key, value));
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return ask(AeronServer.GET, KvBytes.get(key));
  }

  private CompletableFuture<byte[]> ask(byte operation, byte[] body) {
    Request request = new Request(operation, body, new CompletableFuture<>());
    unsent.add(request);
    if (!Thread.currentThread().equals(poller)) {
      LockSupport.unpark(poller);
    }
    return request.answer;
  }

  private void poll() {
    IdleStrategy idle = AeronServer.idleStrategy();
    while (!closed) {
      int work = cluster.pollEgress();
      work += send();
      work += driver.sharedAgentInvoker().invoke();
      work += aeron.conductorAgentInvoker().invoke();
      if (work == 0 && pendingAnswers.isEmpty() && unsent.isEmpty()) {
        LockSupport.parkNanos(AeronServer.IDLE_POLL_INTERVAL.toNanos());
      } else {
        idle.idle(work);
      }
    }
    CloseHelper.closeAll(cluster, aeron, driver);
  }

  /// Sends queued requests until Aeron refuses one, and returns how many were sent. A refused
  /// request stays in the queue.
  private int send() {
    int count = 0;
    for (Request request = unsent.peek(); request != null; request = unsent.peek()) {
      message.putLong(0, nextNumber);
      message.putByte(Long.BYTES, request.operation);
      message.putBytes(AeronServer.HEADER_BYTES, request.body);
      if (cluster.offer(message, 0, AeronServer.HEADER_BYTES + request.body.length) < 0) {
        break;
      }
      pendingAnswers.put(nextNumber++, unsent.remove().answer);
      count++;
    }
    return count;
  }

  @SuppressWarnings("UnusedVariable") // The listener's signature.
  private void onAnswer(
      long session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
    byte[] value = new byte[length - Long.BYTES];
    buffer.getBytes(offset + Long.BYTES, value);
    CompletableFuture<byte[]> answer = pendingAnswers.remove(buffer.getLong(offset));
    if (answer != null) {
      answer.complete(value);
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(poller);
  }
}
