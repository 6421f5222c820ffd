package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.MessagingApi.Ask;
import dev.dcore.node.internal.messaging.MessagingApi.Question;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore request`.
@Command(
    name = "request",
    description = {
      "Sends a request to one member and prints its reply.",
      "Every agent handles echo, uptime and version. Programs can add their own handlers.",
      "A protocol's questions are named like their records, such as Abd.Read."
    })
public final class RequestCommand extends AskingCommand {
  /// Extra time for the round trip between this command and the agent.
  static final Duration SLACK = Duration.ofSeconds(5);

  @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's name or ID.")
  private String member = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The message name, which selects the handler.")
  private String name = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "MESSAGE",
      description = "Text, or a JSON object or array.")
  private String message = "";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "How long to wait for the reply (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    var ask = new Ask(member, new Question(name, timeout, MessageText.bytes(message)));
    var answered =
        AgentCalls.ask(
            agents.any().within(timeout.plus(SLACK)),
            agent -> Caller.of(agent).call(MessagingApi.REQUEST, ask),
            refused ->
                new CommandFailed(member + " did not answer: " + refused.getMessage(), refused));
    return output.line(answered, shown -> MessageText.of(shown.answer()));
  }
}
