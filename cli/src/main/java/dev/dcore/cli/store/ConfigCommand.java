package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Terminal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.ChangeInfo;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.Listed;
import dev.dcore.node.internal.endpoints.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore config`.
@Command(
    name = "config",
    description = {
      "Shows and changes the cluster's shared configuration.",
      "A change takes effect on all members, or on none if a program that uses the key rejects it."
    },
    subcommands = {
      ConfigCommand.Set.class,
      ConfigCommand.Get.class,
      ConfigCommand.ListKeys.class,
      ConfigCommand.History.class,
      ConfigCommand.Rollback.class,
      ConfigCommand.Delete.class,
      ConfigCommand.Purge.class
    })
public final class ConfigCommand extends CommandGroup {
  /// The base class of the subcommands. They can call any agent, because all agents share the
  /// configuration.
  abstract static class Subcommand extends AskingCommand {
    final <Q, A> A ask(Endpoint<Q, A> endpoint, Q request)
        throws CommandFailed, InterruptedException {
      return agents.callShared(endpoint, request);
    }
  }

  /// The base class of the subcommands that take a key as their first argument.
  abstract static class KeySubcommand extends Subcommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "The configuration key, up to 200 characters.")
    String key = "";
  }

  /// `dcore config set`.
  @Command(
      name = "set",
      description = {
        "Sets the value of a key.",
        "It replaces the whole value: a field that you leave out returns to its default.",
        "Returns once the value is in effect. If a member rejects it, nothing changes and "
            + "the command exits 1 with the member's name and reason."
      })
  static final class Set extends KeySubcommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VALUE",
        description =
            "The value, up to 512 KiB. Pass '' for an empty value. If omitted or `-`, it is "
                + "read from standard input.")
    private @Nullable String value;

    @Option(names = "--file", paramLabel = "FILE", description = "Reads the value from a file.")
    private @Nullable Path file;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      byte[] bytes = bytes();
      if (bytes.length > ConfigurationApi.VALUE_BYTES_MAX) {
        throw CommandFailed.usage(
            "the value has more than "
                + (ConfigurationApi.VALUE_BYTES_MAX >> 10)
                + " KiB; nothing was changed");
      }
      return output.line(
          ask(ConfigurationApi.PUT, new ConfigurationApi.Put(key, user(), bytes)),
          set -> "set " + ShownText.of(key) + ", change " + set.change().number());
    }

    private byte[] bytes() throws CommandFailed {
      String argument = value;
      Path valueFile = file;
      if (argument != null && valueFile != null) {
        throw CommandFailed.usage("give a value or --file, not both");
      }
      if (argument != null && !argument.equals("-")) {
        return argument.getBytes(StandardCharsets.UTF_8);
      }
      if (valueFile == null && Terminal.INPUT.isOne()) {
        System.err.println("dcore: type the value, and end it with Ctrl-D on a line of its own");
      }
      try (InputStream in = valueFile == null ? System.in : Files.newInputStream(valueFile)) {
        byte[] bytes = in.readNBytes(ConfigurationApi.VALUE_BYTES_MAX + 1);
        if (bytes.length == 0 && valueFile == null) {
          throw CommandFailed.usage(
              "no value was given, and standard input is empty: pass '' to set an empty value");
        }
        return bytes;
      } catch (NoSuchFileException e) {
        throw new CommandFailed("there is no file " + valueFile, e);
      } catch (IOException e) {
        throw new CommandFailed("the value cannot be read: " + e.getMessage(), e);
      }
    }
  }

  /// `dcore config get`.
  @Command(
      name = "get",
      description = {
        "Prints the value of a key; exits 1 if it is not set.",
        "Writes the value's exact bytes when the output is a file or pipe."
      })
  static final class Get extends KeySubcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return print(ask(ConfigurationApi.GET, new ConfigurationApi.Key(key)));
    }

    private int print(ConfigurationApi.Version found) {
      if (output.json()) {
        System.out.println(Output.json(found));
      } else {
        byte[] bytes = Objects.requireNonNullElse(found.value(), new byte[0]);
        System.out.writeBytes(Terminal.OUTPUT.isOne() ? KvCommand.Get.shown(bytes) : bytes);
      }
      return 0;
    }
  }

  /// `dcore config list`.
  @Command(name = "list", description = "Lists all keys and their values, in order.")
  static final class ListKeys extends Subcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          ask(ConfigurationApi.LIST, new ConfigurationApi.ListKeys(false)), ListKeys::text);
    }

    private static String text(ConfigurationApi.Keys listed) {
      List<Listed> keys = listed.keys();
      if (keys.isEmpty()) {
        return "the configuration is empty\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("KEY", "CHANGE", "BY", "TIME", "VALUE"));
      for (Listed each : keys) {
        ChangeInfo change = each.version().change();
        rows.add(List.of(change.key(), number(change), change.by(), time(change), value(each)));
      }
      return Output.table(rows);
    }
  }

  /// `dcore config history`.
  @Command(
      name = "history",
      description = "Lists the last 20 changes to a key, including rejected ones.")
  static final class History extends KeySubcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          ask(ConfigurationApi.HISTORY, new ConfigurationApi.Key(key)), History::text);
    }

    private static String text(ConfigurationApi.History history) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("CHANGE", "TIME", "BY", "RESULT", "VALUE"));
      for (Listed each : history.changes()) {
        ChangeInfo change = each.version().change();
        rows.add(List.of(number(change), time(change), change.by(), result(change), value(each)));
      }
      return Output.table(rows);
    }

    private static String result(ChangeInfo change) {
      Long restored = change.restored();
      return change.refusedBy() != null
          ? "refused by " + change.refusedBy() + ": " + change.reason()
          : change.deleted()
              ? "deleted"
              : restored == null ? "set" : "rolled back to change " + restored;
    }
  }

  /// `dcore config rollback`.
  @Command(
      name = "rollback",
      description = {
        "Restores a key's previous value.",
        "Members can reject a rollback like any other change."
      })
  static final class Rollback extends KeySubcommand {
    @Option(
        names = "--to",
        paramLabel = "N",
        description = "The change to roll back to, as numbered by `dcore config history`.")
    private @Nullable Long to;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          ask(ConfigurationApi.ROLLBACK, new ConfigurationApi.Rollback(key, to, user())),
          result ->
              "rolled back "
                  + ShownText.of(key)
                  + " to change "
                  + result.change().restored()
                  + ", recorded as change "
                  + result.change().number());
    }
  }

  /// `dcore config delete`.
  @Command(
      name = "delete",
      description = {
        "Unsets a key, so that programs use their defaults.",
        "Exits 1 if the key is not set. Undo it with `dcore config rollback`.",
        "If the store or a quota is full, it also removes the key's history, and cannot be undone."
      })
  static final class Delete extends KeySubcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var deleted = ask(ConfigurationApi.DELETE, new ConfigurationApi.Delete(key, user()));
      if (isOnlyChangeInHistory(deleted.change())) {
        System.err.println(
            "warning: the store or a quota was full, so the key's history is removed too");
      }
      return output.line(deleted, _ -> "deleted " + ShownText.of(key));
    }

    private boolean isOnlyChangeInHistory(ChangeInfo deletion) throws InterruptedException {
      try {
        return ask(ConfigurationApi.HISTORY, new ConfigurationApi.Key(key)).changes().stream()
            .allMatch(each -> each.version().change().equals(deletion));
      } catch (CommandFailed _) {
        return false; // The deletion has succeeded, so the command must too.
      }
    }
  }

  /// `dcore config purge`.
  @Command(
      name = "purge",
      description = {
        "Permanently deletes a key's history, to free space.",
        "The current value is kept."
      })
  static final class Purge extends Subcommand {
    record PurgedKeys(List<String> keys) {}

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "KEY",
        description = "The configuration key, up to 200 characters.")
    private @Nullable String key;

    @Option(names = "--deleted", description = "Purges all keys that have no value.")
    private boolean deleted;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (deleted == (key != null)) {
        throw CommandFailed.usage("give either a key or --deleted");
      }
      return key == null ? purgeDeleted() : purge(key);
    }

    private int purgeDeleted() throws CommandFailed, InterruptedException {
      List<Listed> listed = ask(ConfigurationApi.LIST, new ConfigurationApi.ListKeys(true)).keys();
      List<String> purged = new ArrayList<>();
      CommandFailed denied = null;
      for (Listed each : listed) {
        String name = each.version().change().key();
        try {
          if (ask(ConfigurationApi.PURGE, new ConfigurationApi.Key(name)).removed() > 0) {
            purged.add(name);
          }
        } catch (CommandFailed e) {
          if (e.code() == ErrorCode.PERMISSION_DENIED) {
            denied = e; // A team's own keys may follow.
          } else if (e.code() != ErrorCode.NOT_FOUND) { // A key that was never set has no history.
            throw e;
          }
        }
      }
      if (denied != null) {
        throw new CommandFailed(
            "purged only " + purged.size() + " of the keys: " + denied.getMessage(), denied);
      }
      return output.line(
          new PurgedKeys(purged),
          _ -> "purged " + purged.size() + (purged.size() == 1 ? " key" : " keys"));
    }

    private int purge(String key) throws CommandFailed, InterruptedException {
      return output.line(
          ask(ConfigurationApi.PURGE, new ConfigurationApi.Key(key)),
          result ->
              "removed %s %s of %s"
                  .formatted(
                      result.removed(),
                      result.removed() == 1 ? "change" : "changes",
                      ShownText.of(key)));
    }
  }

  /// Returns the user name to record in a key's history, if it is known.
  private static @Nullable String user() {
    String name = System.getProperty("user.name");
    return name == null || name.isBlank() || name.equals("?") ? null : name;
  }

  private static String number(ChangeInfo change) {
    return Long.toString(change.number());
  }

  private static String time(ChangeInfo change) {
    return change.at().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// Formats a value for a table, without the byte-order mark and final line break that editors
  /// add.
  private static String value(Listed listed) {
    byte[] value = listed.version().value();
    if (value == null) {
      return "-";
    }
    String text = Texts.ofValid(value);
    return KvCommand.value(
        text == null ? value : TypedText.word(text).getBytes(StandardCharsets.UTF_8));
  }
}
