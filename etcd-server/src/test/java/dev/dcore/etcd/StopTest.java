package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.junit.EtcdCluster;
import dev.dcore.etcd.wire.Wire;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks what clients see when a member shuts down gracefully.
@Tag("real-time")
@EtcdCluster(members = 3)
class StopTest {
  private static final String GO_AWAY = "\0\0\10\7\0\0\0\0\0";
  static final String FIRST_GO_AWAY = GO_AWAY + "\177\377\377\377\0\0\0\0";

  private static final String STOPPED = "UNAVAILABLE etcdserver: server stopped";
  private static final String LOCK = "v3lockpb.Lock/Lock";

  private final LocalEtcd etcd;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  StopTest(LocalEtcd etcd) {
    this.etcd = etcd;
  }

  /// Writes to one member until it refuses the connection. That does not count as a failure,
  /// because a client with several endpoints would fail over transparently.
  private final class Writer {
    private final AtomicInteger writes = new AtomicInteger();
    private final Thread thread;
    private volatile boolean stopped;

    /// @param write returns false if the connection is refused
    Writer(Callable<Boolean> write) {
      thread = Thread.startVirtualThread(() -> run(write));
    }

    private void run(Callable<Boolean> write) {
      try {
        while (!stopped && write.call()) {
          writes.incrementAndGet();
        }
      } catch (Exception | AssertionError e) {
        failures.add(e.toString());
      }
    }

    void awaitProgress() throws Exception {
      int before = writes.get();
      GrpcClient.await("a write", () -> writes.get() > before || !thread.isAlive());
    }

    void stop() throws InterruptedException {
      stopped = true;
      thread.join();
    }
  }

  /// Writes with the require-leader flag, as Kubernetes does.
  private static boolean put(GrpcClient client) throws Exception {
    io.grpc.Status status =
        client
            .open("etcdserverpb.KV/Put", Wire.Empty.getDefaultInstance(), true)
            .send(putOf("k", utf8("v")))
            .halfClose()
            .status();
    assertTrue(status.isOk() || status.getCause() instanceof ConnectException, status.toString());
    return status.isOk();
  }

  /// @return false if the response closes the connection
  private static boolean put(PlainSocket socket) throws Exception {
    String response =
        socket
            .write("POST /v3/kv/put HTTP/1.1\r\ncontent-length: 14\r\n\r\n{\"key\":\"aw==\"}")
            .readThrough("}}");
    assertTrue(response.startsWith("HTTP/1.1 200 "), "the gateway answered: " + response);
    return !response.contains("connection: close");
  }

  @Test
  void noWriteFailsAtAnyMemberWhileTheLeaderStops() throws Exception {
    stopUnderLoad(etcd.cluster().leader());
  }

  @Test
  void noWriteFailsAtAnyMemberWhileAFollowerStops() throws Exception {
    stopUnderLoad(etcd.cluster().leader() % 3 + 1);
  }

  private void stopUnderLoad(int member) throws Exception {
    List<AutoCloseable> clients = new ArrayList<>();
    List<Writer> writers = new ArrayList<>();
    for (URI endpoint : etcd.endpoints()) {
      GrpcClient client = GrpcClient.withTransparentRetries(endpoint);
      PlainSocket socket = new PlainSocket(endpoint);
      clients.addAll(List.of(client, socket));
      writers.addAll(List.of(new Writer(() -> put(client)), new Writer(() -> put(socket))));
    }
    try {
      for (Writer each : writers) {
        each.awaitProgress();
      }
      etcd.cluster().node(member).close();
      for (Writer each : writers) {
        each.awaitProgress();
      }
      assertEquals(List.of(), List.copyOf(failures));
      assertEquals(4, writers.stream().filter(each -> each.thread.isAlive()).count());
    } finally {
      for (Writer each : writers) {
        each.stop();
      }
      for (AutoCloseable each : clients) {
        each.close();
      }
    }
  }

  @Test
  void aCallThatCrossesTheFirstGoAwayIsServed() throws Exception {
    URI endpoint = etcd.endpoint();
    CompletableFuture<Void> left;
    try (PlainSocket client = new PlainSocket(endpoint).beginHttp2()) {
      client.readThrough("\0\0\0\4\1\0\0\0\0");
      left = etcd.cluster().node(1).leave();

      String ping = "\0\0\0\0\0\0\0\0\0\0\0\1";
      assertTrue(client.readThrough("\0\0\10\6\0" + ping).contains(FIRST_GO_AWAY));
      assertThrows(ConnectException.class, () -> new PlainSocket(endpoint));
      // The headers of `GET /version` on stream 1, followed by the ping acknowledgement.
      client.write("\0\0\14\1\5\0\0\0\1" + "\202\206\4\10/version" + "\0\0\10\6\1" + ping);

      String secondGoAway = GO_AWAY + "\0\0\0\1\0\0\0\0";
      String read = client.readThrough(secondGoAway);
      assertTrue(read.endsWith(secondGoAway));
      assertTrue(
          read.contains("etcdserver") || client.readThrough("etcdserver").endsWith("etcdserver"));
    }
    left.get();
  }

  @Test
  void streamsAndWaitsEndSoThatTheyResumeAtAnotherMember() throws Exception {
    try (GrpcClient client = new GrpcClient(etcd.endpoint());
        GrpcClient other = new GrpcClient(etcd.endpoints().getLast())) {
      Wire.LockResponse none = Wire.LockResponse.getDefaultInstance();
      Wire.LockRequest.Builder lock = Wire.LockRequest.newBuilder().setName(utf8("lock"));
      Wire.LockResponse held = other.call(LOCK, lock.setLease(other.grant()), none).next();
      long lease = client.grant();
      Open<Wire.LockResponse> waiter = client.call(LOCK, lock.setLease(lease), none);
      GrpcClient.await("the waiter has joined", () -> other.list("lock/").getCount() == 2);
      Open<Wire.WatchResponse> watch = client.watch("k", true);
      Open<Wire.LeaseResponse> renewals =
          client
              .open(
                  "etcdserverpb.Lease/LeaseKeepAlive",
                  Wire.LeaseResponse.getDefaultInstance(),
                  true)
              .send(Wire.Lease.newBuilder().setID(lease));
      assertEquals(lease, renewals.next().getID());

      etcd.cluster().node(1).close();

      assertEquals(STOPPED, watch.end());
      assertEquals(STOPPED, renewals.end());
      assertEquals("UNAVAILABLE etcdserver: request timed out", waiter.end());
      assertEquals(2, other.list("lock/").getCount(), "the waiter keeps its place");
      Open<Wire.LockResponse> resumed = other.call(LOCK, lock, none);
      assertEquals(
          "OK ",
          other.outcome(
              "v3lockpb.Lock/Unlock", Wire.UnlockRequest.newBuilder().setKey(held.getKey())));
      assertEquals("OK ", resumed.end());
    }
  }
}
