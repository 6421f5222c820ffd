package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.Firewall;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// What replicas cost while they are idle, and that they still repair each other.
class DigestsTest {

  @Test
  void idleReplicasConfirmEveryPeerWithoutAStream() {
    Trio trio = Trio.enrolled(LeaderlessConfig.DEFAULT, 12);
    trio.cluster.runFor(Duration.ofSeconds(15));
    var traffic = trio.cluster.simulation().network().counters();
    AtomicInteger requests = new AtomicInteger();
    trio.cluster
        .simulation()
        .network()
        .tap(
            new NetworkTap() {
              @Override
              public void streamFrame(int from, int to, byte[] frame) {
                requests.addAndGet(RequestMessages.TABLE.knows(Frame.type(frame)) ? 1 : 0);
              }
            });
    long bytes = traffic.bytes();

    trio.cluster.runFor(Duration.ofSeconds(22));

    assertEquals(0, requests.get());
    assertTrue((traffic.bytes() - bytes) / 22 / 12 <= 400);
    for (var peer : trio.status(trio.n1).roster()) {
      assertTrue(
          peer.agreedNanos() >= 0 && peer.agreedNanos() <= Duration.ofSeconds(22).toNanos(),
          peer::toString);
    }
  }

  @Test
  void aLostDeletionIsRepairedAlthoughTheVectorsAreEqual() {
    assertRepairsAndRetires(Trio.enrolled(Trio.HASTY));
  }

  @Test
  void repairAndRetirementNeedNoUdp() {
    Trio trio = Trio.enrolled(Trio.HASTY);
    Firewall.blockDatagrams(trio.cluster.simulation().network());
    assertRepairsAndRetires(trio);
  }

  private static void assertRepairsAndRetires(Trio trio) {
    for (SimProcess other : List.of(trio.n2, trio.n3)) {
      trio.cluster
          .simulation()
          .network()
          .refuse(trio.n1.index(), other.index(), Duration.ofMillis(300).toNanos());
    }
    trio.apply(trio.n1, Trio.MAP, Trio.delete("first"));
    trio.cluster.runFor(Duration.ofMillis(200));
    assertEquals(List.of("1"), trio.values(trio.n3, "first"));
    trio.settle();
    assertEquals(List.of(), trio.values(trio.n3, "first"));
    trio.retireAllWriters();
  }
}
