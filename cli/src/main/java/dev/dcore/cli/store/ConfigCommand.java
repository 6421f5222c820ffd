package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Terminal;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.base.TypedText;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.api.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore config`.
@Command(
    name = "config",
    description = {
      "Shows and changes the configuration that all members share.",
      "A change takes effect for all members, or for none when a program that uses the key "
          + "refuses it."
    },
    subcommands = {
      ConfigCommand.Set.class,
      ConfigCommand.Get.class,
      ConfigCommand.ListKeys.class,
      ConfigCommand.History.class,
      ConfigCommand.Rollback.class,
      ConfigCommand.Delete.class
    })
public final class ConfigCommand extends CommandGroup {
  ConfigCommand() {
    super("choose a command: set, get, list, history, rollback or delete");
  }

  /// A command that any agent answers.
  abstract static class Asking extends AskingCommand {
    final <T> T ask(AgentOptions.Question<T> question) throws CommandFailed, InterruptedException {
      return AgentOptions.askStore(agents.any(), question);
    }
  }

  /// A command about one key.
  abstract static class OfKey extends Asking {
    @Parameters(index = "0", paramLabel = "KEY", description = "Up to 200 characters.")
    String key = "";
  }

  /// `dcore config set`.
  @Command(
      name = "set",
      description = {
        "Gives a key a value.",
        "Returns when the value is in effect. Exits 1, and changes nothing, when a member "
            + "refuses it; the error says which one, and why."
      })
  static final class Set extends OfKey {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VALUE",
        description =
            "Up to 512 KiB; '' is an empty value (default, and for `-`: read from the standard "
                + "input).")
    private @Nullable String value;

    @Option(names = "--file", paramLabel = "FILE", description = "Takes the value from a file.")
    private @Nullable Path file;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      byte[] bytes = bytes();
      if (bytes.length > AdminServer.VALUE_BYTES_MAX) {
        throw CommandFailed.usage(
            "the value has more than "
                + (AdminServer.VALUE_BYTES_MAX >> 10)
                + " KiB; nothing was changed");
      }
      return ask(
          agent ->
              output.line(
                  agent.send("PUT", "/v1/config", bytes, "key", key, "by", user()),
                  set -> "set " + ShownText.of(key) + ", change " + set.number("number")));
    }

    private byte[] bytes() throws CommandFailed {
      String given = value;
      Path from = file;
      if (given != null && from != null) {
        throw CommandFailed.usage("give a value or --file, not both");
      }
      if (given != null && !given.equals("-")) {
        return given.getBytes(StandardCharsets.UTF_8);
      }
      if (from == null && Terminal.INPUT.isOne()) {
        System.err.println("dcore: type the value, and end it with Ctrl-D on a line of its own");
      }
      try (InputStream in = from == null ? System.in : Files.newInputStream(from)) {
        byte[] bytes = in.readNBytes(AdminServer.VALUE_BYTES_MAX + 1);
        if (bytes.length == 0 && from == null) {
          throw CommandFailed.usage(
              "there is no value, and the standard input is empty: give '' to set an empty one");
        }
        return bytes;
      } catch (NoSuchFileException e) {
        throw new CommandFailed("there is no file " + from, e);
      } catch (IOException e) {
        throw new CommandFailed("the value cannot be read: " + e.getMessage(), e);
      }
    }
  }

  /// `dcore config get`.
  @Command(
      name = "get",
      description = {
        "Prints the value of a key; exits 1 if it has none.",
        "To a file or pipe it writes exactly the bytes of the value."
      })
  static final class Get extends OfKey {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(agent -> print(agent.get("/v1/config", "key", key)));
    }

    private int print(JsonObject found) throws IOException {
      if (output.json()) {
        System.out.println(Output.json(found));
      } else {
        byte[] bytes = found.bytes("value", "encoding");
        System.out.writeBytes(Terminal.OUTPUT.isOne() ? KvCommand.Get.shown(bytes) : bytes);
      }
      return 0;
    }
  }

  /// `dcore config list`.
  @Command(name = "list", description = "Lists all keys and their values, in order.")
  static final class ListKeys extends Asking {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(agent -> output.lines(agent.get("/v1/config/list"), ListKeys::text));
    }

    private static String text(JsonObject listed) throws IOException {
      List<JsonObject> keys = listed.list("keys");
      if (keys.isEmpty()) {
        return "the configuration is empty\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("KEY", "CHANGE", "BY", "TIME", "VALUE"));
      for (JsonObject key : keys) {
        rows.add(List.of(key.exact("key"), change(key), key.exact("by"), time(key), value(key)));
      }
      return Output.table(rows);
    }
  }

  /// `dcore config history`.
  @Command(
      name = "history",
      description = "Lists the last 20 changes of a key, also those that were refused.")
  static final class History extends OfKey {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(agent -> output.lines(agent.get("/v1/config/history", "key", key), History::text));
    }

    private static String text(JsonObject history) throws IOException {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("CHANGE", "TIME", "BY", "RESULT", "VALUE"));
      for (JsonObject change : history.list("changes")) {
        rows.add(
            List.of(
                change(change), time(change), change.exact("by"), result(change), value(change)));
      }
      return Output.table(rows);
    }

    private static String result(JsonObject change) throws IOException {
      Long restored = change.numberOrNull("restored");
      return change.textOrNull("refusedBy") != null
          ? "refused by " + change.text("refusedBy") + ": " + change.text("reason")
          : change.flag("deleted") ? "deleted" : restored == null ? "set" : "as change " + restored;
    }
  }

  /// `dcore config rollback`.
  @Command(
      name = "rollback",
      description = {
        "Brings back the value that a key had before.",
        "That is a change like every other: members may refuse it."
      })
  static final class Rollback extends OfKey {
    @Option(
        names = "--to",
        paramLabel = "N",
        description = "The change whose value comes back, as `dcore config history` numbers it.")
    private @Nullable Long to;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(
          agent ->
              output.line(
                  agent.post("/v1/config/rollback", "key", key, "to", to, "by", user()),
                  done ->
                      ShownText.of(key)
                          + " is as after change "
                          + done.number("restored")
                          + ", change "
                          + done.number("number")));
    }
  }

  /// `dcore config delete`.
  @Command(
      name = "delete",
      description = {
        "Takes a key's value away, so that programs use their defaults.",
        "Exits 1 if it has none. `dcore config rollback` brings it back."
      })
  static final class Delete extends OfKey {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return ask(
          agent ->
              output.line(
                  agent.delete("/v1/config", "key", key, "by", user()),
                  _ -> "deleted " + ShownText.of(key)));
    }
  }

  /// For the history.
  private static @Nullable String user() {
    String name = System.getProperty("user.name");
    return name == null || name.isBlank() || name.equals("?") ? null : name;
  }

  private static String change(JsonObject version) throws IOException {
    return Long.toString(version.number("number"));
  }

  /// To the second.
  private static String time(JsonObject version) throws IOException {
    return version.exact("at").replaceFirst("\\.\\d+", "");
  }

  /// Without the mark and the line break that an editor adds to a file.
  private static String value(JsonObject version) throws IOException {
    if (version.get("value") == null) {
      return "-";
    }
    byte[] value = version.bytes("value", "encoding");
    String text = Json.textOrNull(value);
    return KvCommand.value(
        text == null ? value : TypedText.word(text).getBytes(StandardCharsets.UTF_8));
  }
}
