package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.Campaign;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the guarantees of the replicated store. Each seed enables its own subset of fault kinds.
@Tag("slow")
final class RaftPropertyTest {
  private static final int SEEDS_OF_THREE = Soak.ON ? 500 : 150;
  private static final int SEEDS_OF_FIVE = Soak.ON ? 150 : 40;
  private static final int SEEDS_OF_KEPT = Soak.ON ? 150 : 40;

  /// Many short runs find more bugs than a few long ones, because each picks a different fault mix.
  private static final int FAULT_SECONDS = 10;

  private static final String REPLAY =
      "./dcore sim raft --swarm --fault-seconds " + FAULT_SECONDS + " --nodes ";

  /// This is a single test because only the three kinds of cluster together trigger every fault.
  @Test
  @Tag("soak")
  void clustersHoldTheirGuaranteesUnderFaults() {
    new Campaign()
        .scenario(SEEDS_OF_THREE, REPLAY + "3 --seed ", seed -> run(seed, 3, _ -> {}))
        .scenario(SEEDS_OF_FIVE, REPLAY + "5 --seed ", seed -> run(seed, 5, _ -> {}))
        .scenario(SEEDS_OF_KEPT, Campaign.replayOf(getClass()), RaftPropertyTest::runWithKeptStates)
        .assertEveryFaultHappened(RareRecoveriesTest.SETTLED_BY_ALL, RareRecoveriesTest.FLUSH);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    RunResult first = RaftScenario.run(RaftScenario.Settings.of(11, 3));
    RunResult again = RaftScenario.run(RaftScenario.Settings.of(11, 3));
    RunResult other = RaftScenario.run(RaftScenario.Settings.of(12, 3));

    assertEquals(first.traceHash(), again.traceHash());
    assertNotEquals(first.traceHash(), other.traceHash());
  }

  /// Two of the three nodes keep their state on disk, and send it to the node that does not.
  private static RunResult runWithKeptStates(long seed) {
    return run(
        seed,
        3,
        simulation ->
            simulation.processes().stream()
                .filter(process -> process.index() != seed % 3)
                .forEach(SimProcess::keepState));
  }

  private static RunResult run(long seed, int nodes, Consumer<Simulation> prepare) {
    RaftScenario.Settings usual = RaftScenario.Settings.swarm(seed, nodes);
    long faults = Duration.ofSeconds(FAULT_SECONDS).toNanos();
    return new RaftScenario(
            new RaftScenario.Settings(seed, nodes, usual.settleNanos(), faults, 0, true),
            RunChoices.plain())
        .run(prepare);
  }
}
