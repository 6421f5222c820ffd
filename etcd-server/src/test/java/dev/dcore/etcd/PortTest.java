package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.junit.DcoreCluster;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the server's limits and its behaviour without a leader.
@Tag("real-time")
@DcoreCluster(nodes = 3)
class PortTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
  private static final Duration OFTEN = Duration.ofMillis(20);
  private static final Duration NEVER = Duration.ofDays(1);
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String TOO_MANY = "RESOURCE_EXHAUSTED etcdserver: too many requests";
  private static final Wire.PutRequest.Builder NOT_SMALL =
      putOf("k", utf8("x".repeat(2 * Budget.SMALL_BYTES)));

  private final LocalCluster cluster;

  PortTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  private EtcdDoor open(Port.Limits limits) throws IOException {
    EtcdDoor server = new EtcdDoor(ANY_PORT, limits);
    server.serveInsecure(cluster.node(1));
    return server;
  }

  /// Starts a 4 MiB read whose response the client does not consume.
  private Open<Wire.RangeResponse> stall(GrpcClient client) throws Exception {
    for (int i = 0; i < 10; i++) {
      cluster.node(1).keyValues().put("large/" + i, "x".repeat(400 << 10));
    }
    return client
        .call(
            "etcdserverpb.KV/Range",
            Wire.RangeRequest.newBuilder().setKey(utf8("large/")).setRangeEnd(utf8("large0")),
            Wire.RangeResponse.getDefaultInstance())
        .awaitBegun();
  }

  @Test
  void unreadResponsesHoldBackLargeRequestsButNotSmallOnes() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, NEVER));
        GrpcClient client = new GrpcClient(server.endpoint())) {
      Open<Wire.RangeResponse> stalled = stall(client);

      assertEquals(TOO_MANY, client.outcome(PUT, NOT_SMALL));
      assertEquals("OK ", client.outcome(PUT, putOf("k", utf8("small"))));

      assertEquals(10, stalled.next().getKvsCount());
      assertEquals("OK ", client.outcome(PUT, NOT_SMALL));
    }
  }

  @Test
  void aLoneRequestMayExceedTheBudget() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(256 << 10, 10, 10, NEVER));
        GrpcClient client = new GrpcClient(server.endpoint())) {
      assertEquals("OK ", client.outcome(PUT, putOf("k", utf8("x".repeat(1 << 20)))));
    }
  }

  @Test
  void aLargeEventWaitsForMemoryAndKeepsItsPlace() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, NEVER));
        GrpcClient client = new GrpcClient(server.endpoint())) {
      Open<Wire.WatchResponse> watch = client.watch("event", false);
      Open<Wire.RangeResponse> stalled = stall(client);
      putLargeEvent(server);
      cluster.node(1).keyValues().put("event", "small");

      assertEquals(10, stalled.next().getKvsCount());

      assertEquals(2 * Budget.SMALL_BYTES, watch.next().getEvents(0).getKv().getValue().size());
      assertEquals(utf8("small"), watch.next().getEvents(0).getKv().getValue());
    }
  }

  @Test
  void aStreamThatStaysBehindTakesTurnsWithTheOthers() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(256 << 10, 10, 10, NEVER));
        GrpcClient lagging = new GrpcClient(server.endpoint());
        GrpcClient other = new GrpcClient(server.endpoint())) {
      Open<Wire.WatchResponse> behind = lagging.watch("busy", false);
      Open<Wire.WatchResponse> watch = other.watch("event", false);
      for (int i = 0; i < 60; i++) {
        cluster.node(1).keyValues().put("busy", "x".repeat(400 << 10));
      }
      cluster.node(1).keyValues().put("event", "x".repeat(20 << 10));

      for (int events = 0; events < 20; ) {
        events += behind.next().getEventsCount();
      }

      assertEquals(1, watch.next().getEventsCount());
    }
  }

  /// Otherwise a large value would be copied for thousands of watchers at once.
  @Test
  void aLargeEventIsNotSentWhileMemoryIsShort() throws Exception {
    EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, NEVER));
    try (GrpcClient client = new GrpcClient(server.endpoint());
        GrpcClient watcher = new GrpcClient(server.endpoint())) {
      Open<Wire.WatchResponse> watch = watcher.watch("event", false);
      Open<Wire.RangeResponse> _ = stall(client);
      putLargeEvent(server);

      server.close();

      assertThrows(StatusRuntimeException.class, watch::next);
    } finally {
      server.close();
    }
  }

  /// Writes a large value, then waits until the server has sent the event for a later write.
  private void putLargeEvent(EtcdDoor server) throws Exception {
    try (GrpcClient client = new GrpcClient(server.endpoint())) {
      Open<Wire.WatchResponse> later = client.watch("later", false);
      cluster.node(1).keyValues().put("event", "x".repeat(2 * Budget.SMALL_BYTES));
      cluster.node(1).keyValues().put("later", "x");
      assertEquals(1, later.next().getEventsCount());
    }
  }

  @Test
  void aClientThatDoesNotReadLosesItsCallWhenMemoryIsShort() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, OFTEN));
        GrpcClient client = new GrpcClient(server.endpoint())) {
      Open<Wire.RangeResponse> stalled = stall(client);

      GrpcClient.await("there is memory again", () -> client.outcome(PUT, NOT_SMALL).equals("OK "));
      assertTrue(stalled.end().startsWith("RESOURCE_EXHAUSTED"), stalled.end());
    }
  }

  /// The unfinished request leaves a few bytes free, so the budget is exhausted only while a put is
  /// arriving.
  @Test
  void aClientThatDoesNotFinishItsRequestLosesItsCallWhenOthersAreRefused() throws Exception {
    int budgetBytes = 32 << 10;
    Wire.PutRequest.Builder inParts = putOf("k", utf8("x".repeat(budgetBytes - 100)));
    try (EtcdDoor server = open(new Port.Limits(budgetBytes, 10, 10, OFTEN));
        GrpcClient client = new GrpcClient(server.endpoint());
        PlainSocket stalled = new PlainSocket(server.endpoint())) {
      stalled.write(
          "POST /v3/kv/put HTTP/1.1\r\ncontent-length: 99999\r\n\r\n{"
              + " ".repeat(budgetBytes - 10));
      FutureTask<String> closed = new FutureTask<>(() -> stalled.readThrough("anything"));
      Thread.startVirtualThread(closed);

      GrpcClient.await(
          "the stalled client is disconnected",
          () -> client.outcome(PUT, inParts).equals("OK ") && closed.isDone());
      assertEquals("", closed.get());
    }
  }

  @Test
  void theGatewayRefusesAResponseThatItHasNoMemoryToPrint() throws Exception {
    cluster.node(1).keyValues().put("wide", "x".repeat(300 << 10));
    String range = "{\"key\":\"d2lkZQ==\"}";
    try (EtcdDoor server = open(new Port.Limits(1 << 20, 10, 10, NEVER));
        PlainSocket socket = new PlainSocket(server.endpoint())) {
      socket.write("POST /v3/kv/range HTTP/1.1\r\ncontent-length: " + range.length() + "\r\n\r\n");

      assertTrue(socket.write(range).readThrough("}").contains("read the keys in pages"));
    }
  }

  @Test
  void aWriteWhoseResponseIsTooLargeIsNotReportedAsRefused() throws Exception {
    cluster.node(1).keyValues().put("old", "x".repeat(100 << 10));
    String request = "POST /v3/kv/%s HTTP/1.1\r\ncontent-length: %d\r\n\r\n%s";
    String body = "{\"key\":\"b2xk\",\"prev_kv\":true}";
    try (EtcdDoor server = open(new Port.Limits(100 << 10, 10, 10, NEVER));
        PlainSocket client = new PlainSocket(server.endpoint())) {
      String read = client.write(request.formatted("range", body.length(), body)).readThrough("}");
      String put = client.write(request.formatted("put", body.length(), body)).readThrough("}");

      assertTrue(read.contains("the response would be too large"), read);
      assertTrue(put.contains("etcdserver: request timed out"), put);
    }
  }

  @Test
  void callsBeyondTheLimitAreRefusedUntilOneEnds() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 1, NEVER));
        GrpcClient client = new GrpcClient(server.endpoint())) {
      Open<Wire.WatchResponse> only = client.watch("k", false);
      assertEquals(TOO_MANY, client.outcome(PUT, putOf("k", utf8("v"))));

      only.cancel();
      assertEquals("OK ", client.outcome(PUT, putOf("k", utf8("v"))));
    }
  }

  @Test
  void aSilentConnectionMakesRoomForAClient() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 1, 10, NEVER));
        PlainSocket silent = new PlainSocket(server.endpoint());
        GrpcClient client = new GrpcClient(server.endpoint())) {
      assertEquals("OK ", client.outcome(PUT, putOf("k", utf8("v"))));
      assertEquals("", silent.readThrough("anything"));
    }
  }

  @Test
  void onlyAConnectionThatStaysSilentTimesOut() throws Exception {
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, NEVER));
        PlainSocket served = new PlainSocket(server.endpoint())) {
      assertTrue(get(served, "/livez", "ok\n").contains(" 200 "));
      try (PlainSocket silent = new PlainSocket(server.endpoint())) {
        assertEquals("", silent.readThrough("anything"));
      }

      String later = get(served, "/livez", "ok\n");
      assertTrue(later.contains(" 200 ") && !later.contains("connection: close"), later);
    }
  }

  @Test
  void clientsThatRequireALeaderLearnThatThereIsNone() throws Exception {
    String none = "UNAVAILABLE etcdserver: no leader";
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, OFTEN));
        GrpcClient client = new GrpcClient(server.endpoint());
        PlainSocket probe = new PlainSocket(server.endpoint())) {
      probe.write("GET /health HTTP/1.1\r\n\r\n").readThrough("true\"}");
      Open<Wire.WatchResponse> patient = client.watch("lead", false);
      Open<Wire.WatchResponse> demanding = client.watch("lead", true);

      cluster.cutOff(1);
      assertEquals(none, demanding.end());
      assertEquals(none, client.open(PUT, Wire.Empty.getDefaultInstance(), true).end());
      String health = probe.write("GET /health HTTP/1.1\r\n\r\n").readThrough("}");
      assertTrue(health.contains(" 503 ") && health.contains("\"health\":\"false\""), health);
      String ready = get(probe, "/readyz", "agent ok\n\n");
      assertTrue(ready.contains(" 503 "), ready);
      assertTrue(ready.contains("read ok\n[-]linearizable_read failed: etcdserver: no"), ready);
      for (String path : List.of("/livez", "/readyz?exclude=linearizable_read")) {
        assertTrue(get(probe, path, "ok\n").contains(" 200 "), path);
      }

      cluster.heal();
      cluster.awaitHealthy().node(2).keyValues().put("lead", "again");
      assertEquals(utf8("again"), patient.next().getEvents(0).getKv().getValue());
    }
  }

  @Test
  void livenessProbesPassWhenClientsHoldAllMemory() throws Exception {
    try (EtcdDoor server = EtcdDoor.insecure(cluster.node(1), ANY_PORT);
        ClientMemory.Claim others = ClientMemory.current().claim(ClientMemory.Use.SESSIONS)) {
      others.add(1L << 50);

      assertTrue(PlainSocket.get(server.endpoint(), "/readyz").contains("no memory"));
      for (String path : List.of("/livez", "/health?serializable=true")) {
        assertTrue(PlainSocket.get(server.endpoint(), path).contains(" 200 "), path);
      }
    }
  }

  /// A gRPC client sends no calls until it has received the server's HTTP/2 settings.
  @Test
  void aNewServerGreetsGrpcClientsOnlyWhenItsNodeHasCaughtUp() throws Exception {
    cluster.cutOff(1);
    try (EtcdDoor server = EtcdDoor.insecure(cluster.node(1), ANY_PORT);
        PlainSocket client = new PlainSocket(server.endpoint()).beginHttp2()) {
      assertTrue(PlainSocket.get(server.endpoint(), "/livez").contains(" 200 "));
      assertTrue(client.isSilent());

      cluster.heal();
      String settingsAck = "\0\0\0\4\1\0\0\0\0";
      assertTrue(client.readThrough(settingsAck).endsWith(settingsAck));
    }
  }

  @Test
  void aDrainedNodeIsUnreadyAndMovesItsClientsButStillServesThem() throws Exception {
    Wire.HealthRequest.Builder whole = Wire.HealthRequest.newBuilder();
    Wire.HealthResponse none = Wire.HealthResponse.getDefaultInstance();
    try (EtcdDoor server = open(new Port.Limits(2 << 20, 10, 10, OFTEN));
        GrpcClient client = GrpcClient.withTransparentRetries(server.endpoint());
        PlainSocket http2 = new PlainSocket(server.endpoint()).beginHttp2();
        PlainSocket kept = new PlainSocket(server.endpoint())) {
      Open<Wire.WatchResponse> watch = client.watch("drained", false);
      Open<Wire.HealthResponse> health = client.call("grpc.health.v1.Health/Watch", whole, none);
      assertEquals(Wire.HealthResponse.Status.SERVING, health.next().getStatus());
      assertTrue(get(kept, "/readyz", "ok\n").contains(" 200 "));

      cluster.node(1).drain(true).get();

      assertTrue(http2.readThrough(StopTest.FIRST_GO_AWAY).endsWith(StopTest.FIRST_GO_AWAY));
      String ready = get(kept, "/readyz", "the connection closes");
      assertTrue(
          ready.matches("(?s).* 503 .*connection: close.*agent failed: n1 is draining.*"), ready);
      assertTrue(PlainSocket.get(server.endpoint(), "/health").contains(" 503 "));
      for (String path : List.of("/livez", "/health?serializable=true", "/readyz?exclude=agent")) {
        assertTrue(PlainSocket.get(server.endpoint(), path).contains(" 200 "), path);
      }
      assertEquals(Wire.HealthResponse.Status.NOT_SERVING, health.next().getStatus());
      assertEquals(
          Wire.HealthResponse.Status.NOT_SERVING,
          client.call("grpc.health.v1.Health/Check", whole, none).next().getStatus());
      assertEquals("OK ", client.outcome(PUT, putOf("drained", utf8("v"))));
      assertEquals(1, watch.next().getEventsCount());

      cluster.node(1).drain(false).get();

      assertEquals(Wire.HealthResponse.Status.SERVING, health.next().getStatus());
      assertTrue(PlainSocket.get(server.endpoint(), "/readyz").contains(" 200 "));
    }
  }

  @Test
  void aNodeThatKnowsOfASecondStoreIsUnready(@TempDir Path directory) throws Exception {
    try (LocalEtcd etcd = LocalEtcd.start(1);
        Node other =
            Node.builder()
                .name("other")
                .cluster(etcd.cluster().node(1).cluster().label())
                .dataDirectory(directory)
                .bind("127.0.0.1:0")
                .expect(1)
                .start()) {
      other.keyValues().put("k", "v");
      var _ = other.join(etcd.cluster().node(1).address().toString());

      GrpcClient.await(
          "the probe fails",
          () -> PlainSocket.get(etcd.endpoint(), "/readyz").contains("[-]agent"));
      assertTrue(PlainSocket.get(etcd.endpoint(), "/health").contains(" 503 "));
    }
  }

  @Test
  void aFullStoreIsUnhealthyButReady() throws Exception {
    try (LocalCluster small = withSmallFollower();
        EtcdDoor server = EtcdDoor.insecure(small.node(small.leader()), ANY_PORT);
        GrpcClient client = new GrpcClient(server.endpoint());
        PlainSocket probe = new PlainSocket(server.endpoint())) {
      assertEquals("OK ", client.outcome(PUT, putOf("k", utf8("x".repeat(800 << 10)))));

      GrpcClient.await(
          "the probe fails", () -> get(probe, "/health", "}").contains("ALARM NOSPACE"));
      assertTrue(get(probe, "/health", "}").contains(" 503 "));
      assertTrue(get(probe, "/health?exclude=NOSPACE", "}").contains(" 200 "));
      for (String path : List.of("/readyz", "/livez")) {
        assertTrue(get(probe, path, "ok\n").contains(" 200 "), path);
      }
    }
  }

  /// Starts a cluster whose third node limits the store to 2 MiB. That node cannot serve the API
  /// and must not become leader, so it gets a long election timeout.
  private static LocalCluster withSmallFollower() throws Exception {
    KvMachine small = new KvMachine(StoreLimits.DEFAULT.withStateBytes(2 << 20));
    AtomicInteger started = new AtomicInteger();
    LocalCluster three =
        LocalCluster.start(
            3,
            node -> {
              if (started.incrementAndGet() == 3) {
                node.stateMachine(GroupConfig.everyStore(small, new TreeMap<>()));
                node.electionTimeout(Duration.ofSeconds(10));
              }
            });
    while (three.awaitHealthy().leader() == 3) {
      three.cutOff(3);
      int _ = three.leader();
      three.heal();
    }
    return three;
  }

  private static String get(PlainSocket probe, String path, String end) {
    try {
      return probe.write("GET " + path + " HTTP/1.1\r\n\r\n").readThrough(end);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void withoutTlsOnlyLoopbackIsServed() {
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> EtcdDoor.insecure(cluster.node(1), new InetSocketAddress(0)));

    assertTrue(refused.getMessage().contains("loopback only"), refused.getMessage());
  }

  @Test
  void aClosedServerWithdrawsItsEndpoint() throws Exception {
    try (EtcdDoor server = EtcdDoor.insecure(cluster.node(1), ANY_PORT)) {
      assertEquals(server.endpoint().toString(), cluster.node(1).tags().get("etcd"));
    }
    assertEquals(Map.of(), cluster.node(1).tags());
  }
}
