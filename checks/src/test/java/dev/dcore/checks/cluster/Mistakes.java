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

/// Finds healthy members that were falsely declared dead.
final class Mistakes {
  private Mistakes() {}

  /// The members that were declared dead or gone without cause since the given time. Excludes a
  /// member that logged a stall of more than one period, because its peers cannot distinguish a
  /// stall from a crash.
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
