package dev.dcore.cli.crdt;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.Changed;
import dev.dcore.node.internal.crdt.CrdtApi.EntryInfo;
import dev.dcore.node.internal.crdt.CrdtApi.EntryPage;
import dev.dcore.node.internal.crdt.CrdtApi.Found;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectPage;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import dev.dcore.node.internal.crdt.CrdtNames;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of `dcore crdt` that read objects.
final class ReadCommands {
  private static final String FROM =
      "Continues a listing from the cursor printed at the end of the previous page.";

  private ReadCommands() {}

  /// Formats an entry, with one string for each concurrent value.
  private static List<String> formatValues(Kind type, EntryInfo entry) {
    return switch (type) {
      case COUNTER -> List.of(String.valueOf(entry.count()));
      case FLAG, SET -> List.of(String.valueOf(entry.exists()));
      case REGISTER, MULTI_REGISTER, MAP, MULTI_MAP, CUSTOM ->
          entry.values().stream().map(each -> MessageText.of(each.value())).toList();
    };
  }

  private static String nextPageHint(@Nullable String next) {
    return next == null ? "" : "there are more: continue with --from=" + next + "\n";
  }

  /// `dcore crdt get`.
  @Command(
      name = "get",
      description = {
        "Prints an object, or one key of a set or map; exits 1 if it does not exist.",
        "Concurrent values of a multi-value type are printed one per line, the latest first."
      })
  static final class Get extends ObjectCommand {
    private static final int PAGE = 1_000;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "KEY",
        description = "A map's key or a set's element (default: all of them).")
    private @Nullable String key;

    @Option(names = "--type", paramLabel = "TYPE", description = TYPE)
    private @Nullable String type;

    @Option(names = "--from", paramLabel = "CURSOR", description = FROM)
    private @Nullable String from;

    @Mixin private LevelOptions level = new LevelOptions();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      Target target = existing(type, key, level);
      Kind kind = target.type();
      if (kind.keyed() && key == null) {
        if (!level.isOne()) {
          throw CommandFailed.usage("--consistency applies to one key of a set or map: give a key");
        }
        return output.lines(call(CrdtApi.ENTRIES, CrdtApi.Scan.of(target, from, PAGE)), Get::table);
      }
      if (from != null) {
        throw CommandFailed.usage("--from applies only when listing the keys of a set or map");
      }
      Found found = call(CrdtApi.GET, new CrdtApi.Key(target, key, level.level()));
      if (!found.entry().exists() && kind != Kind.COUNTER && kind != Kind.FLAG) {
        String object = CrdtNames.describe(new ObjectId(target.name(), kind));
        throw missing((key == null ? "value" : "\"" + key + "\"") + " in " + object, "");
      }
      return output.line(found, shown -> String.join("\n", formatValues(kind, shown.entry())));
    }

    private static String table(EntryPage page) {
      List<List<String>> rows = new ArrayList<>();
      for (EntryInfo entry : page.entries()) {
        if (page.type() == Kind.SET) {
          rows.add(List.of(entry.key()));
        } else {
          formatValues(page.type(), entry).forEach(value -> rows.add(List.of(entry.key(), value)));
        }
      }
      return (rows.isEmpty() ? "" : Output.table(rows)) + nextPageHint(page.next());
    }
  }

  /// `dcore crdt watch`.
  @Command(
      name = "watch",
      description = {
        "Prints an object, and then its changes as they reach the agent.",
        "Runs until Ctrl-C, or until that agent stops."
      })
  static final class Watch extends ObjectCommand {
    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description =
            "The object's type. Needed if the object does not exist yet, or if objects of "
                + "several types have this name.")
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      Optional<Target> found = find(type, ALL);
      if (found.isEmpty()) {
        throw missing("such object", ": to wait for one, give its --type");
      }
      // Ctrl-C ends the command with exit code 0.
      try (Interrupts _ = Interrupts.to(() -> 0)) {
        return AgentCalls.ask(agent(), agent -> print(agent, found.get()));
      }
    }

    private int print(AdminClient agent, Target target) throws IOException, CommandFailed {
      try (Events<Changed> changes = Caller.of(agent).stream(CrdtApi.WATCH, target)) {
        while (true) {
          Changed changed = changes.next(Long.MAX_VALUE);
          if (changed != null) {
            Output.next(output.json() ? Output.json(changed) : ShownText.of(text(target, changed)));
          }
        }
      }
    }

    private static String text(Target target, Changed changed) {
      Kind kind = target.type();
      EntryInfo entry = changed.entry();
      if (entry == null) {
        return CrdtNames.describe(new ObjectId(target.name(), kind)) + " holds:";
      }
      String values = String.join(" | ", formatValues(kind, entry));
      if (!kind.keyed()) {
        return entry.exists() || !values.isEmpty() ? values : "(no value)";
      } else if (!entry.exists()) {
        return "remove " + entry.key();
      }
      return kind == Kind.SET ? "insert " + entry.key() : "put " + entry.key() + " " + values;
    }
  }

  /// `dcore crdt list`.
  @Command(name = "list", description = "Lists the objects that an agent has.")
  static final class ListObjects extends AskingCommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "Only names with this prefix.")
    private @Nullable String prefix;

    @Option(names = "--from", paramLabel = "CURSOR", description = FROM)
    private @Nullable String from;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var list = new CrdtApi.ListObjects(prefix, from);
      return output.lines(
          AgentCalls.callStore(agents.any(), CrdtApi.LIST, list), ListObjects::table);
    }

    private static String table(ObjectPage page) {
      if (page.objects().isEmpty() && page.next() == null) {
        return "no objects on " + page.agent() + "\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NAME", "TYPE", "ENTRIES"));
      for (ObjectInfo each : page.objects()) {
        rows.add(List.of(each.name(), CrdtNames.word(each.type()), Long.toString(each.size())));
      }
      return Output.table(rows) + nextPageHint(page.next());
    }
  }
}
