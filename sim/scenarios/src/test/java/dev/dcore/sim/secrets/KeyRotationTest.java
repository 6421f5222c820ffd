package dev.dcore.sim.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.transport.LinkProfile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests rotating the datagram keys of a running cluster, and nodes that have no valid key.
@Tag("soak")
class KeyRotationTest {
  private static final int NODES = 5;
  private static final int ATTEMPTS = 60;
  private static final Secrets FIRST =
      Secrets.NONE.with(changes(Secrets.key(1), key(1), Secrets.KEY, text("1")), NodeId.NONE);

  /// Sends a request to the last listed member and reports whether it was answered.
  static final class Asking implements Service {
    record Ask() implements Question<Boolean> {}

    Asking(Host host) {
      host.serve("ask", (_, body, answer) -> answer.accept(new Outcome.Ok(body)));
      host.answer(
          Ask.class,
          (_, answer) ->
              host.call(
                  host.members().getLast().id(),
                  "ask",
                  new byte[] {1},
                  Duration.ofSeconds(5).toNanos(),
                  outcome -> answer.accept(outcome instanceof Outcome.Ok)));
    }
  }

  @Seeds(8)
  void allGoOnWhileTheKeyChanges(long seed) {
    SimulatedCluster cluster = secured(seed);
    cluster.simulation().network().profile(LinkProfile.CALM.withLoss(0.02).withReordering(0.1));
    List<String> deaths = deaths(cluster);
    for (int number = 2; number < 5; number++) {
      install(cluster, number);
      assertAnswered(cluster);
      use(cluster, number);
      assertAnswered(cluster);
      change(cluster, changes(Secrets.key(number - 1), new byte[0]));
      assertAnswered(cluster);
    }
    cluster.runFor(Duration.ofSeconds(30));

    assertEquals(List.of(), deaths);
    assertTogether(cluster);
  }

  /// During the key rotation, one node is down and another is suspended.
  @Seeds(12)
  void membersThatWereAwayComeBackWithoutAnyKeyThatCounts(long seed) {
    SimulatedCluster cluster = secured(seed);
    SimProcess down = cluster.nodes().get(NODES - 1);
    SimProcess still = cluster.nodes().get(NODES - 2);
    down.losePower();
    still.suspend();
    cluster.runFor(Duration.ofSeconds(seed % 2 == 0 ? 1 : 60));
    install(cluster, 2);
    use(cluster, 2);
    change(cluster, changes(Secrets.key(1), new byte[0]));
    cluster.runFor(Duration.ofSeconds(10));
    still.resume();
    down.start();
    cluster.runFor(Duration.ofSeconds(10));

    assertTogether(cluster);
  }

  @Seeds(12)
  void allHaveTheSameAfterAllFaults(long seed) {
    SimulatedCluster cluster = secured(seed);
    for (int number = 2; number < 5; number++) {
      cluster.runWithFaults(Duration.ofSeconds(5));
      install(cluster, number);
      cluster.runWithFaults(Duration.ofSeconds(5));
      use(cluster, number);
      change(cluster, changes(Secrets.key(number - 1), new byte[0]));
    }
    cluster.runWithFaults(Duration.ofSeconds(20));
    cluster.runFor(Duration.ofSeconds(90));

    assertTogether(cluster);
  }

  /// These seeds enable a buggify point that would crash a node.
  @ParameterizedTest
  @ValueSource(longs = {42, 58})
  void noNodeCrashesBeforeTheFaultsBegin(long seed) {
    assertEquals(NODES, secured(seed).nodes().stream().filter(SimProcess::running).count());
  }

