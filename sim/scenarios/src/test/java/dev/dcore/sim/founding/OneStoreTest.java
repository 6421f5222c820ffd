package dev.dcore.sim.founding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An unresponsive seed or member may hold a store, so nodes must not bootstrap a second one.
@Tag("soak")
final class OneStoreTest {
  private static final int SEEDS = 3;
  private static final String[] SIX = {"n1", "n2", "n3", "n4", "n5", "n6"};
  private static final BitSet FIRST_THREE = BitSet.valueOf(new long[] {0b111});

  @Seeds(SEEDS)
  void aLaterNodeWaitsForItsSeed(long seed) {
    Nodes nodes = new Nodes(seed);
    SimProcess first = nodes.start(1);
    nodes.runFor(2);
    first.pause();
    SimProcess later = nodes.start(1, "n1");
    nodes.runFor(10);
    nodes.assertRefuses(later, "has not heard from the seed " + first.address());

    first.resume();
    nodes.runFor(5);
    nodes.assertOneStore(2);
  }

  @Seeds(SEEDS)
  void laterNodesWaitForSilentMembers(long seed) {
    Nodes nodes = new Nodes(seed);
    SimProcess first = nodes.start(1);
    SimProcess plain = nodes.simulation.add("simulated", "n2", List.of("n1"));
    plain.start();
    nodes.runFor(5);
    first.pause();
    SimProcess later = nodes.start(1, "n2");
    nodes.runFor(30);
    nodes.assertRefuses(later, "no answer from n1");

    first.resume();
    nodes.runFor(15);
    nodes.assertOneStore(2);
  }

  @Test
  void aNodeWaitsForTheMembersThatItRemembers() {
    Nodes nodes = new Nodes(1);
    SimProcess plain = nodes.simulation.add("simulated", "n1", List.of());
    plain.start();
    SimProcess holder = nodes.start(1, "n1");
    nodes.runFor(10);
    holder.pause();
    plain.kill();
    nodes.expect(plain, 1).start();
    nodes.runFor(20);
    nodes.assertRefuses(plain, "has not heard from the former member n2");

    holder.resume();
    nodes.runFor(15);
    nodes.assertOneStore(2);
  }

  @Test
  void aSeedThatWasStoppedInOrderMayHaveTheStore() {
    Nodes nodes = new Nodes(1);
    SimProcess first = nodes.start(1);
    nodes.simulation.add("simulated", "n2", List.of("n1")).start();
    nodes.runFor(5);
    first.command(new Command.Leave());
    nodes.runFor(5);
    SimProcess later = nodes.start(1, "n1", "n2");
    nodes.runFor(10);

    nodes.assertRefuses(later, "has not heard from the seed " + first.address());
  }

  @Seeds(SEEDS)
  void membersWithoutAReplicaRememberAHolderThatHasLeft(long seed) {
    Nodes nodes = new Nodes(seed);
    SimProcess holder = nodes.start(1);
    SimProcess witness = nodes.startPlain("n1");
    nodes.runFor(5);
    holder.command(new Command.Leave());
    nodes.runFor(5);
    witness.losePower();
    witness.start();
    nodes.startPlain("n2");
    nodes.runFor(5);
    witness.command(new Command.Leave());
    SimProcess later = nodes.start(1, "n3");
    nodes.runFor(10);
    assertEquals(List.of(), nodes.askAll(new Founding.AskVoters()));
    nodes.assertRefuses(later, "members remember a store on n1");

    holder.start();
    nodes.runFor(2);
    holder.command(new Command.Join(later.address()));
    nodes.runFor(10);
    nodes.assertOneStore(2);
  }

  @Test
  void aStoreBeginsAnewWhenAnOperatorGivesUpTheHolderThatHasLeft() {
    Nodes nodes = new Nodes(1);
    SimProcess plain = nodes.startPlain();
    SimProcess holder = nodes.start(1, "n1");
    nodes.runFor(5);
    holder.command(new Command.Leave());
    nodes.runFor(5);
    SimProcess later = nodes.start(1, "n1");
    nodes.runFor(5);
    nodes.assertRefuses(later, "members remember a store on n2");

    plain.ask(ticket -> new Command.ForceLeave(ticket, "n2"), _ -> {});
    nodes.runFor(5);
    nodes.assertOneStore(1);
  }

  /// Such addresses come from names with an IPv6 address, and from a machine's own name if it
  /// resolves to loopback.
  @Test
  void addressesOfSeedsAtWhichNoMemberListensHoldNothingUp() {
    Nodes nodes = new Nodes(1);
    List<SimProcess> all =
        List.of(
            nodes.simulation.add("simulated", "10.0.0.1", List.of()),
            nodes.simulation.add("simulated", "10.0.0.2", List.of("10.0.0.1")));
    for (SimProcess node : all) {
      nodes.expect(node, 2).start();
      List<Address> seeds = new ArrayList<>();
      for (SimProcess seed : all) {
        seeds.add(seed.address());
        seeds.add(new Address("fd00::" + (seed.index() + 1), seed.address().port()));
      }
      seeds.add(new Address("127.0.1.1", node.address().port()));
      node.command(new Command.UseSeeds(seeds, ""));
    }
    nodes.runFor(10);

    nodes.assertOneStore(2);
  }

