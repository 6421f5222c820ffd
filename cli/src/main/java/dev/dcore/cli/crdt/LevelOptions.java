package dev.dcore.cli.crdt;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.internal.crdt.CrdtApi.Level;
import dev.dcore.node.internal.crdt.CrdtSession;
import dev.dcore.node.internal.remote.StoreAgents;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The `--consistency` and `--timeout` options of `dcore crdt`, as a mixin.
final class LevelOptions {
  /// The maximum value of `--timeout`. This command's request to the agent times out after one
  /// minute, and the agent must stop waiting for other replicas before then.
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(50);

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "Replicas that must take part: one (the default), majority, all or a number.")
  private String consistency = "one";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait for the other replicas (default: 5s).")
  private Duration timeout = CrdtSession.TIMEOUT;

  Level level() throws CommandFailed {
    if (!timeout.isPositive() || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw CommandFailed.usage(
          "--timeout takes a time from 1ms to " + TIMEOUT_MAX.toSeconds() + "s");
    }
    return new Level(consistency().toString(), StoreAgents.roundedUp(timeout));
  }

  boolean isOne() throws CommandFailed {
    return consistency().equals(Consistency.ONE);
  }

  private Consistency consistency() throws CommandFailed {
    try {
      return Consistency.parse(consistency);
    } catch (IllegalArgumentException _) {
      throw CommandFailed.usage("--consistency takes one, majority, all or a number of replicas");
    }
  }
}
