package dev.dcore.cli.members;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.node.admin.AdminClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore monitor`: prints membership changes and events as they happen.
@Command(
    name = "monitor",
    description = {
      "Streams membership changes and events.",
      "Runs until Ctrl-C. If the contacted agent stops, fails over to another agent and "
          + "prints that agent's view of the members. With --agent, it exits instead."
    })
public final class MonitorCommand extends AskingCommand {
  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Exits after this time, such as 30s or 5m.")
  private @Nullable Duration time;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    Duration limit = time;
    long deadline = limit == null ? Long.MAX_VALUE : System.nanoTime() + limit.toNanos();
    try (Interrupts _ = Interrupts.to(() -> 0)) {
      AdminClient agent = agents.any();
      LiveView view = new LiveView(agents, output.json(), () -> false, deadline);
      // If the user did not select particular agents, the view handles failover itself.
      if (!agents.hasSingleTarget() && !agents.options().listsSeveral()) {
        return view.show();
      }
      // `follow` returns the reason when the stream fails, or null at the deadline.
      String failureReason = view.follow(agent);
      // Back off between attempts. An agent that is short of memory may answer but refuse the
      // stream, which would otherwise cause a busy loop.
      Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
      while (failureReason != null
          && agents.options().listsSeveral()
          && System.nanoTime() < deadline) {
        System.err.println(agent.name() + " stopped answering: " + failureReason);
        Thread.sleep(backoff.next());
        // Prefer any agent other than the one that just failed.
        agent = agents.any(agent.name());
        failureReason = view.follow(agent);
      }
      if (failureReason == null) {
        return 0;
      }
      throw new CommandFailed(
          "the agent "
              + agent.name()
              + " stopped answering ("
              + failureReason
              + "): name another with --agent");
    }
  }
}
