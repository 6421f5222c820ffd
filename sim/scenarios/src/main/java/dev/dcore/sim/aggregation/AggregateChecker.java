package dev.dcore.sim.aggregation;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Series;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.kernel.internal.protocols.aggregation.Table;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// The checker of [AggregateScenario]. It compares the cluster-wide aggregates that each member
/// reports (its *results*) with the values that the [Publishers] have published.
final class AggregateChecker {
  /// A result's reported age must be at least this fraction of its true age. The margin allows for
  /// clocks that run at slightly different rates.
  private static final double AGE_TOLERANCE = 0.99;

  /// The maximum age that a result may report. Values travel along a tree in periodic rounds. Each
  /// level of the tree delays a value by up to one round, and overestimates its age by up to one
  /// more.
  private static final long AGE_NANOS_MAX = 30 * Aggregation.ROUND.toNanos();

  private final Simulation simulation;
  private final List<SimProcess> nodes;
  private final Publishers publishers;
  private final List<String> violations = new ArrayList<>();
  private long resultsChecked;

  /// The statistics that must match exactly. The values are small integers, so buckets and sums
  /// have no rounding error.
  private record Statistics(
      int members, double sum, double min, double max, Map<Double, Long> buckets) {
    static Statistics of(Summary summary) {
      return new Statistics(
          summary.members(), summary.sum(), summary.min(), summary.max(), summary.buckets());
    }

    static Statistics of(List<double[]> members) {
      double[] values = members.stream().flatMapToDouble(Arrays::stream).toArray();
      DoubleSummaryStatistics stats = Arrays.stream(values).summaryStatistics();
      Map<Double, Long> counts = new TreeMap<>();
      Arrays.stream(values).forEach(value -> counts.merge(value, 1L, Long::sum));
      return new Statistics(members.size(), stats.getSum(), stats.getMin(), stats.getMax(), counts);
    }
  }

  AggregateChecker(Simulation simulation, List<SimProcess> nodes, Publishers publishers) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.publishers = publishers;
  }

  List<String> violations() {
    return violations;
  }

  long resultsChecked() {
    return resultsChecked;
  }

  void reportViolation(String message) {
    violations.add(message);
    simulation.observer().violated(message);
  }

  /// Checks that no member is counted twice in a result, or in two of the result's groups. This
  /// must hold even during faults.
  void checkNothingCountsTwice() {
    for (SimProcess node : nodes) {
      Series series = read(node).series().get(Publishers.NUMBER);
      if (series != null) {
        resultsChecked++;
        checkDistinct(node, List.of(series.all()));
        series.byTag().values().forEach(groups -> checkDistinct(node, groups.byValue().values()));
      }
    }
  }

  /// Each member publishes a different number, so there must be as many distinct values as members.
  private void checkDistinct(SimProcess node, Collection<Summary> parts) {
    long counted = parts.stream().mapToLong(Summary::members).sum();
    long distinct =
        parts.stream().flatMap(each -> each.buckets().keySet().stream()).distinct().count();
    if (counted != distinct) {
      reportViolation(
          "%s counts %d members, of which %d are distinct"
              .formatted(node.name(), counted, distinct));
    }
  }

  /// Checks that a result is no older than it claims, and that the claimed age is bounded. Valid
  /// only without clock faults.
  void checkAges() {
    for (SimProcess node : nodes) {
      Series series = read(node).series().get(Publishers.CLOCK);
      if (series != null) {
        // The sample time is relative to now, so it is negative.
        long claimed = -series.sampledNanos();
        long age = simulation.queue().nowNanos() - (long) series.all().min();
        if (claimed < age * AGE_TOLERANCE || claimed > AGE_NANOS_MAX) {
          reportViolation(
              "%s claims an age of %d ms for a result that is %d ms old"
                  .formatted(node.name(), claimed / 1_000_000, age / 1_000_000));
        }
      }
    }
  }

  /// Whether every running node lists exactly the running nodes as live.
  boolean memberListsConverged() {
    List<SimProcess> running = simulation.processes().stream().filter(SimProcess::running).toList();
    List<String> names = running.stream().map(SimProcess::name).sorted().toList();
    return running.stream().allMatch(node -> live(node).equals(names));
  }

  private static List<String> live(SimProcess node) {
    return node.members().stream()
        .filter(member -> member.state().participates())
        .map(Member::name)
        .sorted()
        .toList();
  }

  /// Compares each running node's results with the true aggregates of the running nodes, and
  /// describes the first mismatch. Returns empty if all results are exact.
  Optional<String> firstMismatch() {
    return firstMismatch(Publishers.NUMBER, node -> new double[] {Publishers.number(node)})
        .or(() -> firstMismatch(Publishers.LOAD, publishers::load));
  }

  private Optional<String> firstMismatch(String name, Function<SimProcess, double[]> values) {
    List<SimProcess> running = nodes.stream().filter(SimProcess::running).toList();
    Map<String, List<double[]>> published = new TreeMap<>();
    for (SimProcess node : running) {
      double[] nodeValues = values.apply(node);
      if (nodeValues.length > 0) {
        published.computeIfAbsent("all", _ -> new ArrayList<>()).add(nodeValues);
        String zone = Zone.of(node.members().getFirst());
        if (!zone.equals(Zone.NONE)) {
          published.computeIfAbsent(zone, _ -> new ArrayList<>()).add(nodeValues);
        }
      }
    }
    Map<String, Statistics> expected = new TreeMap<>();
    published.forEach((group, members) -> expected.put(group, Statistics.of(members)));
    for (SimProcess node : running) {
      Map<String, Statistics> result = new TreeMap<>();
      Series series = read(node).series().get(name);
      if (series != null) {
        result.put("all", Statistics.of(series.all()));
        for (Series.Groups groups : series.byTag().values()) {
          groups.byValue().forEach((zone, summary) -> result.put(zone, Statistics.of(summary)));
        }
      }
      if (!result.equals(expected)) {
        return Optional.of(
            "%s reports the series %s as %s, expected %s"
                .formatted(node.name(), name, result, expected));
      }
    }
    return Optional.empty();
  }

  /// Returns a node's current results, or an empty table if the node cannot answer immediately.
  static Table read(SimProcess node) {
    Table[] answer = {Table.EMPTY};
    if (node.prompt()) {
      node.ask(new Aggregation.Read(), table -> answer[0] = table);
    }
    return answer[0];
  }
}
