package dev.dcore.sim.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.LinkProfile;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the measurements on a cluster small enough to work out the results by hand.
@Tag("slow")
final class MeasuredClusterTest {
  private static final int NODES = 8;
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private static MeasuredCluster formed(long seed) {
    MeasuredCluster cluster = new MeasuredCluster(seed, NODES, SwimConfig.DEFAULT);
    assertTrue(cluster.bootstrap(MINUTE).isPresent());
    return cluster;
  }

  @Test
  void viewsDifferUntilEveryNodeKnowsAllMembers() {
    MeasuredCluster cluster = formed(1);
    SimProcess last = cluster.simulation().processes().getLast();

    last.losePower();
    assertFalse(cluster.watch().hasConverged(), "the others still see it");
    assertTrue(cluster.awaitOneView(MINUTE).isPresent());
    last.start();
    assertFalse(cluster.watch().hasConverged(), "it knows nobody yet");
    assertTrue(cluster.awaitOneView(MINUTE).isPresent());
  }

  @Test
  void anUpdateIsSentByAllAndReachesAll() {
    List<UpdateSpread.Sample> samples = new UpdateSpread(formed(3)).run(2);

    for (UpdateSpread.Sample sample : samples) {
      assertTrue(sample.allKnowNanos() > 0 && sample.allKnowNanos() < MINUTE);
      assertTrue(sample.sendsMean() >= 1 && sample.sendsMean() <= sample.sendsMax());
    }
  }

  /// Views differ while a rumor spreads, but that must not trigger reconciliation.
  @Test
  void aRumorThatReachesAllIsNotReconciledAsWell() {
    MeasuredCluster cluster = new MeasuredCluster(11, 150, SwimConfig.DEFAULT);
    assertTrue(cluster.bootstrap(MINUTE).isPresent());
    cluster.simulation().runFor(MINUTE);

    for (UpdateSpread.Sample sample : new UpdateSpread(cluster).run(40)) {
      boolean inTime = sample.allKnowNanos() < SwimConfig.DEFAULT.reconcileNanos();
      assertTrue(!inTime || sample.reconciled() == 0, sample.toString());
    }
  }

  @Test
  void idleNodesSendDatagramsWithHeaders() {
    MeasuredCluster cluster = formed(4);
    Traffic traffic = new Traffic();
    cluster.simulation().network().tap(traffic);
    cluster.simulation().runFor(MINUTE);

    assertTrue(traffic.datagrams() >= 60L * NODES, "each probes once a second");
    int smallest = 28 + 44 + 16;
    assertTrue(traffic.datagramBytes() > traffic.datagrams() * smallest);
    assertEquals(traffic.bytes(), traffic.datagramBytes() + traffic.streamBytes());
  }

  @Test
  void thereAreNoFalsePositivesWithoutFaults() {
    MeasuredCluster cluster = formed(5);
    Mistakes mistakes = new Mistakes(cluster);
    cluster.simulation().runFor(MINUTE);

    assertEquals(0, mistakes.declarations());
  }

  /// This is 1.5 times the loss rate of a bad network.
  @Test
  void noMemberIsDeclaredDeadAtThirtyPercentPacketLoss() {
    for (long seed = 1; seed <= 4; seed++) {
      MeasuredCluster cluster = new MeasuredCluster(seed, 50, SwimConfig.DEFAULT);
      assertTrue(cluster.bootstrap(MINUTE).isPresent());
      cluster.simulation().network().profile(LinkProfile.CALM.withLoss(0.3));
      Mistakes mistakes = new Mistakes(cluster);
      cluster.simulation().runFor(2 * MINUTE);

      assertEquals(0, mistakes.declarations(), "seed " + seed);
    }
  }

  @Test
  void aMemberThatIsCutOffFromAllIsDeclaredDeadByMistake() {
    MeasuredCluster cluster = formed(6);
    Mistakes mistakes = new Mistakes(cluster);
    BitSet alone = new BitSet();
    alone.set(3);
    cluster.simulation().network().split(alone);
    cluster.simulation().runFor(MINUTE);

    assertEquals(NODES, mistakes.wronged(), "it holds all others dead, too");
    assertEquals(2L * (NODES - 1), mistakes.declarations());
  }

  @Test
  void brieflyHeldMessagesCauseNoSuspicion() {
    MeasuredCluster cluster = formed(10);
    SimProcess slow = cluster.simulation().processes().getLast();
    Mistakes mistakes = new Mistakes(cluster);
    cluster.simulation().network().holdMessages(slow.address());
    cluster.simulation().runFor(Duration.ofMillis(200).toNanos());
    cluster.simulation().network().releaseMessages(slow.address());
    cluster.simulation().runFor(MINUTE);

    assertEquals(0, mistakes.suspicions());
  }

  @Test
  void halvesThatWereSplitFindEachOther() {
    MeasuredCluster cluster = formed(8);
    BitSet half = new BitSet();
    half.set(0, NODES / 2);
    cluster.simulation().network().split(half);
    cluster.simulation().runFor(MINUTE);
    cluster.simulation().network().rejoin(half);

    assertTrue(cluster.awaitOneView(2 * MINUTE).isPresent());
  }

  @Test
  void theSameSeedGivesTheSameMeasurements() {
    assertEquals(new UpdateSpread(formed(9)).run(2), new UpdateSpread(formed(9)).run(2));
  }
}
