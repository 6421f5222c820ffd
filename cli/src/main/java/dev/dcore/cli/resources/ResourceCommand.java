package dev.dcore.cli.resources;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.node.internal.coordination.resources.ResourcesApi;
import dev.dcore.node.internal.coordination.resources.ResourcesApi.ResourceInfo;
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
      "Assigns resources, such as shards, to one node each.",
      "The cluster picks the owner, and picks a new one when the owner dies, leaves or drains."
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
  /// The base class of the commands that act on a single resource.
  abstract static class SingleResourceCommand extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the resource.")
    String name = "";
  }

  /// `dcore resource create`.
  @Command(name = "create", description = "Creates a resource and prints its owner.")
  static final class Create extends SingleResourceCommand {
    @Option(
        names = "--type",
        required = true,
        paramLabel = "TYPE",
        description = "The resource type. Resources of one type are balanced together.")
    private String type = "";

    @Option(
        names = "--weight",
        paramLabel = "N",
        defaultValue = "1",
        description = "The load that the resource adds to its node (default: ${DEFAULT-VALUE}).")
    private long weight;

    @Option(
        names = "--spread",
        paramLabel = "TAG",
        description = "Spreads this type evenly across the values of a node tag, such as zone.")
    private @Nullable String spread;

    @Option(
        names = "--needs",
        paramLabel = "KEY=VALUE",
        converter = {Word.Named.class, Word.OrNone.class},
        description = "A tag that the owner must have; repeatable.")
    private Map<String, String> needs = new LinkedHashMap<>();

    @Option(
        names = "--tag",
        paramLabel = "KEY=VALUE",
        converter = {Word.Named.class, Word.OrNone.class},
        description = "Sets a tag on the resource itself; repeatable.")
    private Map<String, String> tags = new LinkedHashMap<>();

    @Option(
        names = "--from",
        paramLabel = "KEY",
        description = "Start of the key range, if the resource represents one.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "KEY", description = "End of the key range, exclusive.")
    private @Nullable String to;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      ResourcesApi.Create create =
          new ResourcesApi.Create(name, type, weight, spread, pairs(needs), pairs(tags), from, to);
      return output.line(
          agents.call(ResourcesApi.CREATE, create), ResourceCommand::describePlacement);
    }

    private static List<String> pairs(Map<String, String> tags) {
      return tags.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    }
  }

  private static String describePlacement(ResourceInfo resource) {
    String owner = resource.owner();
    return owner == null
        ? resource.name() + " has no node yet: " + resource.reason()
        : resource.name() + " is on " + owner;
  }

  /// `dcore resource list`.
  @Command(name = "list", description = "Lists resources and their owners.")
  static final class ListAll extends AskingCommand {
    @Option(names = "--type", paramLabel = "TYPE", description = "Only resources of this type.")
    private @Nullable String type;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.call(ResourcesApi.LIST, new ResourcesApi.Find(type)), ListAll::table);
    }

    private static String table(ResourcesApi.Found answer) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NAME", "TYPE", "NODE", "MOVES TO", "WEIGHT", "REASON"));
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
      description = "Explains a resource's placement, and lists other candidate nodes.")
  static final class Explain extends SingleResourceCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.call(ResourcesApi.EXPLAIN, new ResourcesApi.Named(name)), Explain::text);
    }

    private static String text(ResourcesApi.Explained answer) {
      ResourceInfo resource = answer.resource();
      StringBuilder text = new StringBuilder(describePlacement(resource));
      String owner = resource.owner();
      text.append(owner == null ? "\n" : ": " + resource.reason() + "\n");
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NODE", "LOAD", "CAPACITY", "ELIGIBLE"));
      boolean isNextChoice = true;
      boolean misplaced = false;
      for (ResourcesApi.Candidate each : answer.nodes()) {
        String refusal = each.refusal();
        boolean isOwner = each.name().equals(owner);
        String eligibility =
            isOwner
                ? refusal == null
                    ? "current owner"
                    : "current owner, but violates a rule: " + refusal
                : refusal != null ? "no: " + refusal : isNextChoice ? "yes, next choice" : "yes";
        misplaced |= isOwner && refusal != null && resource.movesTo() == null;
        isNextChoice &= isOwner || refusal != null;
        long capacity = each.capacity();
        rows.add(
            List.of(
                each.name(),
                String.valueOf(each.weight()),
                capacity == 0 ? "unlimited" : String.valueOf(capacity),
                eligibility));
      }
      text.append(rows.size() == 1 ? "no node hosts its type\n" : "\n" + Output.table(rows));
      if (misplaced) {
        text.append("\nIt keeps running there, and moves as soon as another node is eligible.\n");
      } else if (owner != null) {
        text.append("\nIt moves when ")
            .append(owner)
            .append(" dies, leaves or drains, and when `dcore rebalance` finds a better place.\n");
      }
      return text.toString();
    }
  }

  /// `dcore resource move`.
  @Command(name = "move", description = "Moves a resource to a node and waits until it arrives.")
  static final class Move extends SingleResourceCommand {
    @Parameters(index = "1", paramLabel = "NODE", description = "Name of the target node.")
    private String to = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.MOVE, new ResourcesApi.Move(name, to)),
          ResourceCommand::describePlacement);
    }
  }

  /// `dcore resource delete`.
  @Command(name = "delete", description = "Stops a resource and deletes it.")
  static final class Delete extends SingleResourceCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.DELETE, new ResourcesApi.Named(name)),
          answer -> "deleted " + answer.deleted());
    }
  }

  /// `dcore resource type`.
  @Command(name = "type", description = "Sets the placement rules of a resource type.")
  static final class Type extends AskingCommand {
    @Parameters(index = "0", paramLabel = "TYPE", description = "Name of the type.")
    private String type = "";

    @Option(
        names = "--strategy",
        paramLabel = "NAME",
        description =
            "How to choose a resource's node. least picks the least loaded node. hash "
                + "picks by a hash of the resource and node names, so that few resources move. "
                + "local picks the node that created the resource. random picks any node.")
    private @Nullable String strategy;

    @Option(
        names = "--quota",
        paramLabel = "N",
        description = "Maximum number of resources of this type; 0 for no limit.")
    private @Nullable Long quota;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.call(ResourcesApi.CONFIGURE, new ResourcesApi.Configure(type, strategy, quota)),
          Type::text);
    }

    private static String text(ResourcesApi.TypeInfo typeInfo) {
      long resourcesMax = typeInfo.quota();
      return typeInfo.type()
          + ": strategy "
          + typeInfo.strategy()
          + ", "
          + (resourcesMax == 0 ? "no quota" : "at most " + resourcesMax);
    }
  }
}
