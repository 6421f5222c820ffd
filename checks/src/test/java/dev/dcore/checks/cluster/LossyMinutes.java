package dev.dcore.checks.cluster;

import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.DcoreCluster;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// A cluster off loopback, in two namespaces with a cable between, that loses a fifth of its
/// packets while something else is tested; in `soak` for two minutes.
final class LossyMinutes implements AutoCloseable {
  private static final Duration LOSS = Duration.ofSeconds(Integer.getInteger("dcore.loss", 40));
  private static final Duration SOON = Duration.ofMinutes(1);

  /// Each packet is counted once, also when both its ports are members'.
  private static final String FILTER =
      """
      table inet loss {
        chain in {
          type filter hook input priority 0
          meta l4proto { tcp, udp } th dport 7000-7999 numgen random mod 100 < 20 drop
          meta l4proto { tcp, udp } th dport 7000-7999 accept
          meta l4proto { tcp, udp } th sport 7000-7999 numgen random mod 100 < 20 drop
        }
      }
      """;

  private final List<Namespace> namespaces = new ArrayList<>();
  private final DcoreCluster cluster;
  private final List<String> names;
  private final CompletableFuture<List<Board.Sighting>> wrong = new CompletableFuture<>();

  private LossyMinutes(Path root, Path directory, int agents) throws TestbedFailed {
    this.names = RealCluster.names(1, agents);
    namespaces.add(Namespace.make());
    namespaces.add(Namespace.make());
    Link.between(namespaces.getFirst(), namespaces.getLast());
    Namespace left = namespaces.getFirst();
    Namespace right = namespaces.getLast();
    List<Agent> all =
        new ArrayList<>(Agent.at(root, directory, left, Link.LEFT_ADDRESS, 1, agents / 2));
    all.addAll(Agent.at(root, directory, right, Link.RIGHT_ADDRESS, agents / 2 + 1, agents));
    this.cluster = new DcoreCluster(all);
  }

  /// Returns when all see all; nothing gets lost yet.
  static LossyMinutes prepare(Path root, Path directory, int agents) throws Exception {
    LossyMinutes minutes = new LossyMinutes(root, directory, agents);
    try {
      minutes.cluster.start();
      minutes.cluster.awaitAllSeeAll(minutes.names, SOON);
      return minutes;
    } catch (Exception e) {
      minutes.close();
      throw e;
    }
  }

  /// From now on packets get lost.
  void begin() throws TestbedFailed {
    for (Namespace each : namespaces) {
      each.filter(FILTER);
    }
    long began = System.nanoTime();
    Thread.ofPlatform().daemon().name("lossy-minutes").start(() -> last(began));
  }

  /// Waits for the end.
  ///
  /// @return see [Mistakes]
  List<Board.Sighting> wrong() throws InterruptedException, ExecutionException {
    return wrong.get();
  }

  @Override
  public void close() {
    cluster.close();
    namespaces.forEach(Namespace::close);
  }

  private void last(long began) {
    try {
      Thread.sleep(LOSS);
      List<Board.Sighting> mistakes = Mistakes.since(began, cluster);
      for (Namespace each : namespaces) {
        each.filter("delete table inet loss");
      }
      // Suspicions that were under way are refuted.
      cluster.awaitAllSeeAll(names, SOON);
      wrong.complete(mistakes);
    } catch (TestbedFailed | InterruptedException e) {
      wrong.completeExceptionally(e);
    }
  }
}
