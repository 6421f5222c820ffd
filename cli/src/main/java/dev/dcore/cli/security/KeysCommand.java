package dev.dcore.cli.security;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.node.api.None;
import dev.dcore.node.security.SecurityApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore keyring`.
@Command(
    name = "keyring",
    aliases = "keys",
    description = {
      "Lists and changes the keys that encrypt datagrams.",
      "To replace the key of a running cluster: `dcore keyring install`, which prints a number, "
          + "`dcore keyring use NUMBER`, and later `dcore keyring remove` for the old one."
    },
    subcommands = {
      KeysCommand.ListKeys.class,
      KeysCommand.Install.class,
      KeysCommand.Use.class,
      KeysCommand.Remove.class
    })
public final class KeysCommand extends CommandGroup {
  /// A member that does not answer is waited for.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  KeysCommand() {
    super("choose a command: list, install, use or remove");
  }

  /// `dcore keyring list`.
  @Command(name = "list", description = "Lists the keys, and which members have them.")
  static final class ListKeys extends SecurityCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          call(agents.any().within(TIMEOUT), SecurityApi.KEYS, None.NONE), ListKeys::text);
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
      description = "Makes another key and gives it to all members; prints its number.")
  static final class Install extends SecurityCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          call(agents.any().within(TIMEOUT), SecurityApi.INSTALL_KEY, None.NONE),
          key -> String.valueOf(key.number()));
    }
  }

  /// `dcore keyring use`.
  @Command(name = "use", description = "Encrypts with this key; all members must have it.")
  static final class Use extends SecurityCommand {
    @Parameters(index = "0", paramLabel = "NUMBER", description = "Number of the key.")
    private int number;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          call(
              agents.any().within(TIMEOUT), SecurityApi.USE_KEY, new SecurityApi.KeyNumber(number)),
          _ -> "key " + number + " is used");
    }
  }

  /// `dcore keyring remove`.
  @Command(name = "remove", description = "Forgets a key that is not used.")
  static final class Remove extends SecurityCommand {
    @Parameters(index = "0", paramLabel = "NUMBER", description = "Number of the key.")
    private int number;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          call(
              agents.any().within(TIMEOUT),
              SecurityApi.REMOVE_KEY,
              new SecurityApi.KeyNumber(number)),
          _ -> "key " + number + " is removed");
    }
  }
}
