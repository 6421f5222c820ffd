package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of consensus. Runs of the replicated store must detect each one.
final class ConsensusZooTest extends ZooTest {
  /// Enough seeds to detect nine out of ten mutants.
  private static final int SEEDS = 200;

  private static final ZooTable TABLE =
      new ZooTable(
          "sim/mutants/consensus.md",
          ConsensusZooTest.class,
          """
          # Mutants: consensus

          How many seeds the simulator needs to find each deliberate bug in Raft and the replicated store. A run has three nodes under faults. [Test strategy](../../docs/internals/test-strategy.md#mutants) explains mutants.

          - *plain*: all kinds of faults. *buggify*: also code paths that are rare but legal.
          - *swarm*: like buggify, but each seed chooses its own kinds and strength of faults.
          - `>200`: the first 200 seeds do not find the bug.
          """,
          List.of(
              new ZooTable.Sort("plain", ConsensusRun.Plain.class, SEEDS),
              new ZooTable.Sort("buggify", ConsensusRun.Buggified.class, SEEDS),
              new ZooTable.Sort("swarm", ConsensusRun.Swarm.class, SEEDS)),
          """
          ## Mutants that survive

          Two changes survive because they are harmless:

          - A candidate counts its own vote before it is saved. Its vote requests wait for the save, so no other vote can arrive earlier.
          - An acknowledgement outlives the entries that it waits for, when a later leader removes them. A replica compares logs in memory, and a crash that loses the entries loses the acknowledgement too.

          Four more changes are real bugs that 100 plain seeds on three nodes do not find. They concern changes of voters and snapshots. Swarm testing finds them within a few hundred seeds, as `RareZooTest` shows.
          """);

  ConsensusZooTest() {
    super(TABLE, ConsensusMutants.ALL, ConsensusRun.Plain.class);
  }
}
