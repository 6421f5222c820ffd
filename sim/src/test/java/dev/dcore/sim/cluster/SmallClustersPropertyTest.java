package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.Campaign;
import dev.dcore.sim.cluster.MembershipScenario.Settings;
import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What many nodes hide: of few, one fault takes a majority, all seeds, or everybody that could
/// confirm a suspicion.
@Tag("slow")
final class SmallClustersPropertyTest {
  private static final int SEEDS = 40;
  private static final String SWARM = "./dcore sim membership --swarm --nodes ";

  /// Of three nodes two that stay down are a majority lost; of 300 seeds 281 had to agree.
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

  /// Faults of all kinds in each run find what those of the seed's own choice do not: a view of one
  /// member, whose observers see it die.
  @Seeds(value = 3 * SEEDS, replay = "./dcore sim membership --nodes 3 --seed")
  void threeNodesHoldTheirGuaranteesUnderAllFaults(long seed) {
    run(Settings.of(seed, 3));
  }

  @Seeds(value = SEEDS, replay = SWARM + "5 --seed")
  void fiveNodesHoldTheirGuaranteesUnderFaults(long seed) {
    run(Settings.swarm(seed, 5));
  }

  /// The survivor begins a lineage while the restarted node hears nothing. The first lineage that
  /// it draws has the mark of the old one, which the restarted node holds.
  @Test
  void aNodeThatMissesTheBeginningOfALineageNoticesItByTheMark() {
    run(Settings.swarm(229395233, 2));
  }

  /// n1 leaves a view of n1 and n2 for a lineage that wins and then loses its majority. The one
  /// that n1 begins next loses to the view in which n2 waits for n1's vote.
  @Test
  void aNodeReturnsToTheViewThatNeedsItsVote() {
    run(Settings.of(229395721, 3));
  }

  private static void run(Settings settings) {
    assertEquals(List.of(), MembershipScenario.run(settings).violations());
  }
}
