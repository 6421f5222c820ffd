package dev.dcore.sim.mutants;

import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.function.Consumer;

/// One run of a replicated store on three nodes. [Zoo] reloads it for each mutant.
public abstract class ConsensusRun extends ScenarioRun implements ShrunkRun.Watched {
  private static final int NODES = 3;

  /// Many short runs find more bugs than a few long ones.
  private static final long FAULT_NANOS = Duration.ofSeconds(10).toNanos();

  private final boolean swarm;

  private ConsensusRun(boolean buggify, boolean swarm) {
    super(buggify);
    this.swarm = swarm;
  }

  /// Injects all kinds of faults.
  public static final class Plain extends ConsensusRun {
    public Plain() {
      super(false, false);
    }
  }

  /// Like `Plain`, but also takes rare but legal code paths.
  public static final class Buggified extends ConsensusRun {
    public Buggified() {
      super(true, false);
    }
  }

  /// Like `Buggified`, but each seed chooses the kinds and strength of its faults.
  public static final class Swarm extends ConsensusRun {
    public Swarm() {
      super(true, true);
    }
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return run(seed, NODES, log, _ -> {});
  }

  @Override
  public int nodes() {
    return NODES;
  }

  @Override
  public RunResult run(long seed, int nodes, RunChoices log, Consumer<Simulation> watch) {
    long settle = RaftScenario.Settings.of(seed, nodes).settleNanos();
    return new RaftScenario(
            new RaftScenario.Settings(seed, nodes, settle, FAULT_NANOS, 0, swarm), log)
        .run(watch);
  }
}
