package dev.dcore.sim.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.protocols.secrets.Announced;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/// Tests the entries left behind by replaced members and by tokens that are no longer valid.
@Tag("soak")
class SecretSharingTest {
  private static final byte[] REMOVED = {};
  private static final Secrets FIRST =
      Secrets.NONE.with(
          new TreeMap<>(
              Map.of(Secrets.key(1), new byte[Crypto.KEY_BYTES], Secrets.KEY, Bytes.utf8("1"))),
          NodeId.NONE);

  /// The entry written from the member's old disk has a higher version than the first entry from
  /// its new disk.
  @Seeds(3)
  void memberAnnouncesItsCertificateAgainWhenAnOlderEntryWins(long seed) {
    SimulatedCluster cluster = secured(seed, FIRST);
    SimProcess replaced = cluster.nodes().getLast();
    String entry = Secrets.CERTIFICATE + replaced.name();
    replaced.kill();
    for (int i = 0; i < 3; i++) {
      change(cluster, Map.of(entry, Bytes.utf8("01d " + NodeId.NONE + " 2030 -")));
    }
    replaced.start();
    Announced own =
        cluster.ask(replaced, new SecretSharing.Announce("5e1", "2031", false, "n3")).orElseThrow();
    cluster.runFor(Duration.ofSeconds(60));

    for (SimProcess node : cluster.nodes()) {
      assertEquals(List.of(own), Announced.in(read(cluster, node)), node.name());
    }
  }

  @Seeds(3)
  void fullClusterMakesRoomAndRevivesNothingWhenAMemberReturns(long seed) {
    SortedMap<String, byte[]> ended = new TreeMap<>(Map.of("access/eve", Bytes.utf8("token")));
    String name = "join/" + "0".repeat(1_000);
    for (int i = 0; i < Secrets.BYTES_MAX / (name.length() + 43) - 1; i++) {
      ended.put(name + (100 + i), REMOVED);
    }
    SimulatedCluster cluster = secured(seed, FIRST.with(ended, NodeId.NONE));
    SimProcess away = cluster.nodes().getLast();
    away.kill();
    cluster.runFor(Duration.ofSeconds(60));

    change(cluster, Map.of("access/bob", new byte[4_000], "access/eve", REMOVED));
    // A second compaction drops the tombstone of eve too.
    ended.remove("access/eve");
    ended.tailMap(name + 700).clear();
    change(cluster, ended);
    cluster.runFor(Duration.ofSeconds(5));
    away.start();
    cluster.runFor(Duration.ofSeconds(60));

    for (SimProcess node : cluster.nodes()) {
      Secrets secrets = read(cluster, node);
      assertNull(secrets.get("access/eve"), node.name());
      assertEquals(4_000, secrets.get("access/bob").length, node.name());
      assertTrue(secrets.encode().length < 5_000, node.name());
    }
  }

  @Seeds(1)
  void marksAreFoldedIntoTheFilter(long seed) {
    SortedMap<String, byte[]> marks = new TreeMap<>();
    for (int i = 0; i < 600; i++) {
      marks.put("access/" + i + "/named", Bytes.utf8("1"));
    }
    Secrets initial = FIRST.with(marks, NodeId.NONE);
    SimulatedCluster cluster =
        SimulatedCluster.start(seed, 24, host -> new SecretSharing(host, initial, true, _ -> {}));
    assertEquals(0, marksAfterFold(cluster));
  }

  private static int marksAfterFold(SimulatedCluster cluster) {
    cluster.runFor(Duration.ofSeconds(90));
    return cluster
        .ask(cluster.nodes().getFirst(), new SecretSharing.Fold())
        .orElseThrow()
        .all("access/")
        .size();
  }

  private static SimulatedCluster secured(long seed, Secrets initial) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3);
    cluster.nodes().forEach(SimProcess::kill);
    cluster.nodes().forEach(node -> node.secure(initial));
    cluster.nodes().forEach(SimProcess::start);
    cluster.runFor(Duration.ofSeconds(15));
    return cluster;
  }

  private static void change(SimulatedCluster cluster, Map<String, byte[]> changes) {
    SecretSharing.Change change = new SecretSharing.Change(new TreeMap<>(changes));
    assertEquals(Optional.of(""), cluster.ask(cluster.nodes().getFirst(), change));
  }

  private static Secrets read(SimulatedCluster cluster, SimProcess node) {
    return cluster.ask(node, new SecretSharing.Read()).orElseThrow();
  }
}
