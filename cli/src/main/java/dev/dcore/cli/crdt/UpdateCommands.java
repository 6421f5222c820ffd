package dev.dcore.cli.crdt;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of `dcore crdt` that update an object.
final class UpdateCommands {
  private static final String VALUE =
      "The value, up to 32 KiB. A JSON object or array is stored unchanged. Other text "
          + "is stored as a JSON string, which is what Java programs expect.";

  private static final String TTL =
      "Removes the entry after this time, such as 10s or 1m30s, unless it is written again.";

  private UpdateCommands() {}

  abstract static class Update extends ObjectCommand {
    @Mixin LevelOptions level = new LevelOptions();

    @Nullable Duration ttl() {
      return null;
    }

    final int put(Target target, @Nullable String key, byte[] value, String successMessage)
        throws CommandFailed, InterruptedException {
      var put = new CrdtApi.Put(target, key, null, ttl(), level.level(), value);
      return output.line(call(CrdtApi.PUT, put), _ -> successMessage);
    }

    final int remove(Target target, @Nullable String key, String successMessage)
        throws CommandFailed, InterruptedException {
      var remove = new CrdtApi.Key(target, key, level.level());
      return output.line(call(CrdtApi.REMOVE, remove), _ -> successMessage);
    }
  }

  abstract static class Write extends Update {
    @Option(
        names = "--raw",
        description = "Stores the value exactly as typed. Use it to store a number.")
    private boolean raw;

    /// Writes a value to a register, or to a key of a map.
    ///
    /// @param acceptedKinds the CRDT types that the command accepts. The first is the default for a
    ///   new object
    final int write(
        @Nullable String type, List<Kind> acceptedKinds, @Nullable String key, String value)
        throws CommandFailed, InterruptedException {
      byte[] bytes = bytes(value);
      if (bytes.length > Limits.VALUE_BYTES_MAX) {
        throw CommandFailed.usage(
            "the value has more than "
                + (Limits.VALUE_BYTES_MAX >> 10)
                + " KiB; nothing was stored");
      }
      return put(
          find(type, acceptedKinds).orElse(target(acceptedKinds.getFirst())), key, bytes, "stored");
    }

    private byte[] bytes(String value) {
      return raw ? Bytes.utf8(value) : MessageText.bytes(value);
    }
  }

  /// `dcore crdt add`.
  @Command(name = "add", description = "Adds to a counter, and prints the agent's new count.")
  static final class Add extends Update {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "AMOUNT",
        description = "A whole number, which may be negative (default: 1).")
    private long amount = 1;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var add = new CrdtApi.Add(target(Kind.COUNTER).name(), amount, level.level());
      return output.line(call(CrdtApi.ADD, add), added -> Long.toString(added.count()));
    }
  }

  /// `dcore crdt enable`.
  @Command(name = "enable", description = "Enables a flag. This wins over a concurrent disable.")
  static final class Enable extends Update {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return put(target(Kind.FLAG), null, new byte[0], "enabled");
    }
  }

  /// `dcore crdt disable`.
  @Command(name = "disable", description = "Disables a flag.")
  static final class Disable extends Update {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return remove(target(Kind.FLAG), null, "disabled");
    }
  }

  /// `dcore crdt set`.
  @Command(name = "set", description = "Writes the value of a register.")
  static final class SetValue extends Write {
    @Parameters(index = "1", paramLabel = "VALUE", description = VALUE)
    private String value = "";

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description =
            "register: the last writer wins (the default for a new object). multi-register: "
                + "concurrent values are all kept.")
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return write(type, List.of(Kind.REGISTER, Kind.MULTI_REGISTER), null, value);
    }
  }

  /// `dcore crdt insert`.
  @Command(name = "insert", description = "Adds an element to a set.")
  static final class Insert extends Update {
    @Parameters(index = "1", paramLabel = "ELEMENT", description = "Text of up to 1,024 bytes.")
    private String element = "";

    @Option(names = "--ttl", paramLabel = "TIME", description = TTL)
    private @Nullable Duration ttl;

    @Override
    @Nullable Duration ttl() {
      return ttl;
    }

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return put(target(Kind.SET), element, new byte[0], "inserted");
    }
  }

  /// `dcore crdt put`.
  @Command(name = "put", description = "Writes the value of a key in a map.")
  static final class Put extends Write {
    @Parameters(index = "1", paramLabel = "KEY", description = "Text of up to 1,024 bytes.")
    private String key = "";

    @Parameters(index = "2", paramLabel = "VALUE", description = VALUE)
    private String value = "";

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description =
            "map: the last writer wins (the default for a new object). multi-map: concurrent "
                + "values are all kept.")
    private @Nullable String type;

    @Option(names = "--ttl", paramLabel = "TIME", description = TTL)
    private @Nullable Duration ttl;

    @Override
    @Nullable Duration ttl() {
      return ttl;
    }

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return write(type, List.of(Kind.MAP, Kind.MULTI_MAP), key, value);
    }
  }

  /// `dcore crdt remove`.
  @Command(
      name = "remove",
      description = {
        "Removes an element from a set, or a key from a map.",
        "Succeeds whether or not the key exists. A concurrent write of the key survives."
      })
  static final class Remove extends Update {
    @Parameters(index = "1", paramLabel = "KEY", description = "The element or key.")
    private String key = "";

    @Option(names = "--type", paramLabel = "TYPE", description = TYPE)
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return remove(existing(type, key, level), key, "removed");
    }
  }

  /// `dcore crdt delete`.
  @Command(
      name = "delete",
      description = {
        "Deletes an object and all its entries known to the agent.",
        "Concurrent updates survive."
      })
  static final class Delete extends Update {
    @Option(names = "--type", paramLabel = "TYPE", description = TYPE)
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var clear = new CrdtApi.Clear(existing(type, null, level), level.level());
      return output.line(call(CrdtApi.CLEAR, clear), _ -> "deleted");
    }
  }
}
