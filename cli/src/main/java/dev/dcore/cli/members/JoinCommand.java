package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore join`.
@Command(
    name = "join",
    description = {
      "Makes a running agent join another agent's cluster.",
      "Waits until it is a member. The members of its old cluster come along: two "
          + "clusters become one."
    })
public final class JoinCommand extends AskingCommand {
  /// A running member answers in milliseconds.
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @Parameters(
      paramLabel = "HOST:PORT",
      arity = "1",
      description = "Address of a member of that cluster.")
  private String member = "";

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentOptions.ask(agents.one(), this::join, AgentOptions::refused);
  }

  private int join(AdminClient agent) throws IOException, CommandFailed {
    try (AdminClient.Events events = agent.stream("/v1/events")) {
      List<String> asked = agent.post("/v1/join", "member", member).texts("asked");
      String found = await(agent.name(), events, asked);
      if (found == null) {
        throw new CommandFailed(
            member
                + " did not let "
                + agent.name()
                + " in within "
                + LIMIT.toSeconds()
                + " s: see whether a member listens there");
      }
      return output.line(
          new JsonObject().with("name", agent.name()).with("with", found),
          _ -> agent.name() + " has joined " + found);
    }
  }

  private static @Nullable String await(String name, AdminClient.Events events, List<String> asked)
      throws CommandFailed, IOException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (String line = events.next(deadline); line != null; line = events.next(deadline)) {
      JsonObject event = JsonObject.parse(line);
      if (event.text("kind").equals("join-refused")) {
        throw new CommandFailed(name + " cannot join: " + event.text("reason"));
      }
      Optional<MemberRow> found =
          members(event).stream()
              .filter(each -> each.alive() && asked.contains(each.address()))
              .findFirst();
      if (found.isPresent()) {
        return found.get().name();
      }
    }
    return null;
  }

  /// A resync has `members`, a change of one has `member`, and other events have neither.
  private static List<MemberRow> members(JsonObject event) throws IOException {
    List<MemberRow> members = new ArrayList<>();
    if (event.containsKey("members")) {
      members.addAll(MemberRow.listOf(event.list("members")));
    }
    if (event.containsKey("member")) {
      members.add(MemberRow.of(event.object("member")));
    }
    return members;
  }
}
