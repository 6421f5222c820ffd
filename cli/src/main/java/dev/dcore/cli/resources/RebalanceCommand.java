package dev.dcore.cli.resources;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.coordination.resources.ResourcesApi;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore rebalance`.
@Command(
    name = "rebalance",
    description = {
      "Rebalances resources across the nodes now.",
      "The cluster also rebalances automatically, a minute after a node joins."
    })
public final class RebalanceCommand extends AskingCommand {
  @Option(names = "--dry-run", description = "Only shows the planned moves and their reasons.")
  private boolean dryRun;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.lines(
        agents.call(dryRun ? ResourcesApi.PLAN : ResourcesApi.REBALANCE), RebalanceCommand::table);
  }

  private static String table(ResourcesApi.Moves answer) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("RESOURCE", "FROM", "TO", "REASON"));
    for (ResourcesApi.PlannedMove each : answer.moves()) {
      rows.add(
          List.of(
              each.name(), Output.orDash(each.from()), Output.orDash(each.to()), each.reason()));
    }
    return rows.size() == 1 ? "nothing has to move\n" : Output.table(rows);
  }
}
