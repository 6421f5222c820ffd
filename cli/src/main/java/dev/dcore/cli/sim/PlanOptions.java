package dev.dcore.cli.sim;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.ClassPathOption;
import dev.dcore.cli.sim.options.FaultOptions;
import dev.dcore.cli.sim.options.ShrinkOptions;
import dev.dcore.cli.sim.options.Surprises;
import dev.dcore.cli.sim.run.RunCommand;
import dev.dcore.cli.sim.scenarios.ScenarioTarget;
import dev.dcore.cli.sim.scenarios.SimScenario;
import dev.dcore.sim.campaign.runner.TargetPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A picocli mixin with the options that configure the runs of a built-in scenario.
final class PlanOptions {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes (default: 50; raft: 5; crdt: 4).")
  private @Nullable Integer nodes;

  @Option(
      names = "--fault-seconds",
      paramLabel = "SECONDS",
      description = "How long to inject faults, in virtual time.")
  private @Nullable Integer faultSeconds;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Minimum length of a run, in virtual time.")
  private int seconds;

  @Option(names = "--quiet", description = "Runs without faults.")
  private boolean quiet;

  @Option(
      names = "--swarm",
      negatable = true,
      description =
          "Swarm testing: each seed picks its own kinds and rates of faults. Otherwise any "
              + "fault can occur in any run (default: on with --runs).")
  private @Nullable Boolean swarm;

  @Option(
      names = "--settle",
      paramLabel = "LABEL-PREFIX",
      description =
          "Disables the random choices whose labels have this prefix, such as "
              + "chaos/fault-3/happens; repeatable.")
  private List<String> disabledPrefixes = new ArrayList<>();

  @Mixin private Surprises surprises = new Surprises();

  /// Validates the options, and returns the plan for running the named scenario.
  ///
  /// @param multipleSeeds whether several seeds will be run. If so, swarm testing is on by default
  /// @param isShown whether a run is recorded even if it passes
  TargetPlan plan(String scenario, boolean multipleSeeds, boolean isShown) throws CommandFailed {
    SimScenario found = SimScenario.find(scenario);
    if (found == null) {
      throw CommandFailed.unknown(
          "scenario", scenario, List.copyOf(SimScenario.descriptions().keySet()));
    }
    SimScenario.Nodes allowed = found.nodes();
    int count = nodes == null ? allowed.usual() : nodes;
    require(
        count >= allowed.min() && count <= allowed.max(),
        "--nodes takes " + allowed.min() + " to " + allowed.max());
    require(faultSeconds == null || faultSeconds >= 0, "--fault-seconds takes 0 or more");
    require(!quiet || faultSeconds == null, "use --quiet or --fault-seconds, not both");
    require(seconds >= 0, "--seconds takes 0 or more");
    Integer faults = quiet ? Integer.valueOf(0) : faultSeconds;
    boolean injectsFaults = faults == null || faults > 0;
    require(
        injectsFaults || !Boolean.TRUE.equals(swarm),
        "--swarm needs faults: leave out --quiet and --fault-seconds 0");
    return new ScenarioTarget(
            found,
            faults == null ? null : Duration.ofSeconds(faults),
            Duration.ofSeconds(seconds),
            swarm == null ? multipleSeeds && injectsFaults : swarm,
            List.copyOf(disabledPrefixes),
            isShown)
        .plan(count, surprises.draws());
  }

  /// Returns the command that runs a user's source file once. Rejects options that apply only to
  /// built-in scenarios.
  RunCommand ofFile(
      Path file,
      ClassPathOption classPath,
      FaultOptions faults,
      ShrinkOptions shrinking,
      long seed,
      @Nullable Path report,
      Output output)
      throws CommandFailed {
    require(
        faultSeconds == null && seconds == 0 && swarm == null && disabledPrefixes.isEmpty(),
        "--fault-seconds, --seconds, --swarm and --settle apply to a scenario, not to a file");
    return RunCommand.forSingleSeed(
        file,
        classPath,
        nodes,
        faults.disabledIf(quiet),
        shrinking,
        surprises,
        seed,
        report,
        output);
  }
}
