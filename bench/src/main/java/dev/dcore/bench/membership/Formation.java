package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.cluster.Seen;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Measures cluster formation in two phases: starting all agents, and then joining them. If agents
/// joined while others were still starting, the join time would reflect CPU contention rather than
/// the protocol.
final class Formation {
  /// The pause between the two phases. It lets the agents finish the JIT compilation that follows
  /// startup.
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final List<Double> startSeconds = new ArrayList<>();
  private final List<Double> joinSeconds = new ArrayList<>();
  private @Nullable String error;

  /// Runs one trial and records the duration of both phases. The cluster must not have been started
  /// yet.
  void time(RealCluster cluster, List<String> names) throws TestbedFailed, InterruptedException {
    Board board = cluster.board();
    // Start each agent as a separate cluster of one member.
    long launched = cluster.startApart();
    long started =
        board.await(
            "every agent sees itself as alive",
            LIMIT,
            () ->
                names.stream()
                    .map(List::of)
                    .allMatch(self -> board.allSee(self, self, Seen.ALIVE)));
    startSeconds.add((started - launched) / 1e9);
    Thread.sleep(SETTLING);
    long joinBegan = System.nanoTime();
    joinConcurrently(cluster, names.subList(1, names.size()));
    joinSeconds.add((cluster.awaitAllSeeAll(names, LIMIT) - joinBegan) / 1e9);
  }

  void fail(TestbedFailed failure) {
    error = failure.sentence();
  }

  /// Returns two rows for the given system: how long its real agents took to start, and how long
  /// the join took until every member saw every other member.
  List<Row> rows(String system) {
    return List.of(
        row("real, start of all agents: " + system, startSeconds),
        row("real, join until all see all: " + system, joinSeconds));
  }

  private Row row(String name, List<Double> seconds) {
    return Row.of(new Figure(name, "s"), new Samples(seconds, error));
  }

  private static void joinConcurrently(RealCluster cluster, List<String> names)
      throws TestbedFailed, InterruptedException {
    List<Callable<String>> calls = new ArrayList<>();
    for (String name : names) {
      calls.add(
          () -> {
            cluster.join(name);
            return name;
          });
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> call : threads.invokeAll(calls)) {
        call.get();
      }
    } catch (ExecutionException e) {
      throw new TestbedFailed("a join request to an agent failed: " + e.getCause(), e);
    }
  }
}
