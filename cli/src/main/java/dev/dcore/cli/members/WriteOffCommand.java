package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.OfMember;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore write-off`.
@Command(
    name = "write-off",
    description = {
      "Declares that a member is gone for good.",
      "It is marked as left and stops counting as a replica, its service instances are removed, "
          + "and the reliable messages that wait for it become dead letters.",
      "The member can still return, but updates of replicated data that only it had can then be "
          + "lost. To lock it out, run `dcore certs revoke` first."
    })
public final class WriteOffCommand extends AskingCommand {
  @Parameters(paramLabel = "NODE", description = "The name or ID of a member that died or left.")
  private String node = "";

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.line(
        AgentCalls.callVerbatim(agents.any(node), MembersApi.WRITE_OFF, new OfMember(node)),
        done -> done.writtenOff() + " is written off");
  }
}
