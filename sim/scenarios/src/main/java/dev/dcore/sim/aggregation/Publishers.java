package dev.dcore.sim.aggregation;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.DoubleStream;

/// The workload of [AggregateScenario]. Once per aggregation round, each node publishes three
/// series, whose values let the [AggregateChecker] detect wrong aggregates.
final class Publishers {
  /// The series in which each node publishes its own number. A duplicate in the aggregate shows
  /// that a member was counted twice.
  static final String NUMBER = "number";

  /// The series in which each node publishes the simulation's time, in nanoseconds. The minimum
  /// gives the true age of an aggregate.
  static final String CLOCK = "clock";

  /// The series in which each node publishes up to three small integers. They change at random, and
  /// are sometimes withdrawn.
  static final String LOAD = "load";

  private static final int ZONES = 3;

  private final Simulation simulation;
  private final List<SimProcess> nodes;
  private final Choice random;
  private final Map<Integer, double[]> loads = new TreeMap<>();

  Publishers(Simulation simulation, List<SimProcess> nodes) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.random = simulation.choices("clients").choice("values");
  }

  /// Publishes on all nodes, now and in every later round. A node is skipped unless it is *prompt*:
  /// running, and neither paused nor busy.
  ///
  /// @param endNanos the time at which values and tags stop changing. Publishing continues
  ///   afterwards
  void start(long endNanos) {
    for (SimProcess node : nodes) {
      if (node.prompt()) {
        if (simulation.queue().nowNanos() < endNanos && random.chance(0.3)) {
          change(node);
        }
        publish(node, NUMBER, number(node));
        if (hasStarted(node)) {
          publish(node, CLOCK, (double) simulation.queue().nowNanos());
        }
        publish(node, LOAD, load(node));
      }
    }
    simulation.queue().in(Aggregation.ROUND.toNanos(), () -> start(endNanos));
  }

  static double number(SimProcess node) {
    return node.index() + 1;
  }

  double[] load(SimProcess node) {
    return loads.getOrDefault(node.index(), new double[0]);
  }

  private void change(SimProcess node) {
    DoubleStream values = DoubleStream.generate(() -> (double) random.between(-100, 100));
    loads.put(node.index(), values.limit(random.below(4)).toArray());
    if (random.chance(0.3)) {
      Tag zone = new Tag(Zone.TAG, "z" + random.below(ZONES));
      node.command(new Command.SetMetadata(new Metadata(List.of(zone))));
    }
  }

  /// Returns whether the node has finished starting. Until then it defers requests, so a timestamp
  /// would be stale by the time it was published.
  private static boolean hasStarted(SimProcess node) {
    return node.prompt() && !node.members().isEmpty();
  }

  /// Publishes the values, unless the node is busy or paused. Such a node would receive them late
  /// and mistake them for fresh values.
  private static void publish(SimProcess node, String name, double... values) {
    if (node.prompt()) {
      node.ask(new Aggregation.Publish(name, Summary.of(values)), _ -> {});
    }
  }
}
