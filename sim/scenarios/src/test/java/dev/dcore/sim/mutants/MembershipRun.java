package dev.dcore.sim.mutants;

import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.util.function.Consumer;

/// One run of the membership scenario. [Zoo] reloads it for each mutant.
public abstract class MembershipRun extends ScenarioRun implements ShrunkRun.Watched {
  private static final int NODES = 20;
  private static final int FEW = 5;

  private final int nodes;
  private final boolean swarm;

  private MembershipRun(int nodes, boolean buggify, boolean swarm) {
    super(buggify);
    this.nodes = nodes;
    this.swarm = swarm;
  }

  /// Injects all kinds of faults.
  public static final class Plain extends MembershipRun {
    public Plain() {
      super(NODES, false, false);
    }
  }

  /// Like `Plain`, but also takes rare but legal code paths.
  public static final class Buggified extends MembershipRun {
    public Buggified() {
      super(NODES, true, false);
    }
  }

  /// Like `Buggified`, but each seed chooses the kinds and strength of its faults.
  public static final class Swarm extends MembershipRun {
    public Swarm() {
      super(NODES, true, true);
    }
  }

  /// Like `Swarm`, but in a small cluster, where fewer nodes can mask a bug.
  public static final class Few extends MembershipRun {
    public Few() {
      super(FEW, true, true);
    }
  }

  @Override
  RunResult run(long seed, RunChoices log) {
    return run(seed, nodes, log, _ -> {});
  }

  @Override
  public int nodes() {
    return nodes;
  }

  @Override
  public RunResult run(long seed, int nodes, RunChoices log, Consumer<Simulation> watch) {
    MembershipScenario.Settings settings =
        swarm
            ? MembershipScenario.Settings.swarm(seed, nodes)
            : MembershipScenario.Settings.of(seed, nodes);
    return new MembershipScenario(settings, log).run(watch);
  }
}
