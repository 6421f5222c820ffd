package dev.dcore.sim.founding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.transport.SimNetwork;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes that know only the expected number of voters bootstrap exactly one store, despite faults.
@Tag("soak")
@Tag("slow")
final class FoundingTest {
  private static final int SEEDS = 20;
  private static final int EXPECTED = 3;
  private static final int FAULTS = 40;
  private static final int ROUNDS = 12;

  /// The step code of a "begin" message, which is its second byte.
  private static final int BEGIN = 3;

  private static final int PREPARE = 1;

  @Seeds(SEEDS)
  void asManyAsExpectedBeginOneStore(long seed) {
    begin(seed, 3, -1);
  }

  @Seeds(SEEDS)
  void furtherNodesFindTheStoreThatThereIs(long seed) {
    begin(seed, 5, -1);
  }

  /// In a large cluster, most nodes query only one other.
  @Seeds(2)
  void manyNodesBeginOneStoreAlthoughALowIdIsLost(long seed) {
    begin(seed, 24, 1 + (int) (seed % 2));
  }

  @Seeds(2)
  void candidatesWithHighIdsFindEachOtherAndLaterOnesFindTheirStore(long seed) {
    SimulatedCluster cluster = stopped(seed, 24);
    List<SimProcess> nodes = cluster.nodes();
    Service.Factory bystander =
        host -> {
          host.answer(Founding.AskVoters.class, (_, _) -> {});
          return Founding.withoutReplica().create(host);
        };
    nodes.subList(0, 21).forEach(node -> node.services(List.of(bystander)));
    nodes.forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(15));
    assertEquals(EXPECTED, cluster.askAll(new Founding.AskVoters()).size());

