package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.cluster.MembershipScenario.Settings;
import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Covers cases that large clusters hide. In a small cluster, one fault can take out a majority,
/// all seeds, or every node that could confirm a suspicion.
@Tag("slow")
final class SmallClustersPropertyTest {
  private static final int SEEDS = 40;
  private static final String SWARM = "./dcore sim membership --swarm --nodes ";

  /// Three nodes lose their majority if two stay down. Agreement was required in 281 of 300 seeds.
  private static final double MUST_AGREE_SHARE = 0.8;

  @Seeds(value = SEEDS, replay = SWARM + "2 --seed")
  void twoNodesHoldTheirGuaranteesUnderFaults(long seed) {
    run(Settings.swarm(seed, 2));
  }

  @Test
  @Tag("soak")
  void threeNodesHoldTheirGuaranteesUnderFaults() {
    new Campaign()
        .scenario(
            SEEDS, SWARM + "3 --seed ", seed -> MembershipScenario.run(Settings.swarm(seed, 3)))
        .assertStableViewsHadToAgree(MUST_AGREE_SHARE);
  }

  /// Enabling all fault kinds in every run reaches a case that per-seed subsets miss: the observers
  /// of a single-member view see that member die.
  @Seeds(value = 3 * SEEDS, replay = "./dcore sim membership --nodes 3 --seed")
  void threeNodesHoldTheirGuaranteesUnderAllFaults(long seed) {
    run(Settings.of(seed, 3));
  }

  @Seeds(value = SEEDS, replay = SWARM + "5 --seed")
  void fiveNodesHoldTheirGuaranteesUnderFaults(long seed) {
    run(Settings.swarm(seed, 5));
  }

  /// The survivor starts a new lineage while the restarted node receives no messages. The first
  /// lineage that the survivor draws has the same mark as the old lineage, which the restarted node
  /// still holds.
  @Test
  void aNodeThatMissesTheBeginningOfALineageNoticesItByTheMark() {
    run(Settings.swarm(229395233, 2));
  }

  /// n1 leaves the view of n1 and n2 for a winning lineage, which then loses its majority. The next
  /// lineage that n1 starts loses to the old view, in which n2 is waiting for n1's vote.
  @Test
  void aNodeReturnsToTheViewThatNeedsItsVote() {
    run(Settings.of(229395721, 3));
  }

  private static void run(Settings settings) {
    assertEquals(List.of(), MembershipScenario.run(settings).violations());
  }
}
