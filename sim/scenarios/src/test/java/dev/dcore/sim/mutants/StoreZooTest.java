package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of checkpoints and the store. The random crash scenario must detect each one.
final class StoreZooTest extends ZooTest {
  private static final ZooTable TABLE =
      new ZooTable(
          "sim/mutants/store.md",
          StoreZooTest.class,
          """
          # Mutants: checkpoints and the standalone store

          How many seeds of `./dcore sim crash` it takes to find each deliberate bug in the store. Each seed restarts a store several times on a disk that fails, loses power and corrupts checkpoints. `>200` means that the first 200 seeds do not find the bug. [Test strategy](../../docs/internals/test-strategy.md#mutants) explains mutants.
          """,
          List.of(new ZooTable.Sort("seeds", StoreRun.class, ZooTable.SEEDS)),
          """
          ## A mutant that survives

          Truncating the log without first reading the checkpoint back goes unnoticed. Like a real system, the simulated disk returns what was written until the power fails. Reading back therefore finds only errors that occur before the operating system has the data.
          """);

  StoreZooTest() {
    super(TABLE, StoreMutants.ALL, StoreRun.class);
  }
}
