package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.MessagingApi.Answers;
import dev.dcore.node.internal.messaging.MessagingApi.AskMany;
import dev.dcore.node.internal.messaging.MessagingApi.Body;
import dev.dcore.node.internal.messaging.MessagingApi.Question;
import dev.dcore.node.internal.messaging.MessagingApi.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore query`.
@Command(
    name = "query",
    description = {
      "Sends a request to many members and prints their replies.",
      "If a member does not reply, prints the other replies and exits 1."
    })
public final class QueryCommand extends AskingCommand {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The message name, which selects the handler.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "MESSAGE",
      description = "Text, or a JSON object or array.")
  private String message = "";

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = "Only members with this tag; repeatable.")
  private List<String> tags = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "How long to wait for replies (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    var query = new AskMany(tags, new Question(name, timeout, MessageText.bytes(message)));
    AdminClient agent = agents.any().within(timeout.plus(RequestCommand.SLACK));
    return print(AgentCalls.callVerbatim(agent, MessagingApi.QUERY, query));
  }

  private int print(Answers response) throws CommandFailed {
    List<Reply> answers = Output.shown(response).answers();
    if (answers.isEmpty()) {
      throw new CommandFailed("no live member has these tags");
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("MEMBER", "ANSWER"));
    boolean allReplied = true;
    for (Reply answer : answers) {
      Body body = answer.body();
      allReplied &= body != null;
      rows.add(
          List.of(
              answer.from(),
              body != null ? MessageText.of(body.answer()) : "no answer: " + answer.error()));
    }
    int exitCode = output.lines(response, _ -> Output.table(rows));
    return allReplied ? exitCode : 1;
  }
}