    // These find each other first, and cannot reach the store.
    BitSet store = BitSet.valueOf(new long[] {0b111 << 21});
    cluster.simulation().network().split(store);
    for (SimProcess node : nodes.subList(0, 21)) {
      node.kill();
      node.services(List.of(Founding.of(EXPECTED)));
      node.start();
    }
    cluster.runFor(Duration.ofSeconds(20));
    cluster.simulation().network().rejoin(store);
    end(cluster, -1);
  }

  /// Once an operator forces the lost node to leave, a fourth replaces it, unless the store has
  /// already been bootstrapped.
  @Seeds(SEEDS)
  void nodeMayBeLostOnTheWay(long seed) {
    begin(seed, 4, (int) (seed % EXPECTED));
  }

  /// The third node misses the "begin" message, then meets two new nodes on its side of a
  /// partition.
  @Seeds(SEEDS)
  void cutWhileTheyBeginLeavesOneStore(long seed) {
    SimulatedCluster cluster = stopped(seed, 5);
    SimNetwork network = cluster.simulation().network();
    BitSet firstTwo = BitSet.valueOf(new long[] {0b00011});
    Service.Factory third =
        host -> Founding.of(EXPECTED).create(deaf(host, () -> network.split(firstTwo)));
    cluster.nodes().get(2).services(List.of(third));
    cluster.nodes().subList(0, EXPECTED).forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(10));
    cluster.nodes().subList(EXPECTED, 5).forEach(SimProcess::start);
    cluster.runFor(Duration.ofMillis(new SplittableRandom(seed).nextInt(5_000, 10_000)));
    network.rejoin(firstTwo);
    end(cluster, -1);
  }

  /// The isolated node cannot know whether the others have bootstrapped the store.
  @Test
  void nodeThatTheOthersLeaveWhileTheyBeginSaysSo() {
    SimulatedCluster cluster = stopped(1, 3);
    List<String> warnings = new ArrayList<>();
    cluster
        .simulation()
        .observe(
            new Observer() {
              @Override
              public void traced(SimProcess process, TraceEvent event) {
                if (event.name().equals("founding-hangs")) {
                  warnings.add(process.name());
                }
              }
            });
    BitSet firstTwo = BitSet.valueOf(new long[] {0b00011});
    SimNetwork network = cluster.simulation().network();
    Service.Factory third =
        host -> Founding.of(EXPECTED).create(deaf(host, () -> network.split(firstTwo)));
    cluster.nodes().get(2).services(List.of(third));
    cluster.nodes().forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(90));

    assertTrue(warnings.contains("n3"));
  }

  /// The third node has agreed to a store that the other two may have bootstrapped.
  @Test
  void survivorBeginsWithOthersWhenTheLostOnesAreForcedToLeave() {
    SimulatedCluster cluster = stopped(1, 5);
    List<SimProcess> lost = cluster.nodes().subList(0, 2);
    Runnable loss = () -> cluster.simulation().queue().in(0, () -> lost.forEach(SimProcess::kill));
    SimProcess survivor = cluster.nodes().get(2);
    survivor.services(List.of(host -> Founding.of(EXPECTED).create(deaf(host, loss))));
    cluster.nodes().subList(0, EXPECTED).forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(30));
    for (SimProcess later : cluster.nodes().subList(EXPECTED, 5)) {
      later.start();
      cluster.runFor(Duration.ofSeconds(1));
      later.command(new Command.Join(survivor.address()));
    }
    cluster.runFor(Duration.ofSeconds(20));
    assertEquals(Map.of(), cluster.askAll(new Founding.AskVoters()));

    lost.forEach(each -> dismiss(cluster, each));
    cluster.runFor(Duration.ofSeconds(10));

    assertEquals(EXPECTED, cluster.askAll(new Founding.AskVoters()).size());
  }

  /// The voters have committed, but are slow to learn that from each other. Each further proposal
  /// would open a connection to every member.
  @Test
  void othersLeaveACommittedValueToItsVoters() {
    SimulatedCluster cluster = stopped(1, 24);
    List<Integer> steps = new ArrayList<>();
    for (SimProcess node : cluster.nodes()) {
      node.services(List.of(host -> Founding.of(EXPECTED).create(silentOnceBegun(host, steps))));
      node.start();
    }
    cluster.runFor(Duration.ofSeconds(30));

    assertTrue(steps.contains(BEGIN));
    assertTrue(steps.lastIndexOf(PREPARE) < steps.indexOf(BEGIN));
  }

  /// Wraps a host so that it records the steps that it serves, and calls nobody after a "begin".
  private static Host silentOnceBegun(Host host, List<Integer> steps) {
    boolean[] begun = {false};
    IntPredicate record =
        step -> {
          steps.add(step);
          begun[0] |= step == BEGIN;
          return true;
        };
    return filtered(host, record, () -> !begun[0]);
  }

  /// Wraps a host so that it drops the first "begin" message and runs `instead`.
  private static Host deaf(Host host, Runnable instead) {
    boolean[] lost = {false};
    IntPredicate serves =
        step -> {
          if (step != BEGIN || lost[0]) {
            return true;
          }
          lost[0] = true;
          instead.run();
          return false;
        };
    return filtered(host, serves, () -> true);
  }

  /// @param serves whether the host serves a request with this step code
  /// @param calls whether it makes a call now
  private static Host filtered(Host host, IntPredicate serves, BooleanSupplier calls) {
    InvocationHandler filter =
        (_, method, arguments) -> {
          if (method.getName().equals("serve") && arguments[0].equals("founding")) {
            Handler handler = (Handler) arguments[1];
            arguments[1] =
                (Handler)
                    (from, body, answer) -> {
                      if (serves.test(body[1])) {
                        handler.serve(from, body, answer);
                      }
                    };
          }
          boolean dropped = method.getName().equals("call") && !calls.getAsBoolean();
          return dropped ? null : method.invoke(host, arguments);
        };
    Class<?>[] types = {Host.class};
    return (Host) Proxy.newProxyInstance(Host.class.getClassLoader(), types, filter);
  }

  /// Returns a cluster of stopped nodes that have not bootstrapped a store.
  private static SimulatedCluster stopped(long seed, int nodes) {
    // Expect more nodes than exist, so that bootstrap cannot start before the faults.
    SimulatedCluster cluster = SimulatedCluster.start(seed, nodes, Founding.of(nodes + 1));
    for (SimProcess node : cluster.nodes()) {
      settle(node, false);
      node.services(List.of(Founding.of(EXPECTED)));
    }
    cluster.always("there is one store", () -> stores(cluster) <= 1);
    return cluster;
  }

  private static void begin(long seed, int nodes, int lost) {
    SimulatedCluster cluster = stopped(seed, nodes);
    SplittableRandom random = new SplittableRandom(seed);
    BitSet away = new BitSet();
    for (int i = 0; i < FAULTS; i++) {
      SimProcess node = cluster.nodes().get(random.nextInt(nodes));
      boolean gone = node.index() == lost && i > random.nextInt(FAULTS);
      if (node.running()) {
        node.losePower();
      } else if (!gone) {
        node.start();
      }
      cluster.simulation().network().rejoin(away);
      away.clear();
      if (random.nextBoolean()) {
        away.set(random.nextInt(nodes));
        cluster.simulation().network().split(away);
      }
      cluster.runFor(Duration.ofMillis(random.nextInt(800)));
    }
    cluster.simulation().network().rejoin(away);
    end(cluster, lost);
  }

  private static void end(SimulatedCluster cluster, int lost) {
    Map<SimProcess, List<NodeId>> voters = Map.of();
    int all = cluster.nodes().size() - (lost < 0 ? 0 : 1);
    for (int i = 0; i < ROUNDS && voters.size() < all; i++) {
      cluster.nodes().forEach(node -> settle(node, node.index() != lost));
      if (lost >= 0 && i > 0) {
        dismiss(cluster, cluster.nodes().get(lost));
      }
      if (lost >= 0 && i == ROUNDS / 2) {
        restartWithLivingSeeds(cluster);
      }
      cluster.runFor(Duration.ofSeconds(5));
      voters = cluster.askAll(new Founding.AskVoters());
    }
    assertEquals(all, voters.size());
    assertEquals(EXPECTED, voters.values().iterator().next().size());
  }

  private static void dismiss(SimulatedCluster cluster, SimProcess lost) {
    List<SimProcess> others = cluster.nodes().stream().filter(SimProcess::running).toList();
    for (SimProcess node : others) {
      node.ask(ticket -> new Command.ForceLeave(ticket, lost.name()), _ -> {});
    }
  }

  private static void restartWithLivingSeeds(SimulatedCluster cluster) {
    List<SimProcess> living = cluster.nodes().stream().filter(SimProcess::running).toList();
    List<Address> seeds = living.stream().map(SimProcess::address).toList();
    for (SimProcess node : living) {
      Swim.Settings settings =
          new Swim.Settings(node.name(), node.address(), Metadata.EMPTY, seeds);
      node.kill();
      node.configure(new NodeConfig(node.config().cluster(), node.config().swim(), settings));
      node.start();
    }
  }

  private static void settle(SimProcess node, boolean runs) {
    if (node.running() && !runs) {
      node.losePower();
    } else if (!node.running() && runs) {
      node.start();
    }
  }

  private static int stores(SimulatedCluster cluster) {
    return new LinkedHashSet<>(cluster.askAll(new Founding.AskVoters()).values()).size();
  }
}
