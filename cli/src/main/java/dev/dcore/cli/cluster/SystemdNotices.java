package dev.dcore.cli.cluster;

import dev.dcore.io.internal.net.NotifySocket;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.metrics.Health;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Notifies systemd when an agent has started, and sends watchdog keep-alives while the node's
/// event loop responds.
///
/// An agent is reported as started once it is [ready][Health#ready], so a rolling restart moves to
/// the next machine only after this agent has caught up. An agent that is creating its first
/// replica waits only briefly, because its peers may not be installed yet. If it finds meanwhile
/// that it replaces a voter, a majority depends on it, and it waits like any other.
final class SystemdNotices {
  private static final Duration READINESS_PERIOD = Duration.ofMillis(500);

  /// How long an agent with an empty directory looks for a vote that belongs to its name.
  private static final long FIRST_START_NANOS = Duration.ofSeconds(5).toNanos();

  /// Number of liveness checks per watchdog timeout, so that a few can fail under load without
  /// systemd killing the agent.
  private static final int CHECKS_PER_WATCHDOG = 6;

  /// Maximum length of the status text. systemd drops a notice of more than 4 KiB, and a character
  /// takes up to three bytes.
  private static final int STATUS_CHARS_MAX = 1_000;

  private final @Nullable String address;

  /// systemd's watchdog timeout, or zero if the watchdog is disabled.
  private final Duration watchdog;

  private final boolean hadReplica;
  private boolean warned;

  /// Must be called before the node starts, because it checks whether the data directory already
  /// holds a replica.
  SystemdNotices(Map<String, String> environment, Path dataDirectory) {
    String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
    String micros = environment.getOrDefault("WATCHDOG_USEC", "");
    this.address = socket.isEmpty() ? null : socket;
    this.watchdog =
        Duration.of(micros.matches("\\d{1,15}") ? Long.parseLong(micros) : 0, ChronoUnit.MICROS);
    this.hadReplica = address != null && hasReplica(dataDirectory);
  }

  private static boolean hasReplica(Path dataDirectory) {
    try {
      return !Node.findVoters(dataDirectory).isEmpty();
    } catch (IOException _) {
      return true; // The node will hit the same error at startup and report it.
    }
  }

  /// Sends notices until the node is down. Does nothing unless systemd asked for them.
  void start(Node node) {
    if (address != null) {
      NotifySocket socket = new NotifySocket(address);
      Thread.ofPlatform().daemon().name("dcore-systemd").start(() -> run(node, socket));
    }
  }

  private void run(Node node, NotifySocket socket) {
    try {
      awaitReadiness(node, socket);
      while (!watchdog.isZero() && node.phase() != Phase.DOWN) {
        if (Health.live(node).ok()) {
          var _ = send(socket, "WATCHDOG=1");
        }
        Thread.sleep(watchdog.dividedBy(CHECKS_PER_WATCHDOG));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitReadiness(Node node, NotifySocket socket) throws InterruptedException {
    long startNanos = System.nanoTime();
    boolean isNew = !hadReplica && node.group().isPresent();
    while (node.phase() != Phase.DOWN) {
      Health health = Health.ready(node);
      if (health.ok() && send(socket, "READY=1\nSTATUS=running")) {
        return;
      }
      if (!health.ok() && Health.live(node).ok()) {
        String why = ShownText.of(String.join("; ", health.reasons())).replace('\n', ' ');
        String status = why.substring(0, Math.min(why.length(), STATUS_CHARS_MAX));
        isNew = isNew && !replacesVoter(node);
        String started =
            isNew && System.nanoTime() - startNanos > FIRST_START_NANOS ? "READY=1\n" : "";
        var _ = send(socket, started + "WATCHDOG=1\nSTATUS=not ready: " + status);
      }
      Thread.sleep(READINESS_PERIOD);
    }
  }

  private static boolean replacesVoter(Node node) {
    return node.ask(new VotersReport.Ask())
        .thenApply(
            it ->
                !it.pendingVote().isEmpty()
                    || it.missing().stream().anyMatch(voter -> voter.name().equals(node.name())))
        .exceptionally(_ -> false) // The node has stopped.
        .join();
  }

  /// Sends a notice to systemd, and returns whether that succeeded.
  private boolean send(NotifySocket socket, String notice) {
    try {
      socket.send(notice);
      return true;
    } catch (IOException e) {
      if (!warned) {
        warned = true;
        // Print this even with --quiet, so that the journal shows why systemd is still waiting.
        System.err.println("dcore: systemd cannot be notified: " + e.getMessage());
      }
      return false;
    }
  }
}
