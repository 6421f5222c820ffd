package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.NetworkApi;
import dev.dcore.node.internal.members.NetworkApi.Between;
import dev.dcore.node.internal.members.NetworkApi.RoundTripInfo;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore rtt`.
@Command(
    name = "rtt",
    description = {
      "Shows the round-trip time between two members.",
      "Prints the estimate from network coordinates, and the latest measurement if there is one."
    })
public final class RttCommand extends AskingCommand {
  @Parameters(index = "0", paramLabel = "FROM", description = "The first member's name or ID.")
  private String from = "";

  @Parameters(index = "1", paramLabel = "TO", description = "The second member's name or ID.")
  private String to = "";

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agents.any(),
        agent ->
            output.lines(
                Caller.of(agent).call(NetworkApi.ROUND_TRIP, new Between(from, to)),
                RttCommand::text),
        AgentCalls::unknownMember);
  }

  static String text(RoundTripInfo roundTrip) {
    String pair = roundTrip.from() + " to " + roundTrip.to() + ": ";
    Double estimated = roundTrip.estimatedMillis();
    Double error = roundTrip.error();
    Double measured = roundTrip.measuredMillis();
    String note = roundTrip.note();
    String estimate =
        estimated == null
            ? "no estimate"
            : String.format(
                Locale.ROOT,
                "estimated %.2f ms (give or take %.0f %%)",
                estimated,
                100 * (error == null ? 0 : error));
    String measurement =
        measured == null
            ? "not measured"
            : String.format(Locale.ROOT, "last measured %.2f ms", measured);
    return pair
        + estimate
        + ", "
        + measurement
        + "\n"
        + (note == null ? "" : "Note: " + note + "\n");
  }
}
