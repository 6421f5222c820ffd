package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.topics.TopicApi;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore publish`, and `dcore send`, which publishes to one member.
@Command(
    name = "publish",
    description = {
      "Publishes a message to all subscribers of a topic.",
      "Without --durable, only current subscribers receive it."
    })
public final class PublishCommand extends AskingCommand {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "MESSAGE", description = "Text, or a JSON object or array.")
  private String message = "";

  @Option(
      names = {"--durable", "--keep"},
      description = {
        "Saves the message in the store, where `dcore subscribe TOPIC --as NAME` can read it.",
        "Returns once the message is durable on a majority of the voters."
      })
  private boolean durable;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (!durable) {
      return publish(agents, output, topic, null, message);
    }
    var publish = new TopicApi.Publish(topic, MessageText.bytes(message));
    return output.line(
        agents.callStore(TopicApi.PUBLISH, publish),
        receipt -> "stored as message " + receipt.number());
  }

  private static int publish(
      Agents agents, Output output, String topic, @Nullable String to, String message)
      throws CommandFailed, InterruptedException {
    var publish = new MessagingApi.Publish(topic, to, MessageText.bytes(message));
    return output.line(
        AgentCalls.callVerbatim(agents.any(), MessagingApi.PUBLISH, publish),
        sent -> "sent to " + (to == null ? Output.count(sent.members(), "member") : to));
  }

  /// `dcore send`.
  @Command(
      name = "send",
      description = {
        "Sends a one-way message to a member.",
        "To receive it, run `dcore subscribe inbox --agent MEMBER`.",
        "With --ttl, the sending agent keeps the message on disk until it is read."
      })
  public static final class Send extends AskingCommand {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's name or ID.")
    private String member = "";

    @Parameters(
        index = "1",
        paramLabel = "MESSAGE",
        description = "Text, or a JSON object or array.")
    private String message = "";

    @Option(
        names = {"--ttl", "--within"},
        paramLabel = "TIME",
        description = {
          "How long to keep trying to deliver the message, such as 10m or 1d.",
          "An expired message appears in `dcore dead-letters list`."
        })
    private @Nullable Duration ttl;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (ttl == null) {
        return publish(agents, output, Messages.INBOX, member, message);
      }
      var send = new MessagingApi.SendReliably(member, ttl, MessageText.bytes(message));
      return output.line(
          AgentCalls.callVerbatim(agents.any(), MessagingApi.SEND_RELIABLY, send),
          receipt -> "message " + receipt.number() + " is queued for " + member);
    }
  }
}
