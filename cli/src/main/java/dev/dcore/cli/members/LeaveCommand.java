package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.Leaving;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;

/// `dcore leave`.
@Command(
    name = "leave",
    description = {
      "Makes an agent leave the cluster and shut down gracefully.",
      "The other members see that it left, and do not treat it as a failure."
    })
public final class LeaveCommand extends AskingCommand {
  /// Maximum time to wait for the agent to exit. It exceeds the slowest graceful shutdown.
  private static final Duration TIMEOUT = Duration.ofSeconds(65);

  private record Left(String left) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agents.one(),
        agent -> {
          Leaving leaving = Caller.of(agent).call(MembersApi.LEAVE);
          awaitGone(agent);
          return output.line(new Left(leaving.leaving()), left -> left.left() + " has left");
        });
  }

  private static void awaitGone(AdminClient agent) throws CommandFailed, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      try {
        var _ = Caller.of(agent).call(MembersApi.STATUS);
        Thread.sleep(Duration.ofMillis(50));
      } catch (IOException _) {
        return;
      }
    }
    throw new CommandFailed(
        agent.name() + " was asked to leave but is still running; look at its log");
  }
}
