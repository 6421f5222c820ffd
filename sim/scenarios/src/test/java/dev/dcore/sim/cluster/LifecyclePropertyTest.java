package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/// Tests how nodes join, leave and restart while the membership checker observes them.
@Tag("slow")
@Tag("soak")
final class LifecyclePropertyTest {
  private static final int NODES = 8;
  private static final int OLD_IDENTITY_END = SlotPair.HEADER_BYTES + NodeIdentity.BYTES;

  private static NodeConfig config(String label, String name, Address at, List<String> seeds) {
    return config(label, name, at, seeds, ProtocolRange.OURS);
  }

  private static NodeConfig config(
      String label, String name, Address at, List<String> seeds, ProtocolRange protocol) {
    return new NodeConfig(
        label,
        SwimConfig.DEFAULT,
        new Swim.Settings(
            name,
            at,
            Metadata.EMPTY,
            seeds.stream().map(Simulation::address).toList(),
            false,
            protocol));
  }

  private static List<SimProcess> cluster(World world, String label, String prefix, int nodes) {
    List<SimProcess> processes = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      String name = prefix + i;
      processes.add(
          world.simulation.add(config(label, name, Simulation.address(name), List.of(prefix + 1))));
    }
    return processes;
  }

  /// The seed's welcomes are lost for longer than the joiner retries.
  @Seeds(10)
  void anAdmittedNodeJoinsAlthoughItsWelcomesWereLost(long seed) {
    World world = new World(seed);
    SimProcess joiner = cluster(world, "test", "j", 1).getFirst();
    List<SimProcess> members = cluster(world, "test", "n", 1 + world.choice("size").below(4));
    joinWithoutWelcome(world, joiner, members);
    world.pass(20 + world.choice("outage").below(60));
    assertEquals(List.of("j1"), world.listedAt(joiner));

    world.simulation.network().healAll();
    world.pass(30);

    assertEquals(members.size() + 1, world.aliveAt(joiner).size());
    world.assertHealthy();
  }

  @Seeds(3)
  void anAbandonedJoinIsNotRevivedByAJoinElsewhere(long seed) {
    World world = new World(seed);
    SimProcess joiner = cluster(world, "test", "j", 1).getFirst();
    joinWithoutWelcome(world, joiner, cluster(world, "test", "n", 2));
    world.pass(400);
    world.simulation.network().healAll();

    joiner.command(new Command.Join(new Address("10.9.9.9", 7000)));
    world.pass(120);

    assertEquals(List.of("j1"), world.listedAt(joiner));
  }

  /// Cuts the links to the joiner as soon as the first member has admitted it.
  private static void joinWithoutWelcome(World world, SimProcess joiner, List<SimProcess> members) {
    SimProcess first = members.getFirst();
    world.startAll(1);
    world.pass(10);
    joiner.command(new Command.Join(first.address()));
    for (int i = 0; !world.happened.contains("n1 joined j1"); i++) {
      assertTrue(i < 10_000, "the seed did not admit the joiner");
      world.simulation.runFor(10_000);
    }
    members.forEach(member -> world.simulation.network().cut(member.index(), joiner.index()));
  }

  private static void forgetSeeds(SimProcess process) {
    process.configure(
        config("test", process.name(), Simulation.address(process.name()), List.of()));
  }

  @Seeds(20)
  void afterTheDeathOfAllOneClusterComesTogetherWithoutSeeds(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", NODES);
    world.startAll(5);
    world.pass(30);
    Choice power = world.choice("power");
    for (SimProcess node : nodes) {
      if (power.chance(0.5)) {
        node.losePower();
      } else {
        node.kill();
      }
      forgetSeeds(node);
    }
    world.pass(10);

    world.startAll(40);
    world.pass(90);

    for (SimProcess node : nodes) {
      assertEquals(Phase.UP, node.phase());
      assertEquals(NODES, world.aliveAt(node).size(), () -> node.name() + world.members(node));
    }
    world.assertHealthy();
  }

  /// The node with the damaged snapshot rejoins because the other nodes remember it.
  @Seeds(8)
  void aDamagedSnapshotIsIgnoredAndSaid(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 4);
    world.startAll(5);
    world.pass(60);
    for (SimProcess node : nodes) {
      node.kill();
      forgetSeeds(node);
    }
    Choice at = world.choice("damage");
    for (String file : List.of("members.0", "members.1")) {
      int offset = at.below(40);
      if (nodes.getFirst().disk().image().containsKey(file)) {
        nodes.getFirst().disk().damage().flip(file, offset, 1);
      }
    }

    world.startAll(1);
    world.pass(60);

    assertTrue(world.traced.stream().anyMatch(RuntimeTrace.SnapshotIgnored.class::isInstance));
    for (SimProcess node : nodes) {
      assertEquals(4, world.aliveAt(node).size());
    }
    world.assertHealthy();
  }

  /// The node waits briefly for the members that it remembers, and then comes up without them.
  @Seeds(8)
  void theLastOneComesUpAlone(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 3);
    world.startAll(5);
    world.pass(30);
    nodes.forEach(SimProcess::losePower);
    forgetSeeds(nodes.getFirst());

    nodes.getFirst().start();
    world.pass(4);
    assertEquals(Phase.JOINING, nodes.getFirst().phase());
    world.pass(4);
    assertEquals(Phase.UP, nodes.getFirst().phase());
  }

  /// A node admits newcomers while it waits for seeds that are permanently gone. It then completes
  /// its own join through those newcomers.
  @Seeds(8)
  void aNodeThatWaitsForLostSeedsIsUpWithThoseThatComeThroughIt(long seed) {
    World world = new World(seed);
    SimProcess waiting =
        world.simulation.add(config("a", "n1", Simulation.address("n1"), List.of("lost", "gone")));
    waiting.start();
    world.pass(1 + world.choice("alone-seconds").below(60));
    assertEquals(Phase.JOINING, waiting.phase());
    SimProcess newcomer =
        world.simulation.add(config("a", "n2", Simulation.address("n2"), List.of("n1")));
    newcomer.start();

    world.pass(20);

    assertEquals(Phase.UP, waiting.phase());
    assertEquals(List.of("n1", "n2"), world.aliveAt(waiting));
    world.assertHealthy();
  }

  /// One node has seeds in the other cluster, and another reuses an address of the other cluster.
  @Seeds(8)
  void twoClustersNeverMergeByAccident(long seed) {
    World world = new World(seed);
    List<SimProcess> blue = cluster(world, "blue", "b", 3);
    List<SimProcess> red = cluster(world, "red", "r", 3);
    SimProcess stray =
        world.simulation.add(
            config("red", "stray", Simulation.address("stray"), List.of("b1", "b2", "r1")));
    world.startAll(5);
    world.pass(60);
    assertEquals(List.of("b1", "b2", "b3"), world.aliveAt(blue.getFirst()));
    assertEquals(List.of("r1", "r2", "r3", "stray"), world.aliveAt(red.getFirst()));

    blue.getLast().kill();
    SimProcess heir =
        world.simulation.add(config("red", "heir", Simulation.address("b3"), List.of("r1")));
    heir.start();
    world.pass(120);

    assertEquals(List.of("b1", "b2"), world.aliveAt(blue.getFirst()));
    assertEquals(List.of("heir", "r1", "r2", "r3", "stray"), world.aliveAt(stray));
    assertEquals(List.of(), world.checker.violations());
  }

  /// Both clusters have the default label and the same node names. One node of each restarts at the
  /// other's address, where the wrong cluster tries to reach it. Each also has a seed that belongs
  /// to the wrong cluster.
  @Seeds(32)
  void twoClustersThatGetEachOthersAddressesStayTwo(long seed) {
    World world = new World(seed);
    List<SimProcess> blue = cluster(world, "b");
    List<SimProcess> red = cluster(world, "r");
    // A second start draws different random numbers, and therefore a different id.
    for (SimProcess node : red) {
      node.start();
      node.kill();
      node.disk().wipe();
    }
    world.startAll(5);
    world.pass(60);
    List<NodeId> blueIds = aliveIds(world, blue.getFirst());
    List<NodeId> redIds = aliveIds(world, red.getFirst());
    blue.getLast().kill();
    red.getLast().kill();
    world.pass(world.choice("gone-seconds").below(30));
    blue.getLast().configure(named("n3", "r3", "r1", "b1"));
    red.getLast().configure(named("n3", "b3", "b2", "r1"));

    world.startAll(5);
    world.pass(180);

    for (SimProcess node : blue) {
      assertEquals(blueIds, aliveIds(world, node), node::name);
    }
    for (SimProcess node : red) {
      assertEquals(redIds, aliveIds(world, node), node::name);
    }
    assertEquals(List.of(), world.checker.violations());
    assertTrue(world.detail.contains("it belongs to another cluster"), world.detail);
  }

  /// This holds even if the network is partitioned at first.
  @Seeds(20)
  void thoseThatStartTogetherWithEachOtherAsSeedsAreOneCluster(long seed) {
    World world = new World(seed);
    List<String> names = IntStream.rangeClosed(1, NODES).mapToObj(i -> "n" + i).toList();
    Choice choice = world.choice("seeds");
    List<SimProcess> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      List<String> seeds = new ArrayList<>(names);
      Collections.rotate(seeds, choice.below(NODES));
      // Some nodes have only their successor in a ring as a seed.
      nodes.add(
          world.simulation.add(
              named(
                  names.get(i),
                  names.get(i),
                  choice.chance(0.5) ? seeds.toArray(new String[0]) : next(names, i))));
    }
    BitSet side = new BitSet();
    side.set(0, choice.below(NODES));
    world.simulation.network().split(side);
    world.startAll(1 + choice.below(3));
    world.pass(choice.below(60));
    world.simulation.network().healAll();
    world.pass(180);

    for (SimProcess node : nodes) {
      assertEquals(names, world.aliveAt(node), node::name);
    }
    world.assertHealthy();
  }

  /// A seed admits other nodes and then loses power before its own join has completed.
  @Seeds(20)
  void thoseThatAreStartedAgainWhileAllStartAreOfTheirCluster(long seed) {
    World world = new World(seed);
    List<String> names = IntStream.rangeClosed(1, NODES).mapToObj(i -> "n" + i).toList();
    List<SimProcess> nodes = new ArrayList<>();
    for (String name : names) {
      nodes.add(world.simulation.add(named(name, name, "n1", "n2", "n3")));
    }
    Choice choice = world.choice("again");
    for (SimProcess node : nodes) {
      world.simulation.queue().in(choice.between(0, 500_000_000), node::start);
    }
    for (int i = 0; i < 10; i++) {
      world.simulation.runFor(choice.between(0, 200_000_000));
      SimProcess node = nodes.get(choice.below(3));
      if (node.running()) {
        node.losePower();
        world.simulation.runFor(choice.between(0, 200_000_000));
        node.start();
      }
    }
    world.pass(180);

    for (SimProcess node : nodes) {
      assertEquals(names, world.aliveAt(node), node::name);
    }
  }

  /// The data directories of an older release record the members, but not the cluster's id.
  @Seeds(8)
  void membersOfAnOlderReleaseAreOneClusterAgain(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", NODES);
    world.startAll(5);
    world.pass(30);
    nodes.forEach(SimProcess::kill);
    for (SimProcess node : nodes) {
      Map<String, byte[]> files = new TreeMap<>(node.disk().image());
      for (String name : IdentityFiles.NAMES) {
        byte[] slot = files.get(name);
        byte[] identity = Arrays.copyOfRange(slot, SlotPair.HEADER_BYTES, OLD_IDENTITY_END);
        files.put(name, SlotPair.first(identity));
      }
      node.disk().load(files);
      forgetSeeds(node);
    }

    world.startAll(20);
    world.pass(90);

    for (SimProcess node : nodes) {
      assertEquals(NODES, world.aliveAt(node).size(), node::name);
    }
    world.assertHealthy();
  }

  private static List<SimProcess> cluster(World world, String place) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(i -> world.simulation.add(named("n" + i, place + i, place + 1)))
        .toList();
  }

  private static NodeConfig named(String name, String place, String... seeds) {
    return config("dcore", name, Simulation.address(place), List.of(seeds));
  }

  private static String[] next(List<String> names, int i) {
    return new String[] {names.get((i + 1) % names.size())};
  }

  private static List<NodeId> aliveIds(World world, SimProcess node) {
    return world.members(node).stream().filter(Member::alive).map(Member::id).sorted().toList();
  }

  @Seeds(8)
  void aNodeThatAsksAnotherClusterHearsWhichItIs(long seed) {
    World world = new World(seed);
    cluster(world, "blue", "b", 3);
    world.startAll(5);
    world.pass(20);
    SimProcess stray =
        world.simulation.add(config("red", "stray", Simulation.address("stray"), List.of("b2")));
    stray.start();
    world.pass(20);

    assertEquals(Phase.JOINING, stray.phase());
    assertEquals(
        Simulation.address("b2") + " refuses: its cluster has the label blue: use the same label",
        world.detail);
  }

  @Seeds(8)
  void aMixedClusterSpeaksWhatAllSpeakAndTurnsOthersAway(long seed) {
    World world = new World(seed);
    List<ProtocolRange> ranges =
        List.of(
            new ProtocolRange(1, 2),
            new ProtocolRange(1, 3),
            new ProtocolRange(2, 2),
            new ProtocolRange(1, 2));
    for (int i = 0; i < ranges.size(); i++) {
      String name = "n" + (i + 1);
      world.simulation.add(
          config("test", name, Simulation.address(name), List.of("n1"), ranges.get(i)));
    }
    world.startAll(5);
    world.pass(20);
    SimProcess tooNew =
        world.simulation.add(
            config(
                "test", "new", Simulation.address("new"), List.of("n2"), new ProtocolRange(3, 4)));
    tooNew.start();
    world.pass(20);

    assertEquals(Phase.JOINING, tooNew.phase());
    assertEquals(
        Simulation.address("n2")
            + " refuses: the joining node supports versions 3 to 4 of the protocol, but this"
            + " cluster supports version 2: use a compatible release",
        world.detail);
    SimProcess first = world.simulation.processes().getFirst();
    assertEquals(2, spoken(world, first));
    assertFalse(world.members(first).stream().anyMatch(member -> member.name().equals("new")));
  }

  /// One node is paused while n5 dies and the rest restart, so it still believes that n5 is alive.
  @Seeds(12)
  void aLateClaimDoesNotBringTheDeadBackAfterARestartOfAll(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 6);
    world.startAll(5);
    world.pass(20);
    SimProcess sleeper = nodes.get(5);
    SimProcess dead = nodes.get(4);
    sleeper.pause();
    dead.kill();
    world.pass(60);
    for (SimProcess node : nodes.subList(0, 4)) {
      node.losePower();
      forgetSeeds(node);
    }
    for (SimProcess node : nodes.subList(0, 4)) {
      node.start();
    }
    world.pass(20);
    world.happened.clear();

    sleeper.resume();
    world.pass(120);

    for (SimProcess node : nodes.subList(0, 4)) {
      assertFalse(
          world.happened.contains(node.name() + " joined n5"), () -> world.happened.toString());
      assertEquals(List.of("n1", "n2", "n3", "n4", "n6"), world.aliveAt(node));
    }
    assertEquals(List.of(), world.checker.violations());
  }

  /// All nodes lose power shortly after one member has joined, one has left and one has died.
  @Seeds(8)
  void afterARestartOfAllTheDeadAndTheLeftAreStillListedAndExplained(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 6);
    SimProcess last = nodes.get(5);
    nodes.subList(0, 5).forEach(SimProcess::start);
    world.pass(30);
    nodes.get(4).kill();
    nodes.get(3).command(new Command.Leave());
    last.start();
    List<SimProcess> rest = List.of(nodes.get(0), nodes.get(1), nodes.get(2), last);
    for (SimProcess node : rest) {
      world.passUntil(node.name() + " died n5");
    }
    world.pass(3);
    rest.forEach(SimProcess::losePower);
    rest.forEach(LifecyclePropertyTest::forgetSeeds);

    rest.forEach(SimProcess::start);
    world.pass(30);

    for (SimProcess node : rest) {
      assertEquals(MemberState.DEAD, world.stateAt(node, "n5"), node::name);
      assertEquals(MemberState.LEFT, world.stateAt(node, "n4"), node::name);
      node.command(new Command.Explain(0, "n5"));
      assertEquals(MemberState.DEAD, world.explained.state());
      assertEquals(Evidence.Kind.REMEMBERED, world.explained.steps().getFirst().kind());
      assertTrue(world.explained.accuserName().startsWith("n"), world.explained::accuserName);
    }
    world.assertHealthy();
  }

  /// This includes nodes that probe the suspect themselves while confirmations from others arrive.
  @Seeds(8)
  void evidenceIsInTheOrderOfTime(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 5);
    world.startAll(5);
    world.pass(20);
    nodes.getLast().kill();
    world.passUntil("n1 died n5");
    world.pass(2);

    for (SimProcess node : nodes.subList(0, 4)) {
      node.command(new Command.Explain(0, "n5"));
      world.pass(1);
      List<Long> ages = world.explained.steps().stream().map(Evidence.Step::agoNanos).toList();
      assertFalse(ages.isEmpty(), node::name);
      assertEquals(ages.stream().sorted(Comparator.reverseOrder()).toList(), ages, node::name);
    }
  }

  /// A node that learns of the death late still forgets the member when the other nodes do.
  @Seeds(8)
  void theDeadAndTheLeftAreForgottenByAllAndComeBackAsNew(long seed) {
    World world = new World(seed);
    SwimConfig shortMemory =
        SwimConfig.DEFAULT.keepingGoneMembers(
            Duration.ofMinutes(10).toNanos(), Duration.ofMinutes(5).toNanos());
    List<SimProcess> nodes = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      Swim.Settings settings =
          new Swim.Settings(
              "n" + i,
              Simulation.address("n" + i),
              Metadata.EMPTY,
              List.of(Simulation.address("n1")));
      nodes.add(world.simulation.add(new NodeConfig("test", shortMemory, settings)));
    }
    world.startAll(5);
    world.pass(20);
    nodes.get(5).kill();
    nodes.get(4).command(new Command.Leave());
    world.pass(60);
    assertTrue(world.listedAt(nodes.getFirst()).containsAll(List.of("n5", "n6")));
    world.pass(5 * 60);
    assertEquals(List.of("n1", "n2", "n3", "n4", "n6"), world.listedAt(nodes.getFirst()));
    nodes.get(3).kill();
    nodes.get(3).disk().wipe();
    world.pass(60);
    nodes.get(3).start();
    world.pass(5 * 60);
    for (SimProcess node : nodes.subList(0, 4)) {
      assertFalse(world.listedAt(node).contains("n6"), () -> node.name() + " lists n6");
    }

    nodes.get(5).start();
    world.pass(30);

    for (SimProcess node : nodes.subList(0, 4)) {
      assertEquals(List.of("n1", "n2", "n3", "n4", "n6"), world.aliveAt(node));
    }
    world.assertHealthy();
  }

  /// The isolated node has seen all others die, so after its restart it takes their claims for
  /// stale. No other member is left to confirm that they are alive.
  @Seeds(8)
  void aNodeThatRestartsWhileCutOffBelievesAgainInThoseThatItSawDie(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", NODES);
    world.startAll(5);
    world.pass(20);
    Choice restart = world.choice("restart");
    SimProcess alone = nodes.get(1 + restart.below(NODES - 1));
    BitSet cut = new BitSet();
    cut.set(alone.index());
    world.simulation.network().split(cut);
    world.pass(180);
    assertEquals(List.of(alone.name()), world.aliveAt(alone));
    alone.kill();
    if (restart.chance(0.5)) {
      forgetSeeds(alone);
    }
    alone.start();
    world.pass(10);

    world.simulation.network().healAll();
    world.pass(60);

    for (SimProcess node : nodes) {
      assertEquals(NODES, world.aliveAt(node).size(), () -> node.name() + world.members(node));
    }
    world.assertHealthy();
  }

  /// A name is reused while its owner is partitioned away. After the partition heals, all nodes
  /// agree on who owns the name.
  @Seeds(12)
  void ofTwoLivingNodesOfOneNameTheOneWithTheLowerIdStays(long seed) {
    World world = new World(seed);
    List<SimProcess> nodes = cluster(world, "test", "n", 4);
    world.startAll(5);
    world.pass(20);
    SimProcess first = nodes.getLast();
    BitSet cut = new BitSet();
    cut.set(first.index());
    world.simulation.network().split(cut);
    world.pass(60);
    SimProcess second =
        world.simulation.add(config("test", "n4", Simulation.address("twin"), List.of("n1")));
    // A second start draws different random numbers, and therefore a different id.
    second.start();
    second.kill();
    second.disk().wipe();
    second.start();
    world.pass(30);
    assertEquals(Phase.UP, second.phase());

    world.simulation.network().healAll();
    world.pass(120);

    assertTrue(first.running() != second.running(), "one of them stops");
    SimProcess winner = first.running() ? first : second;
    NodeId kept = world.members(winner).getFirst().id();
    for (SimProcess node : nodes.subList(0, 3)) {
      List<Member> bearers =
          world.members(node).stream().filter(member -> member.name().equals("n4")).toList();
      assertEquals(List.of(kept), bearers.stream().map(Member::id).toList());
      assertTrue(bearers.getFirst().alive());
    }
    assertEquals(
        List.of(),
        world.checker.violations().stream()
            .filter(violation -> !violation.contains("whose id is lower"))
            .toList());
  }

  private static int spoken(World world, SimProcess observer) {
    return ProtocolRange.spokenBy(world.members(observer).stream().map(Member::protocol).toList());
  }
}
