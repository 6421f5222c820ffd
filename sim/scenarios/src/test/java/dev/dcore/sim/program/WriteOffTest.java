package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Coordinators;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Security;
import dev.dcore.node.monitoring.NodeMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that are gone: their ages, their write-off, and what follows it.
@Tag("slow")
@ExtendWith(InSimulator.class)
class WriteOffTest {
  private static final Duration SOON = Duration.ofSeconds(45);
  private static final Duration GRACE = Duration.ofSeconds(30);
  private static final Duration LISTED = Duration.ofMinutes(2);
  private static final SwimConfig SCALED =
      SwimConfig.DEFAULT.keepingGoneMembers(LISTED.toNanos(), LISTED.toNanos());

  private record Order(int number) {}

  @Test
  void aDeadTemporaryMemberRaisesNoAlertWhileAMajorityRemains() throws Exception {
    Node a = up(member("a"));
    Node b = up(member("b", a));
    Node web = up(member("web", a).temporary());
    web.crdts().counter("visits").add(1, Consistency.ALL);
    await(() -> replicas(a).size() == 3);
    web.halt();
    await(() -> states(a, "web").contains(MemberState.DEAD));
    assertEquals(List.of(0.0, 0.0), deadAndUnreachable(a));

    b.halt();
    await(() -> states(a, "b").contains(MemberState.DEAD));
    assertEquals(List.of(1.0, 2.0), deadAndUnreachable(a));
  }

  @Test
  void aTemporaryMemberWaitsForVotersThatMayRunAtASilentSeed() throws Exception {
    Node a = up(member("a").expect(3).temporary());
    Node b = up(member("b", a).expect(3).temporary());
    Node early = up(member("c", a).seeds("127.0.0.1:1").expect(3).temporary());

    b.crdts().counter("visits").add(1, Consistency.MAJORITY);
    assertThrows(
        DcoreException.class, () -> early.crdts().counter("visits").add(1, Consistency.MAJORITY));
  }