  @Seeds(8)
  void nodesWithoutTheKeyAreNeverLetIn(long seed) {
    SimulatedCluster cluster = secured(seed);
    SimProcess plain = cluster.simulation().add("simulated", "plain", List.of("n1", "n2"));
    SimProcess other = cluster.simulation().add("simulated", "other", List.of("n1", "n2"));
    other.secure(
        Secrets.NONE.with(changes(Secrets.key(1), key(9), Secrets.KEY, text("1")), NodeId.NONE));
    cluster.always(
        "strangers are no members",
        () -> cluster.nodes().subList(0, NODES).stream().allMatch(each -> size(each) <= NODES));
    plain.start();
    other.start();
    cluster.runWithFaults(Duration.ofSeconds(30));
    cluster.runFor(Duration.ofSeconds(60));

    assertEquals(1, size(plain));
    assertEquals(1, size(other));
  }

  private static int size(SimProcess node) {
    return node.running() ? node.members().size() : 0;
  }

  private static SimulatedCluster secured(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, NODES, Asking::new);
    cluster.nodes().forEach(SimProcess::kill);
    cluster.nodes().forEach(node -> node.secure(FIRST));
    cluster.nodes().forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(15));
    assertTogether(cluster);
    return cluster;
  }

  private static List<String> deaths(SimulatedCluster cluster) {
    List<String> deaths = new ArrayList<>();
    cluster
        .simulation()
        .observe(
            new Observer() {
              @Override
              public void delivered(SimProcess process, Delivery delivery) {
                if (delivery instanceof Delivery.MemberChanged(MemberEvent event)
                    && event.kind() == MemberEvent.Kind.DIED) {
                  deaths.add(process.name() + " says that " + event.member().name() + " died");
                }
              }
            });
    return deaths;
  }

  private static void assertAnswered(SimulatedCluster cluster) {
    for (SimProcess node : cluster.nodes()) {
      assertEquals(Optional.of(true), cluster.ask(node, new Asking.Ask()), node.name());
    }
  }

  private static void assertTogether(SimulatedCluster cluster) {
    Set<Long> digests =
        cluster.nodes().stream()
            .map(node -> cluster.ask(node, new SecretSharing.Read()).orElseThrow().digest())
            .collect(Collectors.toSet());
    assertEquals(1, digests.size());
    for (SimProcess node : cluster.nodes()) {
      long alive =
          node.members().stream().filter(each -> each.state() == MemberState.ALIVE).count();
      assertEquals(NODES, alive, "members that " + node.name() + " sees");
    }
  }

  /// Applies the changes through any node that responds, as an operator would.
  private static void change(SimulatedCluster cluster, SortedMap<String, byte[]> changes) {
    for (int i = 0; i < ATTEMPTS; i++) {
      for (SimProcess node : cluster.nodes()) {
        if (node.running()
            && !node.paused()
            && cluster.ask(node, new SecretSharing.Change(changes)).equals(Optional.of(""))) {
          return;
        }
      }
      cluster.runFor(Duration.ofSeconds(1));
    }
    throw new AssertionError("no node takes a change");
  }

  private static void install(SimulatedCluster cluster, int number) {
    change(cluster, changes(Secrets.key(number), key(number)));
  }

  /// Activates the key once all live members have it.
  private static void use(SimulatedCluster cluster, int number) {
    for (int i = 0; i < ATTEMPTS; i++) {
      for (SimProcess node : cluster.nodes()) {
        if (node.running() && !node.paused() && allHave(cluster, node, number)) {
          change(cluster, changes(Secrets.KEY, text(String.valueOf(number))));
          return;
        }
      }
      cluster.runFor(Duration.ofSeconds(1));
    }
    throw new AssertionError("the living members never had key " + number);
  }

  private static boolean allHave(SimulatedCluster cluster, SimProcess asked, int number) {
    return cluster.ask(asked, new SecretSharing.Compare()).stream()
        .flatMap(List::stream)
        .allMatch(
            each -> each.secrets() != null && each.secrets().get(Secrets.key(number)) != null);
  }

  private static SortedMap<String, byte[]> changes(Object... namesAndValues) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      changes.put((String) namesAndValues[i], (byte[]) namesAndValues[i + 1]);
    }
    return changes;
  }

  private static byte[] key(int number) {
    byte[] key = new byte[Crypto.KEY_BYTES];
    key[0] = (byte) number;
    return key;
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
