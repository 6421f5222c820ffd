package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.Messages;
import dev.dcore.node.api.Caller;
import dev.dcore.node.messaging.MessagingApi;
import dev.dcore.node.topics.TopicApi;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore publish`, and `dcore send`, which publishes to one member.
@Command(
    name = "publish",
    description = {
      "Sends a message to all subscribers of a topic.",
      "Those that subscribe later do not get it, unless it is kept."
    })
public final class PublishCommand extends AskingCommand {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "MESSAGE", description = "Text, or a JSON object or list.")
  private String message = "";

  @Option(
      names = {"--durable", "--keep"},
      description = {
        "Keeps the message in the store, for `dcore subscribe TOPIC --as NAME`.",
        "Returns when it is on the disks of a majority of the voters."
      })
  private boolean keep;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return keep ? keep() : publish(agents, output, topic, null, message);
  }

  private int keep() throws CommandFailed, InterruptedException {
    return agents.askStore(
        agent ->
            output.line(
                Caller.of(agent)
                    .call(
                        TopicApi.PUBLISH, new TopicApi.Publish(topic, MessageText.bytes(message))),
                kept -> "kept as message " + kept.number()));
  }

  private static int publish(
      AgentOptions agents, Output output, String topic, @Nullable String to, String message)
      throws CommandFailed, InterruptedException {
    return AgentOptions.ask(
        agents.any(),
        agent ->
            output.line(
                Caller.of(agent)
                    .call(
                        MessagingApi.PUBLISH,
                        new MessagingApi.Publish(topic, to, MessageText.bytes(message))),
                sent -> "sent to " + (to == null ? Output.count(sent.members(), "member") : to)),
        AgentOptions::refused);
  }

  /// `dcore send`.
  @Command(
      name = "send",
      description = {
        "Sends a message to one member.",
        "`dcore subscribe inbox --agent MEMBER` prints it there.",
        "With --ttl, it waits on the agent's disk until something reads it."
      })
  public static final class Send extends AskingCommand {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "Name or id of the member.")
    private String member = "";

    @Parameters(
        index = "1",
        paramLabel = "MESSAGE",
        description = "Text, or a JSON object or list.")
    private String message = "";

    @Option(
        names = {"--ttl", "--within"},
        paramLabel = "TIME",
        description = {
          "How long the message waits for its receiver, like 10m or 1d.",
          "After that it is listed by `dcore dead-letters list`."
        })
    private @Nullable Duration within;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (within == null) {
        return publish(agents, output, Messages.INBOX, member, message);
      }
      return AgentOptions.ask(
          agents.any(),
          agent ->
              output.line(
                  Caller.of(agent)
                      .call(
                          MessagingApi.SEND_RELIABLY,
                          new MessagingApi.SendReliably(
                              member, within, MessageText.bytes(message))),
                  kept -> "message " + kept.number() + " is kept for " + member),
          AgentOptions::refused);
    }
  }
}