  @Test
  void onlyAMajorityOfTheVotersWritesOff() throws Exception {
    Node voter = up(member("a").expect(1));
    Node b = up(member("b", voter).expect(1));
    Node c = up(member("c", voter).expect(1));
    Node web = up(member("web", voter).expect(1).temporary(GRACE));
    await(() -> states(b, "web").contains(MemberState.ALIVE));
    voter.close();
    web.halt();
    Thread.sleep(GRACE.multipliedBy(3));
    assertEquals(Fate.Kind.ABSENT, fate(b, "web"));

    Node back = up(member("a", b).expect(1));
    await(() -> states(back, "web").contains(MemberState.DEAD));
    b.halt();
    c.halt();
    Simulated.await("web is kept", LISTED, () -> fate(back, "web") == Fate.Kind.WRITTEN_OFF);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicasAndServicesFollowTheCommandAndAReturnUndoesIt(boolean gossip) throws Exception {
    Node a = up(stored(member("a"), gossip));
    a.services().services();
    Node b = up(stored(member("b", a), gossip));
    register(b);
    b.crdts().counter("visits").add(1, Consistency.ALL);
    b.halt();
    await(() -> states(a, "b").contains(MemberState.DEAD));
    a.forceLeave("b").get();
    Thread.sleep(SOON);
    assertEquals(List.of("a", "b"), replicas(a));
    assertEquals(1, a.services().instances("web").size());

    a.writeOff("b").get();
    await(() -> a.services().services().isEmpty());
    a.crdts().counter("visits").add(1, Consistency.ALL);

    Node back = up(stored(member("b", a), gossip));
    back.services().services();
    await(() -> a.services().healthy("web").size() == 1 && replicas(a).size() == 2);
    assertEquals(2, back.crdts().counter("visits").get(Consistency.ALL));
    back.halt();
    Thread.sleep(SOON);
    assertEquals(Fate.Kind.ABSENT, fate(a, "b"));
  }

  @Test
  void timeWritesOffATemporaryMemberAndNothingOfItRemains() throws Exception {
    Node a = up(member("a").expect(1));
    a.services().services();
    Node web = up(member("web", a).expect(1).temporary(GRACE));
    web.tags(Map.of("zone", "b"));
    register(web);
    web.crdts().counter("visits").add(1, Consistency.ALL);
    web.halt();
    Thread.sleep(GRACE);
    assertEquals(List.of("a", "web"), replicas(a));
    await(() -> replicas(a).size() == 1 && a.services().services().isEmpty());
    assertEquals(1, catalogueKeys(a));

    Thread.sleep(LISTED.multipliedBy(3).plus(GRACE));
    assertEquals(0, catalogueKeys(a));
    assertEquals(ErrorCode.NOT_FOUND, refusal(a, "web"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClusterOfOnlyTemporaryMembersHasAMajority(boolean gossip) throws Exception {
    Node a = up(stored(member("a"), gossip).expect(2).temporary());
    up(stored(member("b", a), gossip).expect(2).temporary());
    await(() -> states(a, "b").contains(MemberState.ALIVE));

    assertEquals(1, a.crdts().counter("visits").add(1, Consistency.MAJORITY));
  }

  @Test
  void aTemporaryMemberWithoutAReplicaHasAMajorityAmongItsLikes() throws Exception {
    Node a = up(member("a").expect(2).temporary());
    Node b = up(member("b", a).expect(2).temporary().withoutReplica());

    assertEquals(1, b.crdts().counter("visits").add(1, Consistency.MAJORITY));
  }

  @Test
  void aMinorityOfTemporaryMembersWritesNobodyOffEvenAfterReapingThem() throws Exception {
    Node a = up(stored(member("a"), true).temporary(GRACE).swim(SCALED));
    List<Node> others = new ArrayList<>();
    for (String name : List.of("b", "c")) {
      others.add(up(stored(member(name, a), true).temporary(GRACE).swim(SCALED)));
    }
    await(() -> a.members().size() == 3);
    a.crdts().counter("visits").add(1, Consistency.ALL);
    await(() -> replicas(a).size() == 3);
    others.forEach(Node::halt);
    Thread.sleep(LISTED.multipliedBy(4));

    assertThrows(
        DcoreException.class, () -> a.crdts().counter("visits").add(1, Consistency.MAJORITY));
  }

  @Test
  void aLastingMemberKeepsItsPlaceUntilTheCommandHoweverLate() throws Exception {
    Node a = up(member("a").expect(1));
    a.services().services();
    Node b = up(member("b", a).expect(1));
    register(b);
    b.services().register("pool", 81, () -> true);
    b.crdts().counter("visits").add(1, Consistency.ALL);
    b.halt();
    Thread.sleep(LISTED.multipliedBy(4));
    assertEquals(List.of("a", "b"), replicas(a));
    assertEquals(List.of("web"), a.services().services());

    a.writeOff("b").get();
    await(() -> replicas(a).size() == 1 && a.services().services().isEmpty());
  }

  @Test
  void aMemberThatWasDownLearnsOfItAfterTheReaping() throws Exception {
    Node a = up(member("a"));
    Node sender = up(member("sender", a));
    up(member("b", a)).close();
    sender.messages().reliable("orders").send("b", new Order(1)).get();
    sender.close();
    a.writeOff("b").get();
    Thread.sleep(LISTED.plusMinutes(1));
    assertEquals(List.of(), states(a, "b"));
    a.halt();

    Node again = up(member("sender", up(member("a"))));
    await(() -> !again.messages().deadLetters().list(0, 9).get().isEmpty());
    assertEquals(
        "b was written off", again.messages().deadLetters().list(0, 9).get().getFirst().reason());
  }

  @Test
  void itReachesEveryMemberOfALargerClusterAlthoughSomeCrash() throws Exception {
    Node a = up(member("a"));
    List<Node> others = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      others.add(up(member("n" + i, a)));
    }
    up(member("b", a)).close();
    others.subList(10, 16).forEach(Node::halt);
    a.writeOff("b").get();
    for (Node each : others.subList(0, 10)) {
      await(() -> fate(each, "b") == Fate.Kind.WRITTEN_OFF);
    }
  }

  @Test
  void channelsWorkWithAMemberThatReturnsAfterItWasForgotten() throws Exception {
    List<Integer> handled = new ArrayList<>();
    Node a = up(member("a"));
    ReliableChannel here = a.messages().reliable("orders");
    var _ = here.on(Order.class, (order, _) -> handled.add(order.number()));
    for (int round = 1; round <= 2; round++) {
      try (Node b = up(member("b", a).temporary(GRACE))) {
        ReliableChannel there = b.messages().reliable("orders");
        var _ = there.on(Order.class, (order, _) -> handled.add(order.number()));
        here.handled(here.send("b", new Order(round)).get()).get();
        there.handled(there.send("a", new Order(-round)).get()).get();
      }
      Thread.sleep(LISTED.multipliedBy(4));
    }
    assertEquals(List.of(1, -1, 2, -2), handled);
  }

  @Test
  void theSmallerSideOfAPartitionWritesNobodyOff() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3).awaitHealthy()) {
      Node web = up(member("web", cluster.node(1)).swim(SwimConfig.DEFAULT).temporary(GRACE));
      await(() -> states(cluster.node(3), "web").contains(MemberState.ALIVE));
      cluster.cutOff(3);
      web.halt();
      Thread.sleep(GRACE.multipliedBy(3));
      assertEquals(Fate.Kind.WRITTEN_OFF, fate(cluster.node(2), "web"));
      assertEquals(Fate.Kind.ABSENT, fate(cluster.node(3), "web"));
      cluster.heal();
      await(() -> fate(cluster.node(3), "web") == Fate.Kind.WRITTEN_OFF);
    }
  }

