package dev.dcore.sim.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.transport.LinkProfile;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/// Secrets reach every member of a cluster that is too large for a sample to cover. Node 0 is the
/// root of the tree, and node 1 is the other hub.
@Tag("slow")
@Tag("soak")
class DisseminationTest {
  private static final int NODES = 36;
  private static final int LEAF = NODES - 1;
  private static final String CERTIFICATE = Secrets.CERTIFICATE + "new";
  private static final String REVOCATION = Secrets.REVOKED + "5e1";
  private static final Duration SETTLING = Duration.ofSeconds(15);

  @Seeds(2)
  void certificatesReachAllThroughRandomFaults(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    for (int i = 0; i < NODES; i += 9) {
      write(cluster, i, CERTIFICATE + i);
      cluster.runWithFaults(Duration.ofSeconds(10));
      cluster.runFor(Duration.ofSeconds(2));
    }
    for (int i = 0; i < NODES; i += 9) {
      awaitOnAll(cluster, CERTIFICATE + i, Duration.ofSeconds(90));
    }
  }

  @Seeds(2)
  void certificateOutlivesItsForwardersUnderLoss(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    cluster.simulation().network().profile(LinkProfile.CALM.withLoss(0.1));
    write(cluster, LEAF, CERTIFICATE);
    cluster.eventually("a hub has it", SETTLING, () -> lacking(cluster, CERTIFICATE) < NODES - 1);
    cluster.nodes().subList(0, 2).forEach(SimProcess::losePower);
    assertTrue(lacking(cluster, CERTIFICATE) > 0);
    awaitOnAll(cluster, CERTIFICATE, Duration.ofSeconds(60));
  }

  @Seeds(1)
  void memberThatNoHubReachesSendsAndReceives(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    for (int hub = 0; hub < 2; hub++) {
      cluster.simulation().network().cut(hub, LEAF);
      cluster.simulation().network().cut(LEAF, hub);
    }
    for (int author : List.of(5, LEAF)) {
      write(cluster, author, CERTIFICATE + author);
      awaitOnAll(cluster, CERTIFICATE + author, Duration.ofSeconds(90));
    }
  }

  @Seeds(1)
  void hubsThatRefuseAreBypassed(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    for (SimProcess hub : cluster.nodes().subList(0, 2)) {
      hub.kill();
      hub.services(List.of(host -> new SecretSharing(host, Secrets.NONE, false, _ -> {})));
      hub.start();
    }
    write(cluster, LEAF, CERTIFICATE);
    cluster.eventually("the others have it", SETTLING, () -> lacking(cluster, CERTIFICATE) == 2);
  }

  @Seeds(1)
  void bothSidesOfAPartitionLearnTheOthersChanges(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    BitSet side = BitSet.valueOf(new long[] {0xfff});
    cluster.simulation().network().split(side);
    write(cluster, 5, CERTIFICATE);
    write(cluster, LEAF, REVOCATION);
    cluster.runFor(Duration.ofSeconds(60));
    assertEquals(NODES - side.cardinality(), lacking(cluster, CERTIFICATE));
    cluster.simulation().network().rejoin(side);
    awaitOnAll(cluster, REVOCATION, SETTLING);
    awaitOnAll(cluster, CERTIFICATE, SETTLING);
  }

  @Seeds(1)
  void revocationsAndWithdrawalsNeedNoForwarder(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    cluster.nodes().subList(0, 2).forEach(SimProcess::losePower);
    for (String name : List.of(REVOCATION, "access/eve/named")) {
      write(cluster, LEAF, name);
      cluster.runFor(Duration.ofMillis(50));
      assertEquals(0, lacking(cluster, name));
    }
  }

  @Seeds(1)
  void revocationSpreadsIfItsAuthorReachedOnlyOneMember(long seed) {
    SimulatedCluster cluster = start(seed, Secrets.NONE);
    IntStream.range(0, LEAF - 1).forEach(to -> cluster.simulation().network().cut(LEAF, to));
    write(cluster, LEAF, REVOCATION);
    cluster.runFor(Duration.ofMillis(50));
    cluster.nodes().get(LEAF).losePower();
    assertEquals(NODES - 2, lacking(cluster, REVOCATION));
    awaitOnAll(cluster, REVOCATION, Duration.ofSeconds(1));
  }

  @Seeds(1)
  void onlyDifferencesAreSentAndThenNothing(long seed) {
    SortedMap<String, byte[]> many = new TreeMap<>();
    IntStream.range(0, 1_000).forEach(i -> many.put(Secrets.CERTIFICATE + i, new byte[100]));
    SimulatedCluster cluster = start(seed, Secrets.NONE.with(many, NodeId.NONE));
    long[] bytes = {0};
    cluster
        .simulation()
        .network()
        .tap(
            new NetworkTap() {
              @Override
              public void streamFrame(int from, int to, byte[] frame) {
                bytes[0] += frame.length;
              }
            });
    write(cluster, LEAF, CERTIFICATE);
    cluster.runFor(SETTLING);
    assertTrue(bytes[0] < NODES * 400, () -> bytes[0] + " bytes between old neighbours");

    cluster.nodes().subList(0, 2).forEach(SimProcess::kill);
    write(cluster, LEAF, CERTIFICATE + 2);
    cluster.runFor(SETTLING);
    assertEquals(0, lacking(cluster, CERTIFICATE + 2));
    assertTrue(bytes[0] < NODES * 10_000, () -> bytes[0] + " bytes between new neighbours");

    cluster.nodes().subList(0, 2).forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(60));
    bytes[0] = 0;
    cluster.runFor(Duration.ofSeconds(60));
    assertTrue(bytes[0] < NODES * 400, () -> bytes[0] + " bytes at rest");
  }

  /// Starts nodes that keep their secrets through restarts.
  private static SimulatedCluster start(long seed, Secrets initial) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, NODES);
    for (SimProcess node : cluster.nodes()) {
      Secrets[] saved = {initial};
      node.kill();
      node.services(List.of(host -> new SecretSharing(host, saved[0], true, it -> saved[0] = it)));
    }
    cluster.nodes().forEach(SimProcess::start);
    cluster.runFor(SETTLING);
    return cluster;
  }

  private static SortedMap<String, byte[]> entry(String name) {
    return new TreeMap<>(Map.of(name, new byte[] {1}));
  }

  private static void write(SimulatedCluster cluster, int node, String name) {
    var change = new SecretSharing.Change(entry(name));
    assertEquals(Optional.of(""), cluster.ask(cluster.nodes().get(node), change));
  }

  /// Counts the running nodes without this entry.
  private static long lacking(SimulatedCluster cluster, String name) {
    Collection<Secrets> all = cluster.askAll(new SecretSharing.Read()).values();
    return cluster.nodes().stream().filter(SimProcess::running).count()
        - all.stream().filter(each -> each.get(name) != null).count();
  }

  private static void awaitOnAll(SimulatedCluster cluster, String name, Duration within) {
    cluster.eventually("all have " + name, within, () -> lacking(cluster, name) == 0);
  }
}
