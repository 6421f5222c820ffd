package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;

/// A simulated cluster for measuring the membership protocol. It runs complete nodes with the real
/// codec, and has only the faults that a measurement injects. The measurements of this package can
/// run one after another on the same cluster. A *view* is one node's member list. Confined to one
/// thread.
@Internal
public final class MeasuredCluster {
  private static final String LABEL = "measured";

  /// All nodes start within this time, as if one script had launched them.
  private static final long START_SPREAD_NANOS = Duration.ofMillis(100).toNanos();

  /// How often views are compared, and so the resolution of convergence times.
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  private final Simulation simulation;
  private final ViewWatch watch;

  /// @param seed the random seed, which determines the whole run
  /// @param nodes the number of nodes; all join through the first
  public MeasuredCluster(long seed, int nodes, SwimConfig config) {
    this(seed, nodes, config, RunChoices.plain());
  }

  MeasuredCluster(long seed, int nodes, SwimConfig config, RunChoices runChoices) {
    simulation = new Simulation(seed, runChoices, false);
    watch = new ViewWatch(simulation.processes());
    for (int i = 1; i <= nodes; i++) {
      simulation.add(LABEL, "n" + i, List.of("n1"), config);
    }
    watch.begin();
    simulation.observe(watch);
  }

  /// Starts all nodes, and waits until their views converge.
  ///
  /// @return the time that it took, or empty if the limit passed first
  public OptionalLong bootstrap(long limitNanos) {
    Choice delay = choices("start").choice("delay");
    for (SimProcess process : simulation.processes()) {
      long at = process.index() == 0 ? 0 : delay.between(0, START_SPREAD_NANOS);
      simulation.queue().in(at, process::start);
    }
    simulation.runFor(START_SPREAD_NANOS + 1);
    OptionalLong waitedNanos = awaitOneView(limitNanos);
    return waitedNanos.isEmpty() ? waitedNanos : OptionalLong.of(simulation.queue().nowNanos());
  }

  /// Advances time until all running nodes have the same view.
  ///
  /// @return the time that it took, or empty if the limit passed first
  public OptionalLong awaitOneView(long limitNanos) {
    long began = now();
    while (!watch.hasConverged()) {
      if (now() - began >= limitNanos) {
        return OptionalLong.empty();
      }
      simulation.runFor(POLL_NANOS);
    }
    return OptionalLong.of(now() - began);
  }

  public Simulation simulation() {
    return simulation;
  }

  ViewWatch watch() {
    return watch;
  }

  long now() {
    return simulation.queue().nowNanos();
  }

  /// Returns the source of randomness for one measurement.
  Choices choices(String measurement) {
    return simulation.choices("measure").of(measurement);
  }

  /// Returns the indexes of the running processes.
  BitSet running() {
    BitSet running = new BitSet();
    for (SimProcess process : simulation.processes()) {
      running.set(process.index(), process.running());
    }
    return running;
  }
}
