package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.SendEvent;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore event`.
@Command(
    name = "event",
    description = {
      "Broadcasts a small event to all members.",
      "Each running member receives it once, within a second or two. `dcore monitor` shows "
          + "events as they arrive."
    })
public final class EventCommand extends AskingCommand {
  private static final int CONFLICT = 409;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name of the event: letters, digits and . _ -")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description = "Text to send, at most 512 bytes in UTF-8.")
  private String payload = "";

  @Option(
      names = "--coalesce",
      description = "Supersedes older events with this name, which may then not be delivered.")
  private boolean coalesce;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    AdminClient client = agents.any();
    byte[] body = payload.getBytes(StandardCharsets.UTF_8);
    return AgentCalls.ask(
        client,
        agent ->
            output.line(
                Caller.of(agent).call(MembersApi.SEND_EVENT, new SendEvent(name, coalesce, body)),
                sent -> sent.origin() + " sent the event " + sent.sent()),
        refused -> {
          String why = client.name() + " did not send the event: " + refused.getMessage();
          return refused.status() == CONFLICT
              ? new CommandFailed(why, refused)
              : CommandFailed.usage(why);
        });
  }
}
