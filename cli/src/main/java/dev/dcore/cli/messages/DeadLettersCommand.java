package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.node.api.Caller;
import dev.dcore.node.api.Endpoint;
import dev.dcore.node.messaging.MessagingApi;
import dev.dcore.node.messaging.MessagingApi.Dead;
import dev.dcore.node.messaging.MessagingApi.DeadPage;
import dev.dcore.node.messaging.MessagingApi.ListDead;
import dev.dcore.node.messaging.MessagingApi.Numbered;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore dead-letters`.
@Command(
    name = "dead-letters",
    description = {
      "Lists messages that were given up, and sends them again.",
      "Each agent has those that were sent through it."
    },
    subcommands = {
      DeadLettersCommand.ListLetters.class,
      DeadLettersCommand.Retry.class,
      DeadLettersCommand.Delete.class
    })
public final class DeadLettersCommand extends CommandGroup {
  DeadLettersCommand() {
    super("choose a command: list, retry or delete");
  }

  /// `dcore dead-letters list`.
  @Command(name = "list", description = "Lists the messages and why they were given up.")
  static final class ListLetters extends AskingCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "How many messages at most, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "NUMBER",
        defaultValue = "0",
        description = "Continues after this message, the last of the page before.")
    private long after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return AgentOptions.ask(
          agents.any(),
          agent ->
              output.lines(
                  Caller.of(agent).call(MessagingApi.DEAD_LETTERS, new ListDead(after, limit)),
                  ListLetters::text),
          AgentOptions::refused);
    }

    private static String text(DeadPage listed) {
      List<Dead> letters = listed.letters();
      if (letters.isEmpty()) {
        return "no dead letters found\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NUMBER", "TO", "CHANNEL", "MESSAGE", "REASON"));
      for (Dead letter : letters) {
        String reason = letter.reason();
        rows.add(
            List.of(
                Long.toString(letter.number()),
                letter.to(),
                letter.channel(),
                MessageText.of(letter.body()),
                letter.unsure() ? reason + "; it may have been handled" : reason));
      }
      String more = "there are more: continue with --after " + letters.getLast().number() + "\n";
      return Output.table(rows) + (listed.more() ? more : "");
    }
  }

  /// A command about one message.
  abstract static class OfOne extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NUMBER", description = "Its number, from `list`.")
    private long number;

    int ask(Endpoint<Numbered, Numbered> endpoint, String done)
        throws CommandFailed, InterruptedException {
      return AgentOptions.ask(
          agents.any(),
          agent ->
              output.line(
                  Caller.of(agent).call(endpoint, new Numbered(number)),
                  said -> done + " message " + said.number()),
          AgentOptions::refused);
    }
  }

  /// `dcore dead-letters retry`.
  @Command(name = "retry", description = "Sends a message again.")
  static final class Retry extends OfOne {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(MessagingApi.RETRY, "sent again as");
    }
  }

  /// `dcore dead-letters delete`.
  @Command(name = "delete", description = "Deletes a message.")
  static final class Delete extends OfOne {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(MessagingApi.DISCARD, "deleted");
    }
  }
}
