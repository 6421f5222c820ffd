package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The mistakes in consensus that only swarm testing finds, some of them only among five nodes.
@Tag("soak")
final class RareZooTest {
  /// Several times what the rarest mistake was seen to take.
  private static final int SEEDS_MAX = 10_000;

  /// A swarm on five nodes, for [Zoo] to load anew.
  public static final class FiveNodes extends ScenarioRun {
    public FiveNodes() {
      super(true);
    }

    @Override
    RunResult run(long seed, RunChoices log) {
      return new ConsensusRun.Swarm().run(seed, 5, log, _ -> {});
    }
  }

  static List<Mutant> rare() {
    return ConsensusMutants.RARE;
  }

  static List<Mutant> tried() {
    return Zoo.tried(rare());
  }

  @ParameterizedTest
  @MethodSource("rare")
  void hasItsLineInTheCode(Mutant mutant) {
    String source = MutantCompiler.read(ProjectRoot.find().resolve(mutant.source()));

    assertNotEquals(source.strip(), MutantCompiler.mutate(mutant, source).strip());
  }

  @Tag("slow")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFoundByASwarm(Mutant mutant) {
    Zoo.Killed killed =
        switch (mutant.name()) {
          case "state-replaces-a-log-that-goes-beyond-it" ->
              Zoo.kill(mutant, ConsensusRun.Swarm.class);
          case "voters-outlive-their-truncated-entry" -> hunt(mutant, ConsensusRun.Swarm.class);
          default -> hunt(mutant, FiveNodes.class);
        };
    System.out.println(killed);
  }

  private static Zoo.Killed hunt(Mutant mutant, Class<? extends ScenarioRun> scenario) {
    Zoo.Killed killed = Zoo.hunt(mutant, scenario, ParallelSeeds.range(mutant.seed(), SEEDS_MAX));
    if (killed == null) {
      throw new AssertionError(mutant.name() + " survived " + SEEDS_MAX + " seeds");
    }
    return killed;
  }
}
