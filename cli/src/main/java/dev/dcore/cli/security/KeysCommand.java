package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.security.SecurityApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore keyring`.
@Command(
    name = "keyring",
    description = {
      "Lists and rotates the keys that encrypt datagrams.",
      "To rotate the key of a running cluster, run `dcore keyring install`, then `dcore "
          + "keyring use NUMBER` with the number it prints. Later, run `dcore keyring remove` for "
          + "the old key."
    },
    subcommands = {
      KeysCommand.ListKeys.class,
      KeysCommand.Install.class,
      KeysCommand.Use.class,
      KeysCommand.Remove.class
    })
public final class KeysCommand extends CommandGroup {
  /// Request timeout. It is long because the agent waits for unresponsive members.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// `dcore keyring list`.
  @Command(name = "list", description = "Lists the keys and the members that have each one.")
  static final class ListKeys extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          AgentCalls.callVerbatim(agents.any().within(TIMEOUT), SecurityApi.KEYS, None.NONE),
          ListKeys::text);
    }

    private static String text(SecurityApi.KeyList answer) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("KEY", "USED", "MEMBERS", "MISSING"));
      for (SecurityApi.Key key : answer.keys()) {
        List<String> missing = key.missing();
        rows.add(
            List.of(
                String.valueOf(key.number()),
                key.used() ? "yes" : "no",
                String.valueOf(key.members().size()),
                missing.isEmpty() ? "-" : String.join(", ", missing)));
      }
      return Output.table(rows);
    }
  }

  /// `dcore keyring install`.
  @Command(
      name = "install",
      description = "Generates a key, distributes it to all members, and prints its number.")
  static final class Install extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(agents.any().within(TIMEOUT), SecurityApi.INSTALL_KEY, None.NONE),
          key -> String.valueOf(key.number()));
    }
  }

  /// `dcore keyring use`.
  @Command(
      name = "use",
      description = "Switches encryption to this key. All members must already have it.")
  static final class Use extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NUMBER", description = "The key number.")
    private int number;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(
              agents.any().within(TIMEOUT), SecurityApi.USE_KEY, new SecurityApi.KeyNumber(number)),
          _ -> "key " + number + " is now in use");
    }
  }

  /// `dcore keyring remove`.
  @Command(name = "remove", description = "Removes a key that is not in use.")
  static final class Remove extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NUMBER", description = "The key number.")
    private int number;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(
              agents.any().within(TIMEOUT),
              SecurityApi.REMOVE_KEY,
              new SecurityApi.KeyNumber(number)),
          _ -> "removed key " + number);
    }
  }
}
