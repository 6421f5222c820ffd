package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.messaging.MessagingApi.Message;
import dev.dcore.node.internal.messaging.MessagingApi.Notice;
import dev.dcore.node.internal.messaging.RemoteSubscriber;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore subscribe`.
@Command(
    name = "subscribe",
    description = {
      "Prints a topic's messages as they arrive at an agent.",
      "Runs until Ctrl-C, or until that agent stops.",
      "With --as or --from, reads messages published with --durable, including earlier "
          + "ones, and fails over if the agent stops."
    })
public final class SubscribeCommand extends AskingCommand {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
  private String topic = "";

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Subscriber name. Resumes after the last message printed under this name.")
  private @Nullable String name;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = StartConverter.class,
      description =
          "Where to start: `start`, an age such as 1h, or a time such as 2026-12-21T10:00.")
  private @Nullable Instant from;

  @Option(
      names = "--idle",
      paramLabel = "TIME",
      description = "With --as or --from: exits after this long without a message.")
  private @Nullable Duration idle;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (name != null || from != null) {
      return new DurableMessages(output, topic, name).print(agents, from, idle);
    }
    if (idle != null) {
      throw CommandFailed.usage("--idle is for durable topics: add --as NAME or --from start");
    }
    RemoteSubscriber messages = new RemoteSubscriber(Scheduler.SYSTEM, topic);
    try (Interrupts _ = Interrupts.to(() -> stop(messages))) {
      return AgentCalls.ask(
          agents.any(),
          agent -> {
            messages.read(
                Caller.of(agent),
                notice ->
                    Output.next(output.json() ? Output.json(notice) : text(Output.shown(notice))));
            return 0;
          });
    }
  }

  private static int stop(RemoteSubscriber messages) {
    messages.stop(DurableMessages.STOP_TIME);
    return 0;
  }

  /// Formats a notice for printing. A notice without a message confirms the subscription.
  private String text(Notice notice) {
    Message message = notice.message();
    if (message == null) {
      return notice.name() + " is subscribed to " + ShownText.of(topic);
    }
    String lost = message.lost() == 0 ? "" : message.lost() + " messages were lost\n";
    return lost + message.from() + ": " + MessageText.ofOneLine(message.body());
  }
}
