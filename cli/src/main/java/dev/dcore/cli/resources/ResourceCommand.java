package dev.dcore.cli.resources;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.node.resources.ResourcesApi;
import dev.dcore.node.resources.ResourcesApi.ResourceInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore resource`.
@Command(
    name = "resource",
    description = {
      "Gives things such as rooms or shards to one node each.",
      "The cluster chooses the node, and another one when that dies, leaves or drains."
    },
    subcommands = {
      ResourceCommand.Create.class,
      ResourceCommand.ListAll.class,
      ResourceCommand.Explain.class,
      ResourceCommand.Move.class,
      ResourceCommand.Delete.class,
      ResourceCommand.Type.class
    })
public final class ResourceCommand extends CommandGroup {
  ResourceCommand() {
    super("choose a command: create, list, explain, move, delete or type");
  }

  /// A command about one resource.
  abstract static class OfOne extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the resource.")
    String name = "";
  }

  /// `dcore resource create`.
  @Command(name = "create", description = "Makes a resource, and says which node got it.")
  static final class Create extends OfOne {
    @Option(
        names = "--type",
        required = true,
        paramLabel = "TYPE",
        description = "Resources of one type are distributed together.")
    private String type = "";

    @Option(
        names = "--weight",
        paramLabel = "N",
        defaultValue = "1",
        description = "Its part of a node's load (default: ${DEFAULT-VALUE}).")
    private long weight;

    @Option(
        names = "--spread",
        paramLabel = "TAG",
        description = "Distributes this type evenly over the values of a tag, such as zone.")
    private @Nullable String spread;

    @Option(
        names = "--needs",
        paramLabel = "KEY=VALUE",
        converter = {Word.Named.class, Word.OrNone.class},
        description = "Tag that its node must have; repeatable.")
    private Map<String, String> needs = new LinkedHashMap<>();

    @Option(
        names = "--tag",
        paramLabel = "KEY=VALUE",
        converter = {Word.Named.class, Word.OrNone.class},
        description = "Tag of the resource itself; repeatable.")
    private Map<String, String> tags = new LinkedHashMap<>();

    @Option(
        names = "--from",
        paramLabel = "KEY",
        description = "First key of its range, if it stands for one.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "KEY", description = "End of its range, exclusive.")
    private @Nullable String to;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      ResourcesApi.Create create =
          new ResourcesApi.Create(name, type, weight, spread, pairs(needs), pairs(tags), from, to);
      return output.line(agents.call(ResourcesApi.CREATE, create), ResourceCommand::place);
    }

    private static List<String> pairs(Map<String, String> tags) {
      return tags.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    }
  }

  private static String place(ResourceInfo resource) {
    String owner = resource.owner();
    return owner == null
        ? resource.name() + " has no node yet: " + resource.reason()
        : resource.name() + " is on " + owner;
  }

  /// `dcore resource list`.
  @Command(name = "list", description = "Lists resources with their nodes.")
  static final class ListAll extends AskingCommand {
    @Option(names = "--type", paramLabel = "TYPE", description = "Only those of this type.")
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.call(ResourcesApi.LIST, new ResourcesApi.Find(type)), ListAll::table);
    }

    private static String table(ResourcesApi.Found answer) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NAME", "TYPE", "NODE", "MOVES TO", "WEIGHT", "WHY IT IS THERE"));
      for (ResourceInfo each : answer.resources()) {
        rows.add(
            List.of(
                each.name(),
                each.type(),
                Output.orDash(each.owner()),
                Output.orDash(each.movesTo()),
                String.valueOf(each.weight()),
                each.reason()));
      }
      return rows.size() == 1 ? "there are no resources\n" : Output.table(rows);
    }
  }

  /// `dcore resource explain`.
  @Command(
      name = "explain",
      description = "Says why a resource is where it is, and where else it could be.")
  static final class Explain extends OfOne {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.call(ResourcesApi.EXPLAIN, new ResourcesApi.Named(name)), Explain::text);
    }

    private static String text(ResourcesApi.Explained answer) {
      ResourceInfo resource = answer.resource();
      StringBuilder text = new StringBuilder(place(resource));
      String owner = resource.owner();
      text.append(owner == null ? "\n" : ": " + resource.reason() + "\n");
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NODE", "HAS", "OF", "COULD IT BE THERE?"));
      boolean next = true;
      boolean misplaced = false;
      for (ResourcesApi.Candidate each : answer.nodes()) {
        String refusal = each.refusal();
        boolean here = each.name().equals(owner);
        String could =
            here
                ? refusal == null ? "it is" : "it is, against a rule: " + refusal
                : refusal != null ? "no: " + refusal : next ? "yes, the next one" : "yes";
        misplaced |= here && refusal != null && resource.movesTo() == null;
        next &= here || refusal != null;
        long capacity = each.capacity();
        rows.add(
            List.of(
                each.name(),
                String.valueOf(each.weight()),
                capacity == 0 ? "any" : String.valueOf(capacity),
                could));
      }
      text.append(rows.size() == 1 ? "no node takes its type\n" : "\n" + Output.table(rows));
      if (misplaced) {
        text.append("\nIt keeps running there, and moves as soon as another node can have it.\n");
      } else if (owner != null) {
        text.append("\nIt moves when ")
            .append(owner)
            .append(" dies, leaves or drains, and when `dcore rebalance` finds a better place.\n");
      }
      return text.toString();
    }
  }

  /// `dcore resource move`.
  @Command(name = "move", description = "Moves a resource to a node, and waits until it is there.")
  static final class Move extends OfOne {
    @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
    private String to = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.MOVE, new ResourcesApi.Move(name, to)), ResourceCommand::place);
    }
  }

  /// `dcore resource delete`.
  @Command(name = "delete", description = "Stops a resource and deletes it.")
  static final class Delete extends OfOne {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.DELETE, new ResourcesApi.Named(name)),
          answer -> answer.deleted() + " is deleted");
    }
  }

  /// `dcore resource type`.
  @Command(name = "type", description = "Sets how resources of a type are distributed.")
  static final class Type extends AskingCommand {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The type.")
    private String type = "";

    @Option(
        names = "--strategy",
        paramLabel = "NAME",
        description =
            "The node that has least (least), by the hash of the names so that few move (hash), "
                + "the one that made it (local), or any (random).")
    private @Nullable String strategy;

    @Option(
        names = "--quota",
        paramLabel = "N",
        description = "The most that there may be; 0 for any number.")
    private @Nullable Long quota;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.CONFIGURE, new ResourcesApi.Configure(type, strategy, quota)),
          Type::text);
    }

    private static String text(ResourcesApi.TypeInfo set) {
      long most = set.quota();
      return set.type()
          + ": strategy "
          + set.strategy()
          + ", "
          + (most == 0 ? "any number" : "at most " + most);
    }
  }
}
