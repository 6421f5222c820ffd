package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.process.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three real Patroni nodes elect a PostgreSQL primary through the JSON gateway of three real
/// agents. Checks that they fail over exactly when necessary, and never have two primaries. The
/// quick counterpart is [JetcdTest], which covers leases and elections.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"patroni", "postgresql", "python3-etcd"})
class PatroniIT {
  private static final int ROUNDS = Soak.size("dcore.patroni.rounds", 1, 4);

  @Test
  void postgresFailsOverAndNeverHasTwoPrimaries(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    System.out.println("the logs are in " + directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    try (EtcdAgents store = EtcdAgents.start(directory);
        PatroniNode pinned = new PatroniNode(directory, "p1", store.endpoints().subList(0, 1));
        PatroniNode second = new PatroniNode(directory, "p2", store.endpoints());
        PatroniNode third = new PatroniNode(directory, "p3", store.endpoints());
        PrimaryProbe probe = new PrimaryProbe(List.of(pinned, second, third))) {
      pinned.start();
      probe.awaitPrimary(pinned::equals);
      second.start();
      third.start();
      awaitReplicas(pinned);
      for (int round = 0; round < ROUNDS; round++) {
        PatroniNode primary = cutOffThePrimary(store, probe, pinned);
        killOnlyOurLeader(store, probe, primary);
        primary = crashThePrimaryAndOurLeader(store, probe, primary);
        if (!primary.equals(pinned)) {
          second.control("switchover", "--leader", primary.name(), "--candidate", "p1", "--force");
          awaitReplicas(probe.awaitPrimary(pinned::equals));
        }
      }
      System.out.println(probe.writes() + " writes, by " + probe.terms());
    }
  }

  /// Freezes the primary's only agent while the primary keeps running. The primary must step down
  /// before its lease expires, so a lease that expired early would result in two primaries.
  ///
  /// The old primary stays down while its agent catches up. Patroni 3.0 uses serializable reads,
  /// and if a stale read still shows it as the leader, it overwrites the leader key. This also
  /// happens with a real etcd.
  private static PatroniNode cutOffThePrimary(
      EtcdAgents store, PrimaryProbe probe, PatroniNode pinned) throws Exception {
    store.freeze(0);
    PatroniNode next = probe.awaitPrimary(node -> !node.equals(pinned));
    pinned.crash();
    store.thaw(0);
    pinned.start();
    awaitReplicas(next);
    return next;
  }

  /// Repeatedly kills the store's leader for longer than the TTL. The primary must keep its lease.
  private static void killOnlyOurLeader(EtcdAgents store, PrimaryProbe probe, PatroniNode primary)
      throws Exception {
    List<PrimaryProbe.Term> before = probe.terms();
    long began = System.nanoTime();
    while (System.nanoTime() - began < PatroniNode.TTL.toNanos()) {
      store.killLeader();
    }
    assertEquals(primary.name(), probe.awaitPrimary(_ -> true).name());
    assertEquals(before, probe.terms());
  }

  /// The lease must expire even under a new leader that never saw it renewed.
  private static PatroniNode crashThePrimaryAndOurLeader(
      EtcdAgents store, PrimaryProbe probe, PatroniNode primary) throws Exception {
    primary.crash();
    store.killLeader();
    PatroniNode next = probe.awaitPrimary(node -> !node.equals(primary));
    primary.start();
    awaitReplicas(next);
    return next;
  }

  private static void awaitReplicas(PatroniNode primary) throws Exception {
    String count =
        "select count(*) from pg_stat_replication"
            + " where state = 'streaming' and application_name like 'p_'";
    Child.await(
        "replication from " + primary.name() + " to both others",
        PATIENCE,
        List.of(),
        () -> primary.query(count).filter("2"::equals));
  }
}
