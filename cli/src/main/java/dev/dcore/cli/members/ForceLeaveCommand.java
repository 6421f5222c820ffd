package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.ForcedToLeave;
import dev.dcore.node.internal.members.MembersApi.OfMember;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore force-leave`.
@Command(
    name = "force-leave",
    description = {
      "Marks a permanently dead member as having left.",
      "The other members stop waiting for it to return. A member that is still alive "
          + "refutes this and stays in the cluster.",
      "It still counts as a replica, and keeps its services: see `dcore write-off`."
    })
public final class ForceLeaveCommand extends AskingCommand {
  /// The command's output: the member's name, and the state that it had before the command.
  private record Marked(String forcedToLeave, String before) {}

  @Parameters(paramLabel = "NODE", description = "The member's name or ID.")
  private String node = "";

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agents.any(node),
        agent -> {
          ForcedToLeave answer = Caller.of(agent).call(MembersApi.FORCE_LEAVE, new OfMember(node));
          return output.line(
              new Marked(answer.member().name(), answer.before()),
              marked -> text(marked.forcedToLeave(), marked.before()));
        },
        refused ->
            refused.code() == ErrorCode.NOT_FOUND
                ? AgentCalls.unknownMember(refused)
                : AgentCalls.refused(refused));
  }

  static String text(String name, String before) {
    return switch (before) {
      case "dead" -> name + " is marked as left";
      case "left" -> name + " had already left";
      default ->
          name
              + " was "
              + before
              + ": if it is alive, it will refute this and stay a member; to stop it, run "
              + "`dcore leave --agent "
              + name
              + "`";
    };
  }
}
