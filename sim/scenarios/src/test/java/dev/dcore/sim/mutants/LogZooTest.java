package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of the log. Its random crash scenario must detect each one.
final class LogZooTest extends ZooTest {
  private static final ZooTable TABLE =
      new ZooTable(
          "sim/mutants/log.md",
          LogZooTest.class,
          """
          # Mutants: the write-ahead log

          How many seeds of `./dcore sim crash` it takes to find each deliberate bug in the log. Each seed restarts a log several times on a disk that fails, loses power and is corrupted. `>200` means that the first 200 seeds do not find the bug. [Test strategy](../../docs/internals/test-strategy.md#mutants) explains mutants.
          """,
          List.of(new ZooTable.Sort("seeds", LogRun.class, ZooTable.SEEDS)),
          "");

  LogZooTest() {
    super(TABLE, LogMutants.ALL, LogRun.class);
  }
}
