package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.machines.World;
import dev.dcore.sim.transport.Firewall;
import dev.dcore.sim.transport.SimNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// How the confirmations of the instance on `n1` reach the others, over UDP or over TCP.
@Tag("slow")
@ExtendWith(InSimulator.class)
class VouchesTest {
  /// The life of a confirmation, and the rounds in which its end is noticed.
  private static final Duration EXPIRY = Duration.ofSeconds(20);

  private final AtomicBoolean works = new AtomicBoolean(true);

  @Test
  void anIdleClusterStaysHealthyWithoutStreams() throws Exception {
    GossipCluster cluster = start(3);
    long frames = network().counters().streamFrames();
    assertFalse(Awaited.within(EXPIRY, () -> believers(cluster) < 2));
    assertEquals(frames, network().counters().streamFrames());
  }

  @Test
  void healthNeedsNoUdp() throws Exception {
    GossipCluster cluster = start(3);
    Firewall.blockDatagrams(network());
    assertFalse(Awaited.within(EXPIRY.multipliedBy(2), () -> believers(cluster) < 2));
    cluster.fillDisk("n1");
    assertTrue(Awaited.within(Duration.ofSeconds(10), () -> believers(cluster) == 0));
  }

  @Test
  void datagramsDoNotKeepAnOutdatedResultAlive() throws Exception {
    GossipCluster cluster = start(3);
    for (String other : List.of("n2", "n3")) {
      network()
          .refuse(
              GossipCluster.process("n1").index(),
              GossipCluster.process(other).index(),
              Duration.ofHours(1).toNanos());
    }
    works.set(false);
    assertTrue(
        Awaited.within(EXPIRY, () -> cluster.node("n1").services().healthy("web").isEmpty()));
    assertEquals(2, believers(cluster));
    assertTrue(Awaited.within(EXPIRY, () -> believers(cluster) == 0));
  }

  @Test
  void anOwnerThatCannotWriteTellsTheOthersAtOnce() throws Exception {
    GossipCluster cluster = start(6);
    cluster.fillDisk("n1");
    assertTrue(Awaited.within(Duration.ofMillis(2_500), () -> believers(cluster) == 0));
  }

  @Test
  void anOwnerThatRestartsTellsTheOthersAtOnce() throws Exception {
    GossipCluster cluster = start(6);
    cluster.crash("n1");
    cluster.start("n1");
    assertTrue(Awaited.within(Duration.ofMillis(2_500), () -> believers(cluster) == 0));
  }

  private GossipCluster start(int agents) throws Exception {
    GossipCluster cluster = new GossipCluster(agents, true);
    for (String name : cluster.agents) {
      cluster.start(name);
    }
    var _ = cluster.node("n1").services().register("web", 80, works::get);
    Thread.sleep(EXPIRY);
    assertEquals(agents - 1, believers(cluster));
    return cluster;
  }

  /// Counts the other agents that list the instance as healthy.
  private static int believers(GossipCluster cluster) throws Exception {
    int believers = 0;
    for (String name : cluster.agents.subList(1, cluster.agents.size())) {
      believers += cluster.node(name).services().healthy("web").size();
    }
    return believers;
  }

  private static SimNetwork network() {
    return World.current().simulation().network();
  }
}
