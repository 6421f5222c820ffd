package dev.dcore.vertx;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.vertx.Heard.added;
import static dev.dcore.vertx.Heard.left;
import static dev.dcore.vertx.Instances.awaitEquals;
import static dev.dcore.vertx.Instances.consumers;
import static dev.dcore.vertx.Instances.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.SelfSigned;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.vertx.FaultsTest.Greeter;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeListener;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Checks membership, consumers and locks, with all Vert.x instances on one node.
@Tag("real-time")
class ClusterManagerTest {
  private static LocalCluster nodes;
  private static Node node;

  @RegisterExtension final Instances instances = new Instances();

  @BeforeAll
  static void start() throws Exception {
    nodes = LocalCluster.start(1, NodeBuilder::admin);
    node = nodes.node(1);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private static DcoreClusterManager manager(String cluster) {
    return new DcoreClusterManager(node, cluster, Duration.ofMinutes(10));
  }

  @Test
  void theBusAdmitsOnlyPeersWithTheClustersKey() throws Exception {
    DcoreClusterManager manager = manager("bus");
    VertxOptions shared = new VertxOptions();
    Vertx vertx = instances.start(manager, shared);
    Vertx peer = instances.start(manager("bus"), shared);
    vertx.eventBus().consumer("echo", it -> it.reply(it.body())).completion().await();
    assertEquals("a", peer.eventBus().request("echo", "a").await().body());
    assertFalse(shared.getEventBusOptions().isSsl(), "the program's options are unchanged");

    Buffer otherKey = Buffer.buffer(SelfSigned.generate("event bus"));
    NetClientOptions anonymous =
        new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm("");
    NetClientOptions foreign =
        new NetClientOptions(anonymous)
            .setKeyCertOptions(
                new PemKeyCertOptions().setCertValue(otherKey).setKeyValue(otherKey));
    for (NetClientOptions stranger : List.of(new NetClientOptions(), anonymous, foreign)) {
      NetClient client = vertx.createNetClient(stranger);
      Future<Void> closed =
          client
              .connect(manager.getNodeInfo().port(), "127.0.0.1")
              .compose(
                  socket ->
                      Future.future(
                          done -> {
                            socket.closeHandler(_ -> done.tryComplete());
                            // A plain bus would wait for the rest of this frame.
                            var _ = socket.write(Buffer.buffer().appendInt(100).appendLong(0));
                          }));
      closed.otherwiseEmpty().await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      client.close().await();
    }
  }

  @Test
  void aRunningInstanceStoresTheKeyOfItsBusAgain() throws Exception {
    KeyValues store = node.keyValues().bytes();
    Keys keys = new Keys("lost key");
    DcoreClusterManager manager = new DcoreClusterManager(node, "lost key", Duration.ofSeconds(2));
    var _ = instances.start(manager);
    String key = new String(store.get(keys.busKey()).get().orElseThrow().value(), UTF_8);

    var _ = store.delete(keys.busKey()).get();
    var _ =
        store
            .revokeLease(store.get(keys.member(manager.getNodeId())).get().orElseThrow().lease())
            .get();

    awaitEquals(
        Optional.of(key),
        () -> store.get(keys.busKey()).get().map(item -> new String(item.value(), UTF_8)));
  }

  private static Set<String> keys(String prefix) throws Exception {
    return node.keyValues().list(prefix).keySet();
  }

  private static void crash(DcoreClusterManager manager) {
    Promise<Void> left = Promise.promise();
    manager.leave(left);
    left.future().await();
  }

  @Test
  void aConsumerRegistersWhenMapsHaveFilledTheStore() throws Exception {
    var small = new KvMachine(new StoreLimits(1_000, 200_000, 400_000, 8, 100_000));
    try (LocalCluster full =
        LocalCluster.start(
            1, it -> it.stateMachine(GroupConfig.everyStore(small, new TreeMap<>())))) {
      Vertx vertx = instances.start(new DcoreClusterManager(full.node(1)));
      var map = vertx.sharedData().getAsyncMap("m").await();
      String text = "x".repeat(3_000);
      map.put("most", new byte[97_000]).await();
      assertEquals(ErrorCode.STORE_FULL, ErrorCode.of(failure(map.put("more", text))));

      assertNull(failure(vertx.eventBus().consumer(text, _ -> {}).completion()));
      vertx.close().await();
    }
  }

  @Test
  void closingVertxRemovesItsKeysAndLeavesTheNodeAndItsLocks() throws Exception {
    var manager = manager("closed");
    Vertx vertx = instances.start(manager);
    vertx.eventBus().consumer("a", _ -> {}).completion().await();
    DcoreLock lock = (DcoreLock) vertx.sharedData().getLock("own").await();
    try (var users = node.locks().lock("users").acquire(Duration.ofSeconds(30))) {
      vertx.close().await();

      assertFalse(manager.isActive());
      assertFalse(lock.held());
      assertTrue(users.held());
      awaitEquals(Set.of("dcore/vertx/closed/bus-key"), () -> keys("dcore/vertx/closed/"));
      awaitEquals(Set.of(), () -> keys("dcore/lock/vertx:closed:"));
    }
  }

  @Test
  void theEventBusListensAtTheHostOfTheNode() {
    var manager = manager("host");
    Vertx vertx = Vertx.builder().withClusterManager(manager).buildClustered().await();
    try {
      assertEquals("127.0.0.1", manager.clusterHost());
      assertEquals("127.0.0.1", manager.getNodeInfo().host());
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aClientDoesTheJobOfANode() throws Exception {
    try (DcoreClient client = DcoreClient.connect(node.dataDirectory())) {
      Vertx member = instances.start(manager("client"));
      Vertx remote = instances.start(new DcoreClusterManager(client, "client"));
      remote.eventBus().consumer("echo", it -> it.reply(it.body())).completion().await();
      remote.sharedData().getAsyncMap("m").await().put("k", "v", 600_000).await();
      assertTrue(remote.sharedData().getCounter("c").await().compareAndSet(0, 7).await());
      Lock _ = remote.sharedData().getLock("l").await();

      assertEquals("hi", member.eventBus().request("echo", "hi").await().body());
      assertEquals("v", member.sharedData().getAsyncMap("m").await().get("k").await());
      assertEquals(7, member.sharedData().getCounter("c").await().get().await());
      Throwable taken = failure(member.sharedData().getLockWithTimeout("l", 0));
      assertEquals(ErrorCode.TIMEOUT, ErrorCode.of(taken));
      remote.close().await();
    }
  }

  @Test
  void aNodeWithoutAReplicaFailsTheJoinAndLeavesNoKey(@TempDir Path directory) throws Exception {
    try (Node light =
        Node.builder()
            .name("light")
            .dataDirectory(directory)
            .clientOf(Node.findIdentity(node.dataDirectory()).orElseThrow().toString())
            .seeds(node.address().toString())
            .start()) {
      var manager = new DcoreClusterManager(light, "light");

      Throwable failed = failure(Vertx.builder().withClusterManager(manager).buildClustered());

      assertTrue(failed.getMessage().contains("no replica"), failed::toString);
      awaitEquals(Set.of(), () -> keys("dcore/vertx/light/"));
    }
  }

  @Test
  void aJoinWaitsUntilItsNodeHasFoundedOrEnteredTheStore(@TempDir Path directory) throws Exception {
    try (Node first =
        Node.builder().name("a").dataDirectory(directory.resolve("a")).expect(2).start()) {
      var early = new DcoreClusterManager(first);
      Future<Vertx> waiting = Vertx.builder().withClusterManager(early).buildClustered();
      try (Node second = beside(first, directory.resolve("b"))) {
        Vertx founder = waiting.await();
        try (Node third = beside(second, directory.resolve("c"))) {
          var late = new DcoreClusterManager(third);
          Vertx learner = instances.start(late);

          assertEquals(Heard.ids(early, late), late.getNodes());
          learner.close().await();
          founder.close().await();
          List.of(first, second, third).forEach(Node::halt);
        }
      }
    }
  }

  private static Node beside(Node seed, Path directory) throws Exception {
    return Node.builder()
        .name(directory.getFileName().toString())
        .dataDirectory(directory)
        .expect(2)
        .seeds(seed.address().toString())
        .start();
  }

  @Test
  void clustersAndNamesOfAnyTextStayApart() {
    List<String> names =
        List.of(
            "", "a", "a/b", "a:b", "\u0000\n", "?", "\ud800", "\udc00", "é😀", "x".repeat(70_000));
    for (String cluster : List.of("a", "a/map/\ud800" + "x".repeat(2_000))) {
      var manager = manager(cluster);
      Vertx vertx = instances.start(manager);
      for (String name : names) {
        assertNull(vertx.sharedData().getAsyncMap(name).await().putIfAbsent(name, 1).await());
        assertEquals(Set.of(name), vertx.sharedData().getAsyncMap(name).await().keys().await());
        assertEquals(1, vertx.sharedData().getCounter(name).await().incrementAndGet().await());
        Lock _ = vertx.sharedData().getLockWithTimeout(name, 0).await();
        vertx.eventBus().consumer(name, _ -> {}).completion().await();
        assertEquals(Heard.ids(manager), consumers(manager, name));
      }
      assertEquals(Heard.ids(manager), manager.getNodes());
    }
    Vertx peer = instances.start(manager("a"));
    for (String name : List.of("", "\u0000\n", "é😀", "x".repeat(70_000))) {
      peer.eventBus().sender(name).write("arrives").await();
    }
  }

  @Test
  void anAddressThatTheStoreCannotHoldIsRefusedAndDelaysNoOther() {
    Vertx vertx = instances.start(manager("huge"));

    Throwable refused =
        failure(vertx.eventBus().consumer("x".repeat(600_000), _ -> {}).completion());

    assertInstanceOf(IllegalArgumentException.class, refused);
    List<Future<Void>> large = new ArrayList<>();
    for (String letter : List.of("a", "b", "c")) {
      large.add(vertx.eventBus().consumer(letter.repeat(500_000), _ -> {}).completion());
    }
    Future.all(large).await();
  }

  @Test
  void aLockThatTimesOutLeavesNoContender() throws Exception {
    Vertx holder = instances.start(manager("timeout"));
    Vertx waiter = instances.start(manager("timeout"));
    Lock held = holder.sharedData().getLock("l").await();

    List<Future<Lock>> waits =
        IntStream.range(0, 20)
            .mapToObj(i -> waiter.sharedData().getLockWithTimeout("l", i))
            .toList();

    waits.forEach(wait -> assertEquals(ErrorCode.TIMEOUT, ErrorCode.of(failure(wait))));
    awaitEquals(1, () -> node.locks().lock("vertx:timeout:l").contenders().size());
    held.release();
    holder.sharedData().getLockWithTimeout("l", 0).await().release();
  }

  @Test
  void aSlowListenerSeesEachEventWithItsMembersAndNoNewerEntry() throws Exception {
    var slow = manager("slow");
    var early = manager("slow");
    var late = manager("slow");
    Vertx _ = instances.start(early);
    Vertx _ = instances.start(slow);
    early.getSyncMap("ha").put(early.getNodeId(), "verticles");
    CompletableFuture<Void> resume = new CompletableFuture<>();
    CompletableFuture<Map<Object, Object>> entries = new CompletableFuture<>();
    Heard heard = new Heard(slow::getNodes);
    slow.nodeListener(
        new NodeListener() {
          @Override
          public void nodeAdded(String id) {
            heard.nodeAdded(id);
          }

          @Override
          public void nodeLeft(String id) {
            resume.join();
            heard.nodeLeft(id);
            entries.complete(Map.copyOf(slow.getSyncMap("ha")));
          }
        });

    crash(early);
    instances.start(late).eventBus().consumer("a", _ -> {}).completion().await();
    late.getSyncMap("ha").put(late.getNodeId(), "verticles");
    assertEquals(Heard.ids(late), consumers(slow, "a"));
    resume.complete(null);

    awaitEquals(List.of(left(early, slow), added(late, slow, late)), heard::events);
    assertEquals(Map.of(early.getNodeId(), "verticles"), entries.get());
  }

  @Test
  void aVerticleThatWasStoppedForLackOfAQuorumFailsOverOnce() throws Exception {
    var dying = manager("restarted");
    Vertx first = instances.start(dying, new VertxOptions().setHAEnabled(true).setQuorumSize(2));
    Vertx peer = instances.start(manager("restarted"), new VertxOptions().setHAEnabled(true));
    first.deployVerticle(Greeter.class.getName(), new DeploymentOptions().setHa(true)).await();
    peer.close().await();
    awaitEquals(Set.of(), first::deploymentIDs);
    var heir = manager("restarted");
    Vertx second = instances.start(heir, new VertxOptions().setHAEnabled(true));
    Map<String, String> entries = heir.getSyncMap("__vertx.haInfo");
    awaitEquals(
        true,
        () -> first.deploymentIDs().stream().anyMatch(entries.get(dying.getNodeId())::contains));

    crash(dying);

    awaitEquals(Heard.ids(heir), () -> List.copyOf(entries.keySet()));
    assertEquals(1, second.deploymentIDs().size());
  }

  @Test
  void withVertx4TheConstructorSaysWhatIsNeeded() throws Exception {
    var constructor =
        new WithoutVertx5()
            .loadClass(DcoreClusterManager.class.getName())
            .getConstructor(Dcore.class);

    var failed = assertThrows(InvocationTargetException.class, () -> constructor.newInstance(node));

    assertTrue(failed.getCause().getMessage().contains("needs Vert.x 5"), failed::toString);
  }

  /// Reloads the manager's classes while hiding the types that Vert.x 4 lacks.
  private static final class WithoutVertx5 extends ClassLoader {
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.matches("io.vertx.*\\.(Completable|RegistrationListener|ClusteredNode)")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("dev.dcore.vertx.")) {
        return super.loadClass(name, resolve);
      }
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = file.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  @Test
  void anInstanceWhoseKeyIsDeletedRejoins() throws Exception {
    var witness = manager("deleted");
    var victim = manager("deleted");
    instances.start(victim).eventBus().consumer("a", _ -> {}).completion().await();
    Vertx _ = instances.start(witness);
    Heard heard = Heard.by(witness);

    node.keyValues().delete("dcore/vertx/deleted/live/member/" + victim.getNodeId());

    awaitEquals(List.of(left(victim, witness), added(victim, witness, victim)), heard::events);
    assertEquals(Heard.ids(victim), consumers(witness, "a"));
  }

  @Test
  void aJoinDeletesTheRecordsOfInstancesThatAllDied() throws Exception {
    node.keyValues().put("dcore/vertx/orphans/live/record/999999/1", "sequencea");
    var manager = manager("orphans");

    Vertx _ = instances.start(manager);

    assertEquals(List.of(), consumers(manager, "a"));
    awaitEquals(Set.of(), () -> keys("dcore/vertx/orphans/live/record/999999/"));
  }

  @Test
  void aManagerServesOneInstance() {
    var manager = manager("twice");
    Vertx vertx = instances.start(manager);

    assertThrows(IllegalStateException.class, () -> manager.init(vertx));

    assertTrue(manager.isActive());
  }

  @Test
  void aNodeWithoutASharedStoreFailsTheJoin(@TempDir Path directory) throws Exception {
    try (Node alone = Node.builder().name("alone").dataDirectory(directory).start()) {
      var manager = new DcoreClusterManager(alone);

      Throwable failed = failure(Vertx.builder().withClusterManager(manager).buildClustered());

      assertTrue(failed.getMessage().contains("shares no store"), failed::toString);
    }
  }

  /// A soak run registers more consumers than the maximum number of keys per lease.
  @Test
  @Tag("soak")
  void manyConsumersReachALateInstanceAndEndWithTheirs() throws Exception {
    int count = Soak.size("dcore.vertx.consumers", 1_200, 12_000);
    var owner = manager("many");
    Vertx vertx = instances.start(owner);
    Future.all(
            IntStream.range(0, count)
                .mapToObj(i -> vertx.eventBus().consumer("a" + i, it -> it.reply(i)).completion())
                .toList())
        .await();
    var late = manager("many");
    Vertx sender = instances.start(late);

    var replies =
        IntStream.range(0, count).mapToObj(i -> sender.eventBus().request("a" + i, "")).toList();

    for (int i = 0; i < count; i++) {
      assertEquals(i, replies.get(i).await().body());
    }
    crash(owner);
    awaitEquals(List.of(), () -> consumers(late, "a0"));
    awaitEquals(1, () -> keys("dcore/vertx/many/live/record/").size());
  }
}
