package dev.dcore.sim.experiment;

import static java.util.Objects.requireNonNull;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.runtime.Simulation;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// The result of one load test: its [Measurement], and the failure rate of each region.
///
/// @param failedByRegion the fraction of each region's operations that failed or timed out. It is
///   NaN if the region's clients sent no operations.
@Internal
public record LoadResult(Measurement figures, Map<String, Double> failedByRegion) {
  /// Runs an experiment once, and checks that its history is linearizable. See [Measurement#take].
  ///
  /// @param watch a callback that receives the simulation before it starts
  public static LoadResult take(
      Experiment experiment, Measurement.Setup setup, long seed, Consumer<Simulation> watch) {
    LoadRun.Result result = run(experiment, setup, seed, watch);
    String violation = Registers.violation(result.history());
    if (!violation.isEmpty()) {
      throw new AssertionError(violation);
    }
    return result.figures();
  }

  /// Like [#take], but measures stale reads instead of failing on them.
  public static LoadResult takeStale(
      Experiment experiment,
      Measurement.Setup setup,
      long seed,
      Consumer<Simulation> watch,
      Consumer<Staleness> staleness) {
    LoadRun.Result result = run(experiment, setup, seed, watch);
    staleness.accept(Registers.staleness(result.history(), result.fromNanos()));
    return result.figures();
  }

  private static LoadRun.Result run(
      Experiment experiment, Measurement.Setup setup, long seed, Consumer<Simulation> watch) {
    AtomicReference<Hardware> hardware = new AtomicReference<>();
    AtomicReference<LoadRun.Result> result = new AtomicReference<>();
    Consumer<Simulation> prepare =
        simulation -> {
          // Make messages and disk syncs take as long as the cost model says.
          Hardware simulatedHardware = simulation.charge(setup.costs());
          for (int node = 0; node < experiment.nodes(); node++) {
            simulatedHardware.place(node, setup.placement().get(node));
          }
          hardware.set(simulatedHardware);
          watch.accept(simulation);
        };
    int keys = experiment.hasOneKey() ? 1 : setup.load().keys();
    Consumer<Subject.RunningSystem> body =
        system ->
            result.set(
                new LoadRun(setup.load(), keys, requireNonNull(hardware.get()), system).run());
    experiment.subject().run(seed, experiment.nodes(), prepare, body);
    return requireNonNull(result.get());
  }
}