  @Test
  void aMemberThatWasOnlyCutOffReturnsWithItsUpdatesAndServices() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(3, it -> stored(it, true).sharedKeys(true)).awaitHealthy()) {
      Node first = cluster.node(1);
      register(cluster.node(3));
      await(() -> first.services().healthy("web").size() == 1);
      cluster.cutOff(3);
      await(() -> states(cluster.node(2), "n3").contains(MemberState.DEAD));
      cluster.node(2).writeOff("n3").get();
      cluster.node(3).crdts().counter("visits").add(1, Consistency.ONE);
      await(() -> replicas(first).size() == 2 && first.services().services().isEmpty());
      cluster.heal();
      await(() -> replicas(first).size() == 3 && first.services().healthy("web").size() == 1);
      assertEquals(1, first.crdts().counter("visits").get(Consistency.ALL));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberIsReapedAlthoughNoProcessRunsThatLong(boolean replaced) throws Exception {
    Node node = up(member("a"));
    up(member("crashed", node)).halt();
    for (int run = 1; run <= 3; run++) {
      Thread.sleep(LISTED.multipliedBy(2).dividedBy(3));
      if (run == 1) {
        assertEquals(List.of(MemberState.DEAD), states(node, "crashed"));
      }
      Node successor = replaced ? up(member("a" + run, node)) : null;
      Thread.sleep(3_000);
      node.close();
      node = successor == null ? up(member("a")) : successor;
    }
    assertEquals(List.of(), states(node, "crashed"));
  }

  @Test
  void itsCertificateIsNoLongerListedUnlessItIsRevoked() throws Exception {
    Simulated.failOutsideCalls(); // A joining node first asks its seeds for their certificates.
    Path authority = Files.createTempDirectory("test").resolve("authority");
    var _ = Authority.create(authority, "dcore");
    Node a = up(member("a").authorityDirectory(authority));
    for (String name : List.of("lasting", "retired", "stolen")) {
      try (Node _ = up(member(name, a).authorityDirectory(authority))) {
        await(() -> certified(a).contains(name));
      }
    }
    // A member that leaves before it has the datagram key is only found dead.
    await(() -> a.members().stream().filter(each -> each.state().participates()).count() == 1);
    a.security().revoke("stolen");
    a.writeOff("stolen").get();
    a.writeOff("retired").get();
    Thread.sleep(LISTED.multipliedBy(2).plus(GRACE));
    assertEquals(List.of("a", "lasting", "stolen"), certified(a));
  }

  @Test
  void mistakesAreRefused() throws Exception {
    Node a = up(member("a"));
    up(member("b", a));
    assertEquals(ErrorCode.FAILED_PRECONDITION, refusal(a, "a"));
    assertEquals(ErrorCode.FAILED_PRECONDITION, refusal(a, "b"));
    assertEquals(ErrorCode.NOT_FOUND, refusal(a, "no such member"));
    assertThrows(IllegalArgumentException.class, () -> a.tags(Map.of(Temporary.TAG, "5s")));
    assertThrows(
        IllegalArgumentException.class, () -> member("c").temporary(Duration.ZERO).start());
  }

  private static ErrorCode refusal(Node node, String member) {
    return ErrorCode.of(assertThrows(Exception.class, () -> node.writeOff(member).get()));
  }

  private static void register(Node node) throws Exception {
    Catalogue services = node.services();
    services.register("web", services.at(80), List.of(), "", Catalogue.INTERVAL);
  }

  private static int catalogueKeys(Node node) throws Exception {
    return StoreCalls.list(node.keyValues().bytes().store(), CatalogueKeys.ALL.from()).size();
  }

  private static List<String> certified(Node node) throws Exception {
    return node.security().certificates().stream().map(Security.Certificate::member).toList();
  }

  private static Fate.Kind fate(Node node, String name) {
    return node.ask(new Fate.Ask(Set.of(name))).join().values().iterator().next().kind();
  }

  private static List<String> replicas(Node node) {
    return node.ask(new Questions.AskStatus()).join().get().roster().stream()
        .map(Status.Peer::name)
        .toList();
  }

  private static List<Double> deadAndUnreachable(Node node) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new NodeMetrics(node).bindTo(registry);
    return List.of(
        registry.get("dcore.members").tag("state", "dead").gauge().value(),
        registry.get("dcore.crdt.replicas").tag("state", "unreachable").gauge().value());
  }

  private static List<MemberState> states(Node node, String name) {
    return node.members().stream().filter(it -> it.name().equals(name)).map(Member::state).toList();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    Simulated.await("the cluster did not follow", SOON, condition);
  }

  private static NodeBuilder stored(NodeBuilder node, boolean gossip) {
    return gossip ? node.coordinator(Coordinators.gossip()) : node.expect(1);
  }

  private static NodeBuilder member(String name, Node... seeds) {
    NodeBuilder node = Node.builder().name(name).swim(SCALED);
    Arrays.stream(seeds).forEach(each -> node.seeds(each.address().toString()));
    return node;
  }

  private static Node up(NodeBuilder node) throws Exception {
    return node.start().awaitUp(SOON);
  }
}