  @Seeds(SEEDS)
  void sixThatExpectThreeAndAreCutInHalfBeginOneStore(long seed) {
    Nodes nodes = new Nodes(seed);
    nodes.startInHalves();
    nodes.simulation.network().rejoin(FIRST_THREE);
    nodes.runFor(40);

    nodes.assertOneStore(6);
  }

  @Seeds(SEEDS)
  void halvesThatAreRestartedBeforeTheyMeetBecomeOneCluster(long seed) {
    Nodes nodes = new Nodes(seed);
    nodes.startInHalves();
    nodes.simulation.processes().forEach(SimProcess::kill);
    nodes.simulation.processes().forEach(SimProcess::start);
    nodes.runFor(10);
    nodes.simulation.network().rejoin(FIRST_THREE);
    nodes.runFor(60);

    nodes.assertOneStore(6);
  }

  @Test
  void seedsOfTwoClustersDoNotMergeTheirStores() {
    Nodes nodes = new Nodes(1);
    nodes.start(1);
    nodes.start(1);
    nodes.runFor(5);

    nodes.start(1, "n1", "n2");
    nodes.runFor(60);

    assertEquals(3, nodes.askAll(new Founding.AskVoters()).size());
    assertEquals(List.of("", "", ""), nodes.askAll(new Founding.AskConflict()));
  }

  @Test
  void joinedClustersSayThatTheyHaveTwoStoresUntilOneIsGone() {
    Nodes nodes = new Nodes(1);
    SimProcess first = nodes.start(1);
    nodes.start(1, "n1");
    SimProcess other = nodes.start(1);
    nodes.runFor(5);
    assertEquals(List.of("", "", ""), nodes.askAll(new Founding.AskConflict()));

    other.command(new Command.Join(first.address()));
    nodes.runFor(30);
    List<String> conflicts = nodes.askAll(new Founding.AskConflict());
    assertEquals(3, conflicts.stream().filter(each -> each.contains("two replicated")).count());

    other.command(new Command.Leave());
    nodes.runFor(5);
    assertEquals(List.of("", ""), nodes.askAll(new Founding.AskConflict()));
  }

  private static final class Nodes {
    final Simulation simulation;

    Nodes(long seed) {
      simulation = new Simulation(seed, RunChoices.plain(), false);
    }

    void startInHalves() {
      IntStream.range(0, SIX.length).forEach(_ -> add(3, SIX));
      simulation.network().split(FIRST_THREE);
      simulation.processes().forEach(SimProcess::start);
      runFor(20);
      assertEquals(List.of(), askAll(new Founding.AskVoters()));
    }

    SimProcess start(int expected, String... seeds) {
      SimProcess node = add(expected, seeds);
      node.start();
      return node;
    }

    SimProcess startPlain(String... seeds) {
      String name = "n" + (simulation.processes().size() + 1);
      SimProcess node = simulation.add("simulated", name, List.of(seeds));
      node.services(List.of(Founding.withoutReplica()));
      node.start();
      return node;
    }

    SimProcess add(int expected, String... seeds) {
      String name = "n" + (simulation.processes().size() + 1);
      return expect(simulation.add("simulated", name, List.of(seeds)), expected);
    }

    SimProcess expect(SimProcess node, int expected) {
      node.configure(node.config().withGroup(GroupConfig.of(List.of()).awaitingVoters()));
      node.services(List.of(Founding.of(expected)));
      return node;
    }

    void assertRefuses(SimProcess node, String why) {
      List<Outcome> outcomes = new ArrayList<>();
      node.ask(
          ticket -> new Command.Ask(ticket, new byte[1], ReadLevel.LINEARIZABLE, 1),
          ended -> outcomes.add(((Delivery.Completed) ended).outcome()));
      runFor(1);
      assertTrue(
          outcomes.getFirst() instanceof Outcome.Rejected(String reason) && reason.contains(why),
          outcomes.toString());
    }

    void assertOneStore(int replicas) {
      List<List<NodeId>> voters = askAll(new Founding.AskVoters());
      assertEquals(replicas, voters.size());
      assertEquals(1, voters.stream().distinct().count());
    }

    <A> List<A> askAll(Question<A> question) {
      List<A> answers = new ArrayList<>();
      simulation.processes().stream()
          .filter(node -> node.running() && node.config().group() != null)
          .forEach(node -> node.ask(question, answers::add));
      runFor(1);
      return List.copyOf(answers);
    }

    void runFor(long seconds) {
      simulation.runFor(Duration.ofSeconds(seconds).toNanos());
    }
  }
}
