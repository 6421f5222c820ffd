package dev.dcore.sim.aggregation;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Series;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.measure.Traffic;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Measures how fast a cluster-wide sum converges and how much traffic it causes. Each member
/// publishes one number. The simulation runs full nodes with the default settings, on a network
/// without faults.
final class AggregateSpread {
  private static final String NAME = "load";
  private static final double TOLERANCE = 0.01;
  private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  private final Simulation simulation;
  private final List<SimProcess> nodes;
  private final Choice random;
  private final double[] values;

  /// Starts a cluster in which no member has published a value yet.
  AggregateSpread(int size, long seed) {
    MeasuredCluster cluster = new MeasuredCluster(seed, size, SwimConfig.DEFAULT);
    simulation = cluster.simulation();
    nodes = simulation.processes();
    random = simulation.choices("measure").choice("values");
    values = new double[size];
    nodes.forEach(node -> node.services(List.of(Aggregation::new)));
    Invariant.check(cluster.bootstrap(LIMIT_NANOS).isPresent(), "the cluster did not form in time");
  }

  /// Makes every member publish a random number between `min` and `2 * min`, at a random moment of
  /// an aggregation round.
  ///
  /// @return the seconds until every member's sum is within 1 % of the true sum
  double publish(double min) {
    long roundNanos = Aggregation.ROUND.toNanos();
    simulation.runFor(random.between(2 * roundNanos, 3 * roundNanos));
    for (SimProcess node : running()) {
      values[node.index()] = min * (1 + random.below(1_000) / 1e3);
      node.ask(new Aggregation.Publish(NAME, Summary.of(values[node.index()])), _ -> {});
    }
    return awaitAccuracy();
  }

  /// Kills every tenth member.
  ///
  /// @return the seconds until every survivor's sum is within 1 % of the true sum, including the
  ///   time to detect the failures
  double killATenth() {
    nodes.stream().filter(node -> node.index() % 10 == 9).forEach(SimProcess::kill);
    return awaitAccuracy();
  }

  /// Returns the bytes per second that each member sends on streams, including TCP and IP headers.
  List<Double> traffic(Duration period) {
    List<Traffic> sent = Stream.generate(Traffic::new).limit(nodes.size()).toList();
    NetworkTap tap =
        new NetworkTap() {
          @Override
          public void streamOpened(int from) {
            sent.get(from).streamOpened(from);
          }

          @Override
          public void streamFrame(int from, int to, byte[] frame) {
            sent.get(from).streamFrame(from, to, frame);
          }
        };
    simulation.network().tap(tap);
    simulation.runFor(period.toNanos());
    simulation.network().tap(NetworkTap.NONE);
    return sent.stream().map(each -> each.streamBytes() * 1e9 / period.toNanos()).toList();
  }

  private List<SimProcess> running() {
    return nodes.stream().filter(SimProcess::running).toList();
  }

  private double awaitAccuracy() {
    long startNanos = simulation.queue().nowNanos();
    List<SimProcess> running = running();
    double sum = running.stream().mapToDouble(node -> values[node.index()]).sum();
    while (!running.stream().allMatch(node -> isNear(node, sum))) {
      Invariant.check(
          simulation.queue().nowNanos() - startNanos < LIMIT_NANOS,
          "the sum did not converge in time");
      simulation.runFor(POLL_NANOS);
    }
    return (simulation.queue().nowNanos() - startNanos) / 1e9;
  }

  private static boolean isNear(SimProcess node, double sum) {
    Series series = AggregateChecker.read(node).series().get(NAME);
    return series != null && Math.abs(series.all().sum() - sum) <= TOLERANCE * sum;
  }
}
