package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.dns.DnsZone;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a member answers under the coordinator `gossip` before it has copied the cluster's data.
@Tag("slow")
@ExtendWith(InSimulator.class)
class NewMemberTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  @Test
  void itsFirstCallsSeeTheClustersData() throws Exception {
    try (Node first = filled();
        Node second = member("n2", first).start();
        Node third = member("n3", second, first).admin().start();
        DcoreClient client = DcoreClient.connect(third.dataDirectory())) {
      assertEquals(Optional.of("red"), client.keyValues().get("colour"));
      assertEquals("production", database(second).get());
      assertEquals(1, third.services().healthy("web").size());
    }
  }

  @Test
  void withoutACopyItSaysSoAndIsNotReadyEvenAmongOtherNewMembers() throws Exception {
    Node first = filled();
    try (Node second = member("n2", first).start().awaitUp(SOON)) {
      first.halt();
      try (Node third = member("n3", second).start().awaitUp(SOON)) {
        Setting<String> database = database(third);
        for (Executable call :
            List.<Executable>of(
                () -> third.keyValues().get("colour"),
                () -> third.keyValues().delete("colour"),
                () -> third.services().remove("web"),
                () -> third.services().instances("web"))) {
          assertUnavailable(call);
        }
        assertEquals(List.of(), third.keyValues().bytes().store().leaseKeys(1).get());
        assertFalse(database.known());
        assertFalse(Health.ready(third).ok());

        try (Node _ = member("n1", second).start().awaitUp(SOON)) {
          Thread.sleep(Duration.ofSeconds(10));
          assertEquals("production", database.get());
          assertEquals(Optional.of("red"), third.keyValues().get("colour"));
          assertEquals(List.of(), Health.ready(third).reasons());
        }
      }
    }
  }

  @Test
  void writesBeforeTheSeedRunsReachTheCluster() throws Exception {
    Node first = filled();
    first.halt();
    try (Node second = member("n2", first).admin().start();
        DcoreClient client = DcoreClient.connect(second.dataDirectory())) {
      assertTrue(second.services().register("api", 81, () -> true).healthy());
      assertTrue(client.services().register("api", 82, () -> true).healthy());
      var removed = second.services().register("api", 83, () -> false);
      assertFalse(removed.healthy());
      assertTrue(second.services().remove("api", removed.address()));
      second.keyValues().put("colour", "blue");
      assertEquals(Optional.of("blue"), second.keyValues().get("colour"));
      Setting<String> database = database(second);
      database.set("test");
      database.set("staging");
      assertEquals("staging", database.get());
      Thread.sleep(SOON);
      assertFalse(Health.ready(second).ok());

      try (Node seed = member("n1").bind(first.address().toString()).start()) {
        Thread.sleep(SOON);
        assertEquals(2, seed.services().healthy("api").size());
        assertEquals(2, seed.services().instances("api").size());
        assertEquals(Optional.of("blue"), seed.keyValues().get("colour"));
        assertEquals("staging", database(seed).get());
        assertEquals(List.of("api", "web"), client.services().services());
      }
    }
  }

  @Test
  void aLookupFailsWithTheExceptionThatServicesDeclares() throws Exception {
    Node first = filled();
    first.halt();
    try (Node second = member("n2", first).start()) {
      assertThrows(KvStoreFailed.class, () -> second.services().healthy("web"));
      Thread.currentThread().interrupt();
      assertThrows(InterruptedException.class, () -> second.services().services());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTeamsEarlyWritesSurviveAFailover(boolean sharedKeys) throws Exception {
    Path root = Files.createTempDirectory("cluster");
    SecuredAgents.certify(root, "n1", "n2");
    Supplier<NodeBuilder> seedBuilder =
        () -> member("n1").sharedKeys(sharedKeys).dataDirectory(root.resolve("n1")).admin();
    Node first = seedBuilder.get().start();
    first.halt();
    Node second =
        member("n2", first)
            .sharedKeys(sharedKeys)
            .dataDirectory(root.resolve("n2"))
            .admin()
            .start();
    String token =
        owner(second).post("/v1/access", "name", "team", "write", "team-").exact("token");
    List<AdminClient> agents = new CopyOnWriteArrayList<>(List.of(agent(second, token)));
    try (DcoreClient client = DcoreClient.of(() -> agents)) {
      assertTrue(client.services().register("team-api", 81, () -> true).healthy());
      var _ = client.configuration().set("team-mode", new byte[] {1});
      Executable foreign = () -> client.services().register("web", 82, () -> true);
      assertEquals(ErrorCode.PERMISSION_DENIED, assertThrows(KvStoreFailed.class, foreign).code());

      try (Node seed = seedBuilder.get().bind(first.address().toString()).start()) {
        agents.add(agent(seed, token));
        Thread.sleep(SOON);
        second.halt();
        Thread.sleep(SOON);
        assertEquals(1, seed.services().healthy("team-api").size());
        assertEquals(List.of("team-api"), seed.services().services());
        assertTrue(seed.configuration().get("team-mode").isPresent());
      }
    }
  }

  @Test
  void aClientRegistersAgainIfItsAgentDiesBeforeTheCopy() throws Exception {
    Node first = filled();
    first.halt();
    Node second = member("n2", first).admin().start();
    try (Node third = member("n3", first).admin().start()) {
      List<AdminClient> agents = new CopyOnWriteArrayList<>(List.of(owner(second)));
      try (DcoreClient client = DcoreClient.of(() -> agents)) {
        var _ = client.services().register("api", 81, () -> true);
        agents.add(owner(third));
        second.halt();
        Thread.sleep(Duration.ofSeconds(1));
        var _ = client.services().register("api", 82, () -> true);
        try (Node seed = member("n1").bind(first.address().toString()).start()) {
          Thread.sleep(SOON);
          assertEquals(2, seed.services().healthy("api").size());
        }
      }
    }
  }

  @Test
  void aFullDiskFailsEarlyWritesAndDoesNotCountAsACopy() throws Exception {
    Node first = filled();
    first.halt();
    Node second = member("n2", first).start();
    second.keyValues().put("size", "large");
    var disk = World.current().simulation().processes().getLast().disk();
    disk.capacity(0);
    assertThrows(
        DcoreException.class,
        () -> {
          for (int i = 0; i < 1_000; i++) {
            second.keyValues().put("key" + i, "x".repeat(30_000));
          }
        });
    assertUnavailable(() -> second.keyValues().get("colour"));
    assertUnavailable(() -> second.services().instances("web"));
    disk.capacity(Long.MAX_VALUE);
    second.halt();

    try (Node again = member("n2", first).start()) {
      assertEquals(Optional.of("large"), again.keyValues().get("size"));
      assertUnavailable(() -> again.keyValues().get("colour"));
    }
  }

  @Test
  void itsOwnWritesDoNotCountAsACopyAfterARestart() throws Exception {
    Node first = filled();
    first.halt();
    Node second = member("n2", first).start();
    second.keyValues().put("size", "large");
    second.halt();

    Node again = member("n2", first).start();
    assertUnavailable(() -> again.keyValues().get("colour"));
    Node seed = member("n1").bind(first.address().toString()).start();
    Thread.sleep(SOON);
    assertEquals(Optional.of("large"), seed.keyValues().get("size"));
    seed.halt();
    again.halt();

    try (Node alone = member("n2", first).start()) {
      assertEquals(Optional.of("red"), alone.keyValues().get("colour"));
    }
  }

  @Test
  void anUnusedClusterAnswersAtOnceAndStaysDormant() throws Exception {
    try (Node first = member("n1").start();
        Node second = member("n2", first).start();
        Node third = member("n3", second, first).start()) {
      for (Node node : List.of(third, second, first)) {
        var _ = node.awaitUp(SOON);
        long begun = Simulated.nanos();
        assertEquals(Optional.empty(), node.keyValues().get("colour"));
        assertTrue(Simulated.nanos() - begun < Duration.ofMillis(300).toNanos());
        assertFalse(node.ask(new Questions.AskStatus()).join().get().active());
      }
    }
  }

  @Test
  void aMemberThatRestartsWithItsDataNeedsNoOther() throws Exception {
    Node first = filled();
    Node second = member("n2", first).start();
    assertEquals(Optional.of("red"), second.keyValues().get("colour"));
    first.halt();
    second.halt();
    try (Node again = member("n2", first).start()) {
      assertEquals(Optional.of("red"), again.keyValues().get("colour"));
    }
  }

  @Test
  void itWaitsForAMemberThatItRemembers() throws Exception {
    Node first = member("n1").start();
    Node second = member("n2", first).start().awaitUp(SOON);
    Thread.sleep(SOON);
    second.halt();
    first.keyValues().put("colour", "red");
    first.halt();
    try (Node again = member("n2").start().awaitUp(SOON)) {
      assertUnavailable(() -> again.keyValues().get("colour"));
      try (Node _ = member("n1", again).start().awaitUp(SOON)) {
        assertEquals(Optional.of("red"), again.keyValues().get("colour"));
      }
    }
  }

  @Test
  void anUnusedClusterWaitsForItsFormerMembersAndNamesThem() throws Exception {
    try (Node first = member("n1").start();
        Node _ = member("n2", first).start().awaitUp(SOON)) {
      Thread.sleep(Duration.ofSeconds(5));
    }
    try (Node again = member("n1").start().awaitUp(SOON)) {
      Thread.sleep(SOON);
      assertUnavailable(() -> again.keyValues().get("colour"));
      String reason = Health.ready(again).reasons().getFirst();
      assertTrue(reason.contains("the former member n2"), reason);

      again.writeOff("n2").get();
      assertEquals(Optional.empty(), again.keyValues().get("colour"));
    }
  }

  @Test
  void beforeItHasJoinedAggregatesAndDnsFailPromptly() throws Exception {
    Node first = filled();
    first.halt();
    try (Node second = member("n2", first).start()) {
      assertUnavailable(second.aggregates()::all);
      var zones =
          Class.forName("dev.dcore.node.agent.ClusterZone").getDeclaredConstructor(Node.class);
      zones.setAccessible(true);
      DnsZone zone = (DnsZone) zones.newInstance(second);
      for (int i = 0; i < 10; i++) {
        long begun = Simulated.nanos();
        assertThrows(IllegalStateException.class, () -> zone.find("web.service"));
        assertTrue(Simulated.nanos() - begun < Duration.ofSeconds(4).toNanos());
      }
    }
  }

  private static void assertUnavailable(Executable call) {
    assertEquals(ErrorCode.UNAVAILABLE, ErrorCode.of(assertThrows(Exception.class, call)));
  }

  private static AdminClient owner(Node node) throws IOException {
    return AdminClient.of(
        AgentFacts.read(node.dataDirectory()).orElseThrow(), node.dataDirectory());
  }

  private static AdminClient agent(Node node, String token) throws IOException {
    return new AdminClient(node.name(), owner(node).address(), token, owner(node).trust());
  }

  private static Setting<String> database(Node node) {
    return node.configuration().setting("database", String.class, "localhost");
  }

  private static Node filled() throws Exception {
    Node node = member("n1").start();
    var _ = node.configuration().set("database", "production".getBytes(StandardCharsets.UTF_8));
    node.keyValues().put("colour", "red");
    var _ = node.services().register("web", 80, () -> true);
    return node;
  }

  private static NodeBuilder member(String name, Node... seeds) {
    return Node.builder()
        .name(name)
        .coordinator(Coordinators.gossip())
        .sharedKeys(true)
        .crdtReplicas(3)
        .seeds(Arrays.stream(seeds).map(each -> each.address().toString()).toArray(String[]::new));
  }
}
