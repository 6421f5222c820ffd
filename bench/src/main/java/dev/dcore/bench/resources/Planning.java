package dev.dcore.bench.resources;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.recipes.resources.Planner;
import dev.dcore.kernel.internal.recipes.resources.Resource;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Measures the speed and balance of the placement [Planner] for many resources. The first run is
/// in a cold JVM.
final class Planning {
  private static final int RESOURCES = 100_000;
  private static final int NODES = 100;
  private static final int RUNS = 7;
  private static final double RATIO_MAX = 1.05;
  private static final double NANOS_PER_SECOND = 1e9;

  private Planning() {}

  static List<Row> rows() {
    List<Host> hosts = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      hosts.add(host(i));
    }
    List<Double> seconds = new ArrayList<>();
    SortedMap<String, Resource> placed = new TreeMap<>();
    for (int run = 0; run < RUNS; run++) {
      SortedMap<String, Resource> unplaced = new TreeMap<>();
      for (int i = 0; i < RESOURCES; i++) {
        unplaced.put("resource-" + i, Resource.fresh(ResourceSpec.of("shard")));
      }
      long began = System.nanoTime();
      List<Planner.Move> moves = Planner.plan(hosts, unplaced, Strategy.LEAST, false);
      seconds.add((System.nanoTime() - began) / NANOS_PER_SECOND);
      placed = applyMoves(unplaced, moves);
    }
    double mean = (double) RESOURCES / NODES;
    double maxResourcesPerNode = maxResourcesPerNode(placed);
    // Add one node, and count the moves that are needed to rebalance.
    hosts.add(host(NODES));
    int moves = Planner.plan(hosts, placed, Strategy.LEAST, true).size();
    double minimumMoves = Math.floor((double) RESOURCES / (NODES + 1));
    return List.of(
        Row.of(
            Figure.atMost("a plan for 100,000 resources on 100 nodes", "s", 1),
            new Samples(seconds)),
        Row.of(
            Figure.atMost("the fullest node ÷ the mean", "ratio", RATIO_MAX),
            Samples.of(maxResourcesPerNode / mean)),
        Row.of(
            Figure.atMost("moves when a node joins ÷ the least possible", "ratio", RATIO_MAX),
            Samples.of(moves / minimumMoves)));
  }

  private static Host host(int number) {
    return new Host("n" + number + "~1", "n" + number, Metadata.EMPTY, 0, false, 0);
  }

  private static SortedMap<String, Resource> applyMoves(
      SortedMap<String, Resource> resources, List<Planner.Move> moves) {
    SortedMap<String, Resource> placed = new TreeMap<>(resources);
    for (Planner.Move move : moves) {
      placed.put(
          move.resource(),
          new Resource(
              ResourceSpec.of("shard"),
              move.to(),
              1,
              "",
              false,
              false,
              false,
              move.reason(),
              List.of()));
    }
    return placed;
  }

  private static double maxResourcesPerNode(SortedMap<String, Resource> placed) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    placed.values().forEach(each -> counts.merge(each.owner(), 1, Integer::sum));
    return counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
  }
}
