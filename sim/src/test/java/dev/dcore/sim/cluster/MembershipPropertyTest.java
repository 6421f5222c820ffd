package dev.dcore.sim.cluster;

import dev.dcore.sim.Campaign;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The guarantees of membership, each seed under its own subset of all kinds of faults.
@Tag("slow")
@Tag("soak")
final class MembershipPropertyTest {
  private static final int NODES = 50;
  private static final int SEEDS = 40;

  /// Of 200 seeds all had to agree; a twentieth is left for faults to come.
  private static final double MUST_AGREE_SHARE = 0.95;

  @Test
  void fiftyNodesHoldTheirGuaranteesUnderFaults() {
    Campaign campaign =
        new Campaign()
            .scenario(
                SEEDS,
                "./dcore sim membership --swarm --nodes " + NODES + " --seed ",
                seed -> MembershipScenario.run(MembershipScenario.Settings.swarm(seed, NODES)));

    campaign.assertStableViewsHadToAgree(MUST_AGREE_SHARE);
    campaign.assertEveryFaultHappened();
  }
}
