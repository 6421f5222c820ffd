package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Coordinators;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.sim.machines.World;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What gossip says about instances and expiring keys while members and disks fail.
@Tag("slow")
@ExtendWith(InSimulator.class)
class GossipHealthTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @Test
  void aDeadInstanceStaysDeadThroughCrashesAndRestarts() throws Exception {
    try (LocalCluster cluster = start()) {
      var _ = cluster.node(3).services().register("web", 80, () -> true);
      await(() -> isHealthy(cluster.node(1)));
      cluster.kill(3);
      await(() -> !isHealthy(cluster.node(1)));
      cluster.kill(2);
      assertFalse(Awaited.within(Duration.ofSeconds(10), () -> isHealthy(cluster.node(1))));

      AtomicBoolean revived = new AtomicBoolean();
      Node observer = cluster.restart(1);
      var _ =
          observer
              .services()
              .subscribe(
                  "web",
                  all -> revived.compareAndSet(false, all.stream().anyMatch(it -> it.healthy())));
      var _ = cluster.restart(3);
      Thread.sleep(Duration.ofSeconds(10));
      assertFalse(revived.get());
    }
  }

  @Test
  void aMemberWhoseDiskStallsIsNoWitnessUntilItRecovers() throws Exception {
    try (LocalCluster cluster = start()) {
      Node stalled = cluster.node(1);
      Node other = cluster.node(2);
      var _ = stalled.services().register("web", 80, () -> true);
      await(() -> isHealthy(other));
      cluster.begin("disk n1 --slow 20s");
      other.keyValues().put("a", "1");
      await(() -> !isHealthy(other) && !isHealthy(stalled));
      assertFalse(Health.ready(stalled).ok());
      assertEquals(
          ErrorCode.UNAVAILABLE,
          assertThrows(GroupFailed.class, () -> stalled.keyValues().get("a")).code());

      cluster.heal();
      await(() -> isHealthy(other) && isHealthy(stalled) && Health.ready(stalled).ok());
    }
  }

  @Test
  void anInstanceThatDiedDuringAPauseOrAStallStaysDead() throws Exception {
    try (LocalCluster cluster = start()) {
      Node owner = cluster.node(1);
      AtomicBoolean works = new AtomicBoolean(true);
      var _ = owner.services().register("web", 80, works::get);
      GossipCluster.process("n1").pause();
      works.set(false);
      Thread.sleep(Duration.ofSeconds(16));
      assertTrue(GossipCluster.process("n1").paused());
      GossipCluster.process("n1").resume();
      assertStaysDead(cluster, Duration.ofSeconds(5));

      works.set(true);
      await(() -> isHealthy(owner) && isHealthy(cluster.node(2)));
      cluster.begin("disk n1 --slow 25s");
      cluster.node(2).keyValues().put("a", "1");
      await(() -> !isHealthy(owner));
      works.set(false);
      await(() -> !isHealthy(cluster.node(2)));
      cluster.heal();
      assertStaysDead(cluster, Duration.ofSeconds(25));
      assertTrue(Health.ready(owner).ok());
    }
  }

  private static void assertStaysDead(LocalCluster cluster, Duration time) throws Exception {
    for (long end = Simulated.nanos() + time.toNanos(); Simulated.nanos() < end; Thread.sleep(5)) {
      assertFalse(isHealthy(cluster.node(1)), "at its own agent");
      assertFalse(isHealthy(cluster.node(2)), "at another agent");
    }
  }

  @Test
  void aFailedCheckNeedsNoCapacity() throws Exception {
    World.current().memory(4 << 20);
    try (LocalCluster cluster = start()) {
      Node owner = cluster.node(1);
      AtomicBoolean works = new AtomicBoolean(true);
      var _ = owner.services().register("web", 80, works::get);
      await(() -> isHealthy(cluster.node(2)));
      GroupFailed refused =
          assertThrows(
              GroupFailed.class,
              () -> {
                for (int i = 0; i < 100; i++) {
                  owner.keyValues().put("fill/" + i, "x".repeat(30_000));
                }
              });
      assertEquals(ErrorCode.STORE_FULL, refused.code());
      assertFalse(Health.ready(owner).ok());
      works.set(false);
      await(() -> !isHealthy(cluster.node(2)));
    }
  }

  @Test
  void aMemberThatUsesOnlyDataTypesStaysReadyAtTheCapacity() throws Exception {
    World.current().memory(4 << 20);
    try (Node node = Node.builder().name("n1").start().awaitUp(SOON)) {
      DcoreException refused =
          assertThrows(
              DcoreException.class,
              () -> {
                for (int i = 0; i < 100; i++) {
                  node.crdts().map("fill", String.class).put("k" + i, "x".repeat(30_000));
                }
              });
      assertEquals(ErrorCode.STORE_FULL, refused.code());
      assertTrue(Health.ready(node).ok());

      var _ = node.services();
      assertFalse(Health.ready(node).ok());
    }
  }

  @Test
  void aClientLeavesAnAgentWhoseDiskHasFailed() throws Exception {
    try (LocalCluster cluster = start();
        DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory().getParent())) {
      var _ = client.services().register("web", 80, () -> true);
      cluster.begin("disk n1 --fail-sync");
      cluster.node(3).keyValues().put("a", "1");
      Thread.sleep(SOON);
      assertFalse(Health.ready(cluster.node(1)).ok());
      assertTrue(isHealthy(cluster.node(3)));
      assertEquals(1, client.services().healthy("web").size());
      assertTrue(client.keyValues().get("a").isPresent());
    }
  }

  @Test
  void aTimeToLiveCanBeRenewedAndOutlastsItsWriter() throws Exception {
    try (LocalCluster cluster = start()) {
      byte[] key = {'a'};
      KeyValues writer = cluster.node(3).keyValues().bytes();
      var _ = writer.put(key, key, Duration.ofSeconds(10)).get();
      Thread.sleep(Duration.ofSeconds(5));
      var _ = writer.keepAlive(writer.get(key).get().orElseThrow().lease()).get();
      long end = Simulated.nanos() + Duration.ofSeconds(10).toNanos();
      cluster.node(3).close();
      Thread.sleep(Duration.ofNanos(end - Simulated.nanos()).minusSeconds(1));
      assertTrue(cluster.node(1).keyValues().get("a").isPresent());
      Thread.sleep(Duration.ofSeconds(2));
      assertFalse(cluster.node(1).keyValues().get("a").isPresent());
    }
  }

  @Test
  void aLeaseThatRanOutWhileItsAgentWasDownReturnsOnlyIfRenewed() throws Exception {
    try (LocalCluster cluster = start()) {
      long _ = putLeased(cluster.node(3), 'a', Duration.ofSeconds(5));
      long renewed = putLeased(cluster.node(3), 'b', Duration.ofSeconds(10));
      long _ = putLeased(cluster.node(3), 'c', Duration.ofHours(1));
      await(() -> has(cluster.node(1), "c"));
      cluster.kill(3);
      Thread.sleep(SOON);

      Node owner = cluster.restart(3);
      Callable<Boolean> revived = () -> has(owner, "a") || has(cluster.node(1), "a");
      assertFalse(Awaited.within(Duration.ofSeconds(3), revived));
      assertTrue(has(owner, "c") && has(cluster.node(1), "c"));
      var _ = owner.keyValues().bytes().keepAlive(renewed).get();
      assertTrue(has(owner, "b"));
      assertFalse(Awaited.within(Duration.ofSeconds(4), revived));
      assertTrue(has(cluster.node(1), "b"));
    }
  }

  @Test
  void aPowerLossUndoesNeitherTheEndOfALeaseNorItsRenewal() throws Exception {
    try (LocalCluster cluster = start()) {
      long _ = putLeased(cluster.node(3), 'a', Duration.ofSeconds(15));
      long renewed = putLeased(cluster.node(3), 'b', Duration.ofSeconds(15));
      await(() -> has(cluster.node(1), "b"));
      cluster.kill(3);
      Thread.sleep(SOON);
      var _ = cluster.restart(3).keyValues().bytes().keepAlive(renewed).get();
      await(() -> has(cluster.node(1), "b"));

      for (int number = 1; number <= 3; number++) {
        cluster.kill(number);
      }
      Node other = cluster.restart(1);
      Node owner = cluster.restart(3);
      assertFalse(Awaited.within(Duration.ofSeconds(5), () -> has(owner, "a") || has(other, "a")));
      assertTrue(has(owner, "b") && has(other, "b"));
    }
  }

  @Test
  void aLongLeaseEndsAlthoughItsAgentKeepsRestarting() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, it -> it.coordinator(Coordinators.gossip()).sharedKeys(true))) {
      long _ = putLeased(cluster.node(1), 'a', Duration.ofSeconds(150));
      long renewed = putLeased(cluster.node(1), 'b', Duration.ofSeconds(150));
      for (int run = 1; run <= 3; run++) {
        cluster.kill(1);
        Node owner = cluster.restart(1);
        assertTrue(has(owner, "a"));
        Thread.sleep(Duration.ofSeconds(70));
        if (run == 2) {
          var _ = owner.keyValues().bytes().keepAlive(renewed).get();
        }
      }

      assertFalse(has(cluster.node(1), "a"));
      assertTrue(has(cluster.node(1), "b"));
    }
  }

  private static long putLeased(Node owner, char name, Duration ttl) throws Exception {
    byte[] key = {(byte) name};
    long lease = owner.keyValues().bytes().grantLease(ttl).get().lease();
    var _ = owner.keyValues().bytes().put(key, key, lease).get();
    return lease;
  }

  private static boolean has(Node observer, String key) throws Exception {
    return observer.keyValues().get(key).isPresent();
  }

  private static LocalCluster start() throws Exception {
    return LocalCluster.start(
        3, it -> it.coordinator(Coordinators.gossip()).sharedKeys(true).admin());
  }

  private static boolean isHealthy(Node observer) throws Exception {
    return !observer.services().healthy("web").isEmpty();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    assertTrue(Awaited.within(SOON, condition));
  }
}
