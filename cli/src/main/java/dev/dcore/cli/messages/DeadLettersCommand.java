package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.NextPage;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.MessagingApi.Dead;
import dev.dcore.node.internal.messaging.MessagingApi.DeadPage;
import dev.dcore.node.internal.messaging.MessagingApi.ListDead;
import dev.dcore.node.internal.messaging.MessagingApi.Numbered;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore dead-letters`.
@Command(
    name = "dead-letters",
    description = {
      "Manages undeliverable reliable messages, not jobs.",
      "A dead letter is stored by the agent through which the message was sent.",
      "For dead jobs, see `dcore queue list QUEUE --dead`."
    },
    subcommands = {
      DeadLettersCommand.ListLetters.class,
      DeadLettersCommand.Retry.class,
      DeadLettersCommand.Delete.class
    })
public final class DeadLettersCommand extends CommandGroup {
  /// `dcore dead-letters list`.
  @Command(name = "list", description = "Lists dead letters and why their delivery failed.")
  static final class ListLetters extends AskingCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "Maximum number of messages, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "NUMBER",
        defaultValue = "0",
        description = "Starts after this message, the last one on the previous page.")
    private long after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      agents.options().refuseSeveral();
      var list = new ListDead(after, limit);
      return output.lines(
          AgentCalls.callVerbatim(agents.any(), MessagingApi.DEAD_LETTERS, list),
          ListLetters::text);
    }

    private static String text(DeadPage page) {
      List<Dead> letters = page.letters();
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
      String more = NextPage.after(String.valueOf(letters.getLast().number()));
      return Output.table(rows) + (page.more() ? more : "");
    }
  }

  /// The base class of the commands that act on a single dead letter.
  abstract static class SingleLetterCommand extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NUMBER",
        description = "The message number, as shown by `list`.")
    private long number;

    int ask(Endpoint<Numbered, Numbered> endpoint, String verb)
        throws CommandFailed, InterruptedException {
      agents.options().refuseSeveral(); // Each agent numbers its own messages.
      return output.line(
          AgentCalls.callVerbatim(agents.any(), endpoint, new Numbered(number)),
          reply -> verb + " message " + reply.number());
    }
  }

  /// `dcore dead-letters retry`.
  @Command(name = "retry", description = "Resends a dead letter.")
  static final class Retry extends SingleLetterCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(MessagingApi.RETRY, "resent as");
    }
  }

  /// `dcore dead-letters delete`.
  @Command(name = "delete", description = "Deletes a dead letter.")
  static final class Delete extends SingleLetterCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(MessagingApi.DISCARD, "deleted");
    }
  }
}
