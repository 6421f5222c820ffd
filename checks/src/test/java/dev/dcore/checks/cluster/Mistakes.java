package dev.dcore.checks.cluster;

import dev.dcore.cli.logging.Logging;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.DcoreCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// Healthy members that others took for dead.
final class Mistakes {
  private Mistakes() {}

  /// Members that were taken for dead, or for gone, since then, though nothing says why. One that
  /// noticed meanwhile that its process stood still for longer than a period is left out, since
  /// that is as good as dead for all that others can know.
  static List<Board.Sighting> since(long sinceNanos, DcoreCluster cluster) {
    Instant since = Instant.now().minusNanos(System.nanoTime() - sinceNanos);
    return cluster.board().gone(sinceNanos).stream()
        .filter(each -> !stoodStill(cluster.agent(each.member()), since))
        .toList();
  }

  private static boolean stoodStill(Agent agent, Instant since) {
    try (Stream<String> lines = Files.lines(agent.home().resolve(Logging.FILE))) {
      return lines
          .filter(line -> line.contains(" woke-late "))
          .anyMatch(line -> Instant.parse(line.substring(0, line.indexOf(' '))).isAfter(since));
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }
}
