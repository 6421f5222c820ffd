package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.NextPage;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Terminal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.store.KvApi;
import dev.dcore.node.internal.store.KvApi.Expiry;
import dev.dcore.node.internal.store.KvApi.Notice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// `dcore kv`.
@Command(
    name = "kv",
    description = {
      "Reads, writes and watches keys in the store.",
      "Agents started by `dcore up` replicate the store, and any of them can serve "
          + "requests. An agent without voters and seeds has a standalone store."
    },
    subcommands = {
      KvCommand.Put.class,
      KvCommand.Get.class,
      KvCommand.Delete.class,
      KvCommand.Cas.class,
      KvCommand.ListKeys.class,
      KvCommand.Watch.class
    })
public final class KvCommand extends CommandGroup {
  /// `dcore kv put`.
  @Command(
      name = "put",
      description = {
        "Stores a value.",
        "Returns once the value is durable on a majority of the voters, or on the agent's "
            + "disk for a standalone store."
      })
  static final class Put extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        converter = WritableKey.class,
        description = "The key, up to 1,024 bytes of text. Write a binary key as base64:DATA.")
    private String key = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VALUE",
        description =
            "The value, up to 512 KiB. Pass '' for an empty value (default: read from "
                + "standard input).")
    private @Nullable String value;

    @Mixin private Lifetime lifetime = new Lifetime();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      Expiry expiry = lifetime.expiry();
      KvApi.Put put = new KvApi.Put(KvCommand.bytes(key), expiry, bytes());
      return output.line(agents.callKeys(KvApi.PUT, put), this::text);
    }

    private String text(KvApi.Stored put) {
      return "stored "
          + ShownText.of(key)
          + ", version "
          + put.version()
          + (put.origin().replicated() ? "" : ", only in the store of " + put.origin().name());
    }

    private byte[] bytes() throws CommandFailed {
      String argument = value;
      byte[] bytes = argument == null ? input() : argument.getBytes(StandardCharsets.UTF_8);
      if (bytes.length > KvApi.VALUE_BYTES_MAX) {
        throw CommandFailed.usage(
            "the value has more than "
                + (KvApi.VALUE_BYTES_MAX >> 10)
                + " KiB; nothing was stored");
      }
      return bytes;
    }

    /// Reads the value from standard input. Rejects empty input, so that a forgotten value or an
    /// unset shell variable overwrites nothing.
    private static byte[] input() throws CommandFailed {
      // Prompt only if standard input is a terminal.
      if (Terminal.INPUT.isOne()) {
        System.err.println("dcore: type the value, and end it with Ctrl-D on a line of its own");
      }
      try {
        byte[] bytes = System.in.readNBytes(KvApi.VALUE_BYTES_MAX + 1);
        if (bytes.length == 0) {
          throw CommandFailed.usage(
              "no value was given, and standard input is empty: pass '' to store an empty value");
        }
        return bytes;
      } catch (IOException e) {
        throw new CommandFailed("the standard input cannot be read: " + e.getMessage(), e);
      }
    }
  }

  /// `dcore kv get`.
  @Command(
      name = "get",
      description = {
        "Prints the value of a key; exits 1 if the key does not exist.",
        "Writes the value's exact bytes when the output is a file or pipe."
      })
  public static final class Get extends AskingCommand {
    @Mixin private Read read = new Read();

    @Parameters(
        index = "0",
        paramLabel = "KEY",
        converter = Key.class,
        description = "The key to read.")
    private String key = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      KvApi.Found found = agents.callKeys(KvApi.GET, new KvApi.Get(bytes(key), read.level()));
      if (output.json()) {
        System.out.println(Output.json(found));
      } else {
        byte[] value = found.item().value();
        // Escape the value only if standard output is a terminal.
        System.out.writeBytes(Terminal.OUTPUT.isOne() ? shown(value) : value);
      }
      return 0;
    }

    /// Formats a value for a terminal: escapes control characters, and ends with a line break.
    public static byte[] shown(byte[] value) {
      String text =
          ShownText.lines(new String(value, StandardCharsets.UTF_8).replace("\r\n", "\n"));
      return (text.endsWith("\n") ? text : text + "\n").getBytes(StandardCharsets.UTF_8);
    }
  }

  /// `dcore kv delete`.
  @Command(
      name = "delete",
      description = {"Deletes a key, or all keys with a prefix.", "Exits 1 if no key matches."})
  static final class Delete extends AskingCommand {
    @ArgGroup(multiplicity = "1")
    private Target target = new Target();

    record Total(String prefix, long deleted) {}

    private static final class Target {
      @Parameters(
          index = "0",
          paramLabel = "KEY",
          converter = Key.class,
          description = "The key to delete.")
      private @Nullable String key;

      @Option(
          names = "--prefix",
          paramLabel = "PREFIX",
          converter = Key.class,
          description = "Deletes all keys with this prefix; '' deletes every key.")
      private @Nullable String prefix;
    }

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      String key = target.key;
      if (key == null) {
        return deleteAll(target.prefix == null ? "" : target.prefix);
      }
      KvApi.Deleted deleted = agents.callKeys(KvApi.DELETE, new KvApi.Delete(bytes(key)));
      boolean existed = deleted.existed();
      if (output.json()) {
        System.out.println(Output.json(deleted));
      } else if (existed) {
        System.out.println("deleted " + ShownText.of(key));
      } else {
        throw new CommandFailed("there is no key \"" + key + "\"");
      }
      return existed ? 0 : 1;
    }

    /// Deletes one batch of keys. If this fails after earlier batches have deleted keys, the error
    /// is reported as indeterminate, because the command has partly taken effect.
    ///
    /// @param before the number of keys that earlier batches deleted
    private KvApi.DeletedAll deleteBatch(String prefix, long before)
        throws CommandFailed, InterruptedException {
      try {
        return agents.callKeys(KvApi.DELETE_ALL, new KvApi.DeleteAll(bytes(prefix)));
      } catch (CommandFailed e) {
        if (before == 0 || e.code().indeterminate()) {
          throw e;
        }
        String why =
            AgentCalls.NOT_KNOWN + before + " keys were deleted, and then: " + e.getMessage();
        throw new CommandFailed(ErrorCode.INDETERMINATE, why, e);
      }
    }

    /// Deletes in batches, so that no request takes long.
    private int deleteAll(String prefix) throws CommandFailed, InterruptedException {
      long deleted = 0;
      KvApi.DeletedAll batch;
      do {
        batch = deleteBatch(prefix, deleted);
        deleted += batch.deleted();
      } while (batch.more());
      if (output.json()) {
        System.out.println(Output.json(new Total(prefix, deleted)));
      } else if (deleted > 0) {
        System.out.println("deleted " + deleted + (deleted == 1 ? " key" : " keys"));
      } else {
        throw new CommandFailed("no key begins with \"" + prefix + "\"");
      }
      return deleted > 0 ? 0 : 1;
    }
  }

  /// `dcore kv cas`.
  @Command(
      name = "cas",
      description = {
        "Compare-and-set: stores a value if the key has the expected value.",
        "Otherwise changes nothing and exits 1. With --create, stores the value only if the "
            + "key does not exist.",
        "Without --ttl or --lease, the key keeps its current lease."
      })
  static final class Cas extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        converter = WritableKey.class,
        description = "The key to change.")
    private String key = "";

    @Parameters(
        index = "1..2",
        arity = "1..2",
        hideParamSyntax = true,
        paramLabel = "[EXPECTED] VALUE",
        description = "The expected current value (omit it with --create), then the new value.")
    private String[] values = {};

    @Option(names = "--create", description = "Stores the value only if the key does not exist.")
    private boolean create;

    @Mixin private Lifetime lifetime = new Lifetime();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (values.length != (create ? 1 : 2)) {
        throw CommandFailed.usage(
            create
                ? "--create takes no expected value: give KEY VALUE"
                : "give KEY EXPECTED VALUE, or --create KEY VALUE");
      }
      Integer expectedBytes = create ? null : values[0].getBytes(StandardCharsets.UTF_8).length;
      // Send the expected and the new value concatenated in the request body, since both may be
      // large.
      byte[] expectedAndNew = String.join("", values).getBytes(StandardCharsets.UTF_8);
      KvApi.Compared answer =
          agents.callKeys(
              KvApi.COMPARE_AND_SET,
              new KvApi.CompareAndSet(
                  bytes(key), null, expectedBytes, lifetime.expiry(), expectedAndNew));
      byte[] currentValue = answer.value();
      if (output.json()) {
        System.out.println(Output.json(answer));
      } else if (answer.swapped()) {
        System.out.println("stored " + ShownText.of(key) + ", version " + answer.version());
      } else if (currentValue == null) {
        throw new CommandFailed("there is no key \"" + key + "\"");
      } else {
        String displayText =
            Texts.ofValid(currentValue) == null
                ? value(currentValue)
                : "\"" + value(currentValue) + "\"";
        throw new CommandFailed("\"" + key + "\" holds " + displayText + "; nothing was stored");
      }
      return answer.swapped() ? 0 : 1;
    }
  }

  /// `dcore kv list`.
  @Command(name = "list", description = "Lists keys and their values, in order.")
  static final class ListKeys extends AskingCommand {
    private static final int PAGE_KEYS = 1_000;

    @Mixin private Read read = new Read();

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "PREFIX",
        converter = Key.class,
        description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "Maximum number of keys, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "KEY",
        converter = Key.class,
        description = "Starts after this key, the last one on the previous page.")
    private @Nullable String after;

    @Option(
        names = "--all",
        description =
            "Streams all keys as one snapshot, whatever --limit says. With --json, prints one "
                + "key per line.")
    private boolean all;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      byte[] last = after == null || after.isEmpty() ? null : bytes(after);
      KvApi.Page page = page(last, 0);
      if (!all || (!page.more() && !output.json())) {
        return output.lines(page, ListKeys::text);
      }
      print(page, true);
      while (page.more()) {
        page = page(page.keys().getLast().key(), page.revision());
        print(page, false);
      }
      return 0;
    }

    private KvApi.Page page(byte @Nullable [] last, long revision)
        throws CommandFailed, InterruptedException {
      int keys = all ? PAGE_KEYS : limit;
      var list = new KvApi.ListKeys(bytes(prefix), last, keys, read.level(), revision);
      return agents.callKeys(KvApi.LIST, list);
    }

    private void print(KvApi.Page page, boolean isFirst) throws CommandFailed {
      List<String> lines =
          output.json()
              ? page.keys().stream().map(Output::json).toList()
              : table(page.keys()).lines().skip(isFirst ? 0 : 1).toList();
      if (!lines.isEmpty()) {
        Output.next(String.join("\n", lines));
      }
    }

    private static String text(KvApi.Page page) {
      List<KvApi.Item> keys = page.keys();
      if (keys.isEmpty()) {
        return "no keys found\n";
      }
      return table(keys) + (page.more() ? NextPage.after(key(keys.getLast().key())) : "");
    }

    private static String table(List<KvApi.Item> keys) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("KEY", "VERSION", "VALUE"));
      for (KvApi.Item item : keys) {
        rows.add(List.of(key(item.key()), Integer.toString(item.version()), value(item.value())));
      }
      return Output.table(rows);
    }
  }

  /// `dcore kv watch`.
  @Command(
      name = "watch",
      description = {
        "Streams changes to keys.",
        "Prints every change in order until Ctrl-C. If the contacted agent stops, resumes "
            + "from the same revision on another agent.",
        "`resync` means that the watch missed changes, because they are no longer in the "
            + "history. Run `dcore kv list` to get the current state."
      })
  static final class Watch extends AskingCommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "PREFIX",
        converter = Key.class,
        description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(
        names = "--from",
        paramLabel = "REVISION",
        description = "Starts at this revision, inclusive (default: only new changes).")
    private long from;

    @Option(names = "--previous", description = "Also prints each key's previous value.")
    private boolean previous;

    @Option(
        names = "--progress",
        paramLabel = "TIME",
        description =
            "Prints the revision that the watch has reached, at this interval, such as 10s.")
    private @Nullable Duration progress;

    private WatchOptions options = WatchOptions.NONE;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (from < 0) {
        throw CommandFailed.usage("--from takes 0 or more");
      }
      try {
        options = new WatchOptions(previous, progress == null ? 0 : progress.toNanos());
      } catch (IllegalArgumentException | ArithmeticException _) {
        throw CommandFailed.usage("--progress takes a time from 100ms to 24h");
      }
      try (Interrupts _ = Interrupts.to(() -> 0)) {
        // Pick an agent. The argument is the name of an agent to avoid, and is empty because none
        // has failed yet.
        AdminClient agent = agents.ofKeys("");
        while (true) {
          String why = watch(agent);
          System.err.println("the agent " + agent.name() + " stopped answering (" + why + ")");
          agent = agents.ofKeys(agent.name());
        }
      }
    }

    /// Prints changes until the stream fails.
    ///
    /// @return the reason for the failure
    private String watch(AdminClient agent) throws CommandFailed {
      KvApi.WatchKeys request = new KvApi.WatchKeys(bytes(prefix), from, KvApi.Reports.of(options));
      try (Events<Notice> notices = Caller.of(agent).stream(KvApi.WATCH, request)) {
        while (true) {
          Notice notice = notices.next(Long.MAX_VALUE);
          if (notice == null) {
            return "the stream ended";
          }
          // Track the revision at which to resume after a failover. Each stream opens with a BEGIN
          // notice that carries the agent's current revision. If the watch started at an earlier
          // revision, resuming from BEGIN would skip the changes in between. So BEGIN is used only
          // if there is no start revision yet (`from` is 0).
          if (from == 0 || notice.type() != Notice.Type.BEGIN) {
            from = Math.max(from, notice.revision() + 1);
          }
          System.out.print(output.json() ? Output.json(notice) + "\n" : text(notice, prefix, from));
          System.out.flush();
        }
      } catch (AdminClient.Refused e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      } catch (IOException e) {
        return String.valueOf(e.getMessage());
      }
    }

    /// Formats a watch notification as lines of text.
    ///
    /// @param from the revision at which the watch starts
    static String text(Notice notice, String prefix, long from) {
      long revision = notice.revision();
      return switch (notice.type()) {
        case BEGIN ->
            ShownText.of(notice.name())
                + " is watching "
                + (prefix.isEmpty() ? "all keys" : "keys with the prefix \"" + prefix + "\"")
                + " from revision "
                + from
                + "\n";
        case RESYNC -> revision + " resync\n";
        case PROGRESS -> revision + " progress\n";
        case CHANGE -> {
          StringBuilder lines = new StringBuilder();
          for (KvApi.Event event : notice.events()) {
            lines.append(revision).append(' ').append(ShownText.of(event.type()));
            lines.append(' ').append(key(event.key()));
            byte[] value = event.value();
            if (value != null) {
              lines.append(' ').append(value(value));
            }
            KvApi.Item before = event.previous();
            if (before != null) {
              lines.append(" (was ").append(value(before.value())).append(')');
            }
            lines.append('\n');
          }
          yield lines.toString();
        }
      };
    }
  }

  /// The `--ttl` and `--lease` options, as a mixin.
  static final class Lifetime {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description =
            "Deletes the key after this time, such as 10s or 1m30s. The timer pauses while "
                + "the store has no leader, and under 5m it restarts with a new leader.")
    private @Nullable Duration ttl;

    @Option(
        names = "--lease",
        paramLabel = "ID",
        description = "Deletes the key when this lease expires or is revoked; see `dcore lease`.")
    private @Nullable Long lease;

    Expiry expiry() throws CommandFailed {
      Duration time = ttl;
      Long number = lease;
      if (time != null && number != null) {
        throw CommandFailed.usage("use --ttl or --lease, not both");
      }
      if (number != null && number <= 0) {
        throw CommandFailed.usage(
            "no lease has the number " + number + ": use the one that `dcore lease grant` printed");
      }
      return new Expiry(time, number);
    }
  }

  /// The `--read` option, as a mixin.
  static final class Read {
    /// The read consistency, which determines the replicas that may serve a read.
    enum Level {
      LINEARIZABLE,
      FOLLOWER,
      LOCAL;

      /// Returns the name as it is spelled on the command line.
      @Override
      public String toString() {
        return name().toLowerCase(Locale.ROOT);
      }

      ReadLevel read() {
        return ReadLevel.valueOf(name());
      }
    }

    @Option(
        names = "--read",
        paramLabel = "LEVEL",
        defaultValue = "linearizable",
        description =
            "Read consistency. linearizable: the leader serves the read, which sees every "
                + "acknowledged write. follower: the same guarantee, served by the contacted "
                + "agent. local: that agent's replica, which may be stale (default: "
                + "${DEFAULT-VALUE}).")
    private Level level = Level.LINEARIZABLE;

    ReadLevel level() {
      return level.read();
    }
  }

  private static final String BASE64_PREFIX = "base64:";
  private static final int VALUE_CHARACTERS = 60;

  /// Formats a key so that it can be passed back as an argument.
  static String key(byte[] key) {
    String text = Texts.ofValid(key);
    return text != null && !text.startsWith(BASE64_PREFIX) && ShownText.isHarmless(text)
        ? text
        : BASE64_PREFIX + Base64.getEncoder().encodeToString(key);
  }

  /// Truncates a value to one short line. `kv get` prints all of it.
  static String value(byte[] bytes) {
    String text = Texts.ofValid(bytes);
    String value = text == null ? Base64.getEncoder().encodeToString(bytes) : text;
    String line = value.lines().findFirst().orElse("");
    String displayText = line.substring(0, Math.min(VALUE_CHARACTERS, line.length()));
    return ShownText.of(displayText)
        + (displayText.length() < value.length() ? "…" : "")
        + (text == null ? " (base64)" : "");
  }

  /// Decodes a key argument.
  ///
  /// @throws IllegalArgumentException if the text after `base64:` is not valid base64
  static byte[] bytes(String key) {
    return key.startsWith(BASE64_PREFIX)
        ? Base64.getDecoder().decode(key.substring(BASE64_PREFIX.length()))
        : key.getBytes(StandardCharsets.UTF_8);
  }

  /// Validates a key or prefix to read, watch or delete. The length limit is higher than for
  /// writes, because longer keys can be written through etcd's API.
  static final class Key implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return key(text, EtcdRules.KEY_BYTES_MAX);
    }
  }

  /// Validates the argument for a key to write.
  static final class WritableKey implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return key(text, StoreLimits.DEFAULT.keyBytesMax());
    }
  }

  private static String key(String text, int bytesMax) {
    byte[] bytes;
    try {
      bytes = bytes(text);
    } catch (IllegalArgumentException _) {
      throw new TypeConversionException(
          "the part after " + BASE64_PREFIX + " in the key \"" + text + "\" is not valid base64");
    }
    if (bytes.length > bytesMax) {
      throw new TypeConversionException(
          "the key has " + bytes.length + " bytes; the limit is " + bytesMax);
    }
    // Normalize the base64, because several spellings decode to the same bytes and the output uses
    // only one.
    return text.startsWith(BASE64_PREFIX)
        ? BASE64_PREFIX + Base64.getEncoder().encodeToString(bytes)
        : text;
  }
}
