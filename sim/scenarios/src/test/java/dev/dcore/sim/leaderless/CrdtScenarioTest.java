package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the guarantees of leaderless replication.
@Tag("slow")
class CrdtScenarioTest {
  @Test
  void replicasHoldTheirGuaranteesUnderAllFaults() {
    new Campaign().scenario(10, "./dcore sim crdt --nodes 3 --seed ", seed -> run(seed, 3, false));
  }

  /// The long version of the test above.
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void guaranteesHoldUnderSwarmFaults() {
    Campaign campaign = new Campaign();
    for (int nodes : new int[] {2, 3, 5}) {
      String replay = "./dcore sim crdt --swarm --nodes " + nodes + " --seed ";
      campaign.scenario(50, replay, seed -> run(seed, nodes, true));
    }
    campaign.assertEveryFaultHappened();
  }

  /// Sampling hides in small clusters.
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void guaranteesHoldWith24Members() {
    new Campaign()
        .scenario(2, "./dcore sim crdt --swarm --nodes 24 --seed ", seed -> run(seed, 24, true));
  }

  @Test
  void membersThatNeverMetConvergeOnceTheirLostSeedsAreReplaced() {
    assertEquals(List.of(), run(13, 2, true).violations());
  }

  @Test
  void theFinalStateIsReadAfterTheLastDelayedCall() {
    assertEquals(List.of(), run(100_012, 3, true).violations());
  }

  @Test
  void aForgottenMemberReportsTheDiscardForAnAuthorThatLostItsDisk() {
    assertEquals(List.of(), run(101_748, 3, true).violations());
  }

  @Test
  void aDiscardAmongMembersThatTheOtherSideNeverKnewIsReported() {
    assertEquals(List.of(), run(467_001_802, 2, true).violations());
  }

  @Test
  void concurrentFoldsOfACounterMayStay() {
    assertEquals(List.of(), run(200_480, 3, true).violations());
  }

  @Test
  void twoForgottenMembersThatOverwriteOneValueMayDiscardEachOthersWrite() {
    assertEquals(List.of(), run(700_236, 4, true).violations());
  }

  @Test
  void aMovedDirectoryIsFoundAlthoughItsOriginalHadTheSameBootNumber() {
    assertEquals(List.of(), run(736_577_860, 5, true).violations());
  }

  @Test
  void emptyMembersBeginOnceTheirLostSeedsAreRemoved() {
    assertEquals(List.of(), run(99, 3, true).violations());
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    String first = run(1, 3, false).traceHash();
    assertEquals(first, run(1, 3, false).traceHash());
    assertNotEquals(first, run(2, 3, false).traceHash());
  }

  @Test
  void onACalmNetworkAnUpdateCostsAboutOneMessageForEachReplica() {
    int nodes = 10;
    CrdtSpread.Result result = new CrdtSpread(nodes, 1).measure(20, Duration.ofMillis(20));
    assertTrue(result.messagesPerUpdate() >= nodes - 1, result::toString);
    assertTrue(result.messagesPerUpdate() < 2 * nodes, result::toString);
    assertTrue(result.secondsToConverge().stream().allMatch(each -> each < 0.5), result::toString);
  }

  private static RunResult run(long seed, int nodes, boolean swarm) {
    return new CrdtScenario(CrdtScenario.Settings.of(seed, nodes, swarm), RunChoices.plain()).run();
  }
}
