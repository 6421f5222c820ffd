package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.swim.SwimInput;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.Join;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore join`: tells a running agent to join another cluster, and waits until it has been
/// admitted.
@Command(
    name = "join",
    description = {
      "Joins a running agent to another cluster.",
      "Waits until the agent is a member. The members of its old cluster join too, so the "
          + "two clusters merge."
    })
public final class JoinCommand extends AskingCommand {
  /// Maximum time to wait for the join. A running member normally answers in milliseconds.
  private static final Duration LIMIT = SwimInput.Join.RETRIED_FOR;

  @Parameters(
      paramLabel = "HOST:PORT",
      arity = "1",
      description = "Address of any member of the other cluster.")
  private String member = "";

  private record Joined(String name, String with) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(agents.one(), this::join, AgentCalls::refused);
  }

  private int join(AdminClient agent) throws IOException, CommandFailed {
    Caller caller = Caller.of(agent);
    try (Events<Change> events = caller.stream(MembersApi.CHANGES, None.NONE)) {
      List<String> asked = caller.call(MembersApi.JOIN, new Join(member)).asked();
      String found = await(agent.name(), events, asked);
      if (found == null) {
        throw new CommandFailed(
            member
                + " did not admit "
                + agent.name()
                + " within "
                + LIMIT.toSeconds()
                + " s: check that a member is listening there");
      }
      return output.line(
          new Joined(agent.name(), found),
          joined -> joined.name() + " has joined " + joined.with());
    }
  }

  /// Waits until the agent sees a live member at one of the addresses that it contacted.
  ///
  /// @return the name of that member, or null on timeout
  private static @Nullable String await(String name, Events<Change> events, List<String> asked)
      throws CommandFailed, IOException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (Change change = events.next(deadline); change != null; change = events.next(deadline)) {
      if (change.kind().equals("join-refused")) {
        throw new CommandFailed(name + " cannot join: " + Output.shown(change).reason());
      }
      for (MemberInfo each : change.described()) {
        if (each.alive() && asked.contains(each.address())) {
          return each.name();
        }
      }
    }
    return null;
  }
}
