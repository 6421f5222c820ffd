package dev.dcore.bench.resources;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import java.util.List;
import java.util.function.Consumer;

/// Implements `dcore bench resources`. It measures how resources are assigned to nodes
/// ([Planning]), and how long it takes to move them to a new owner when processes are replaced
/// ([Restarts]).
public final class Resources {
  private static final String HEAD =
      """
      # Resources, measured

      Written by `./dcore bench resources --report DIRECTORY`; do not edit.

      - The planner places 100,000 equal resources on 100 nodes, then rebalances onto 101.
      - *Restarts*: five processes run 20 resources, and each resource gets 40 requests a second. As a warm-up, another resource is first moved 200 times. Each process is replaced: its successor starts before it stops. The replicated store is on three agents. All share the processors.
      - A handover lasts from the `stop` of a resource at its old owner to its `start`, with its state, at the new one.
      - *Between two answers* is the time from the last answer of the old owner to the first of the new one. It includes the 25 ms that the client waits between two requests.
      """;

  private static final Table TABLE = Table.of("figure|value|unit|runs|target|met");

  private Resources() {}

  /// Creates the benchmark.
  ///
  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    return new Benchmark(
        "resources",
        "resources-bench",
        HEAD,
        TABLE,
        List.of(
            new Benchmark.Part("plans", Planning::rows),
            new Benchmark.Part(
                "restarts",
                () -> {
                  progress.accept("replacing five processes");
                  return Restarts.rows(dcore);
                })),
        Planning::rows,
        List.of("restarts"));
  }
}
