package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.coordination.resources.ResourcesApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.Drain;
import dev.dcore.node.internal.members.MembersApi.Drained;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore drain`.
@Command(
    name = "drain",
    description = {
      "Drains work from an agent, or stops draining it.",
      "A draining agent remains a member. Its resources move to other agents, and all "
          + "members see that it should get no new work."
    })
public final class DrainCommand extends AskingCommand {
  private static final long POLL_MILLIS = 200;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "AGENT",
      description = "The agent to drain (default: the one given by --agent).")
  private @Nullable String name;

  @Option(names = "--off", description = "Stops draining, so that the agent accepts work again.")
  private boolean off;

  @Option(
      names = "--wait",
      description = "Waits until all resources have moved off the agent, and shows progress.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5m",
      description = "How long to wait (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    String named = name;
    AdminClient target = named == null ? agents.one() : agents.named(named);
    return AgentCalls.ask(
        target,
        agent -> {
          Drained answer = Caller.of(agent).call(MembersApi.DRAIN, new Drain(!off));
          if (wait && !off) {
            awaitEmpty(agent, Output.shown(answer.name()));
          }
          return output.line(
              answer,
              done ->
                  done.name()
                      + " is "
                      + done.phase()
                      + (wait && !off ? ", and has no resources" : ""));
        },
        AgentCalls::refused);
  }

  private void awaitEmpty(AdminClient agent, String agentName)
      throws IOException, CommandFailed, InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    long lastReported = -1;
    while (true) {
      long remaining =
          Caller.of(agent).call(ResourcesApi.LIST, new ResourcesApi.Find(null)).resources().stream()
              .filter(each -> agentName.equals(each.owner()))
              .count();
      if (remaining == 0) {
        return;
      }
      if (remaining != lastReported && output.showsProgress()) {
        System.err.println("dcore: " + agentName + " has " + Output.count(remaining, "resource"));
      }
      lastReported = remaining;
      if (System.nanoTime() >= deadlineNanos) {
        throw new CommandFailed(
            agentName
                + " still has "
                + Output.count(remaining, "resource")
                + ": see `dcore resource list`, and `dcore resource explain` for the reasons");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
