package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Manages the nodes of a built-in scenario: adds, starts and restarts them, and waits in virtual
/// time. Delayed actions can be cancelled automatically when their node restarts.
@Internal
public final class Cluster {
  private final Simulation simulation;

  public Cluster(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Adds the nodes n1 to nN without starting them.
  ///
  /// @param seeds the number of seed nodes, counted from n1. The other nodes join the cluster
  ///   through them
  public List<SimProcess> add(int nodes, int seeds) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    List<String> seedNames = names.subList(0, Math.min(seeds, nodes));
    return names.stream().map(name -> simulation.add("simulated", name, seedNames)).toList();
  }

  /// Starts each node after a random delay of at most `nanos`.
  public <N> void startWithin(long nanos, List<N> nodes, Consumer<N> start) {
    Choice delay = simulation.choices("world").choice("start-delay");
    for (N node : nodes) {
      simulation.queue().in(delay.between(0, nanos), () -> start.accept(node));
    }
  }

  /// Starts a node after a delay, unless it is running by then.
  public void startAfter(long nanos, SimProcess node) {
    simulation
        .queue()
        .in(
            nanos,
            () -> {
              if (!node.running()) {
                node.start();
              }
            });
  }

  /// Runs an action after a delay, unless the node has been started again by then.
  public void unlessRestarted(SimProcess node, long nanos, Runnable action) {
    int starts = node.starts();
    simulation
        .queue()
        .in(
            nanos,
            () -> {
              if (node.starts() == starts) {
                action.run();
              }
            });
  }

  /// Runs an action after a delay, unless the node has stopped or restarted by then.
  public void whileRunning(SimProcess node, long nanos, Runnable action) {
    unlessRestarted(
        node,
        nanos,
        () -> {
          if (node.running()) {
            action.run();
          }
        });
  }

  /// Advances virtual time in steps until the condition holds or the limit has passed.
  ///
  /// @return whether the condition holds
  public boolean await(long limitNanos, long stepNanos, BooleanSupplier condition) {
    long end = simulation.queue().nowNanos() + limitNanos;
    while (!condition.getAsBoolean() && simulation.queue().nowNanos() < end) {
      simulation.runFor(stepNanos);
    }
    return condition.getAsBoolean();
  }

  /// Returns the indexes of the nodes, as one side of a partition.
  public static BitSet side(Collection<SimProcess> nodes) {
    BitSet side = new BitSet();
    nodes.forEach(node -> side.set(node.index()));
    return side;
  }

  /// Returns the result of the run so far.
  ///
  /// @param picture an HTML file that shows a violation, or null
  public RunResult result(
      Map<String, Object> figures, List<String> violations, @Nullable String picture) {
    return RunResult.of(simulation, RunResult.Verdict.of(violations, picture), figures);
  }
}
