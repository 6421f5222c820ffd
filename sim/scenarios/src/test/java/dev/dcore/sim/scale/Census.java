package dev.dcore.sim.scale;

import dev.dcore.io.internal.loop.Traffic;
import dev.dcore.node.Node;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Counts what some nodes send from now on. Bytes exclude the headers of TLS, TCP, UDP and IP.
final class Census {
  /// A real stream closes after this much silence, so a count of this length finds all open ones.
  static final Duration STREAM_IDLE = Duration.ofSeconds(60);

  /// The mean cost for one node.
  ///
  /// @param connections the outbound streams that carried a frame. Each is one TLS connection
  record Cost(double connections, double messages, double kilobytes, double seconds) {
    double kilobytesPerSecond() {
      return kilobytes / seconds;
    }

    double messagesPerSecond() {
      return messages / seconds;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%.1f connections, %.1f messages/s and %.2f kB/s for %.1f s",
          connections,
          messagesPerSecond(),
          kilobytesPerSecond(),
          seconds);
    }
  }

  private final List<Node> nodes;
  private final long startNanos = Simulated.nanos();
  private final Traffic.Volume before;

  /// @param nodes a list to which new nodes may still be added
  Census(List<Node> nodes) {
    this.nodes = nodes;
    this.before = sent();
  }

  /// Lets the nodes idle for [#STREAM_IDLE], and returns what that cost.
  static Cost ofIdle(List<Node> nodes) throws InterruptedException {
    Census census = new Census(nodes);
    Thread.sleep(STREAM_IDLE);
    return census.cost();
  }

  Cost cost() {
    Simulation simulation = World.current().simulation();
    List<String> names = nodes.stream().map(Node::name).toList();
    long streams =
        simulation.processes().stream()
            .filter(process -> names.contains(process.name()))
            .map(SimProcess::index)
            .mapToLong(index -> simulation.network().streamsUsedSince(index, startNanos))
            .sum();
    Traffic.Volume now = sent();
    double count = nodes.size();
    return new Cost(
        streams / count,
        (now.messages() - before.messages()) / count,
        (now.bytes() - before.bytes()) / count / 1e3,
        (Simulated.nanos() - startNanos) / 1e9);
  }

  private Traffic.Volume sent() {
    long messages = 0;
    long bytes = 0;
    for (Node node : nodes) {
      Traffic traffic = node.traffic();
      messages += traffic.framesSent().messages() + traffic.datagramsSent().messages();
      bytes += traffic.framesSent().bytes() + traffic.datagramsSent().bytes();
    }
    return new Traffic.Volume(messages, bytes);
  }
}
