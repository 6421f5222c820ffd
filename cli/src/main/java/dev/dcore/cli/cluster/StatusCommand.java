package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import picocli.CommandLine.Command;

/// `dcore status`.
@Command(name = "status", description = "Shows the process and membership state of each agent.")
public final class StatusCommand extends AskingCommand {
  @Override
  public Integer call() throws CommandFailed {
    // Query the running agents, starting with the one that --agent selects.
    ClusterStatus status = ClusterStatus.collect(agents, agents.namedFirst());
    System.out.print(status.render(output.json(), agents.directory()));
    return 0;
  }
}
