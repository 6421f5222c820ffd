package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.command.Word;
import dev.dcore.node.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.chaos.ChaosApi.ActiveFaults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore chaos`.
@Command(
    name = "chaos",
    description = {
      "Makes faults of running agents, to see what they do.",
      "Agents of `dcore up` take part, and others that were started with --chaos. Each fault ends "
          + "by itself."
    },
    subcommands = {
      ChaosCommand.Partition.class,
      ChaosCommand.Net.class,
      ChaosCommand.Disk.class,
      ChaosCommand.Pause.class,
      ChaosCommand.Kill.class,
      ChaosCommand.Restart.class,
      RandomCommand.class,
      ChaosCommand.ListFaults.class,
      ChaosCommand.Heal.class
    })
public final class ChaosCommand extends CommandGroup {
  ChaosCommand() {
    super("choose a command: partition, net, disk, pause, kill, restart, random, list or heal");
  }

  /// `dcore chaos partition`.
  @Command(
      name = "partition",
      description = {
        "Cuts agents off from each other.",
        "A slash stands between the sides: n1,n2 / n3,n4,n5. One side alone is cut off from all "
            + "others."
      })
  static final class Partition extends FaultCommand.Lasting {
    @Parameters(
        arity = "1..*",
        paramLabel = "AGENT,…",
        hideParamSyntax = true,
        description = "Names of one side, a slash, names of the other.")
    private List<String> sides = List.of();

    @Override
    String fault() {
      return "partition " + String.join(" ", sides);
    }
  }

  /// `dcore chaos net`.
  @Command(
      name = "net",
      description = {
        "Makes the way from one agent to another slow or lossy.",
        "The way back stays as it is. Messages of streams are not lost, they come late."
      })
  static final class Net extends FaultCommand.Lasting {
    @Parameters(
        index = "0",
        paramLabel = "WAY",
        converter = Word.class,
        description =
            "Like 'n2->n3' or 'n1,n2->*', where * stands for all agents. The quotes keep the shell"
                + " from writing to a file.")
    private String way = "";

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        converter = Word.class,
        description = "Everything comes later by this time, like 200ms.")
    private @Nullable String delay;

    @Option(
        names = "--jitter",
        paramLabel = "TIME",
        converter = Word.class,
        description = "The delay varies by up to this time, in both directions.")
    private @Nullable String jitter;

    @Option(
        names = "--drop",
        paramLabel = "PERCENT",
        converter = Word.class,
        description = "Share of datagrams that are lost, like 5%%; 100%% cuts the way.")
    private @Nullable String drop;

    @Override
    String fault() {
      return "net "
          + way
          + part("--delay", delay)
          + part("--jitter", jitter)
          + part("--drop", drop);
    }
  }

  /// `dcore chaos disk`.
  @Command(
      name = "disk",
      description = {
        "Makes the disk of an agent slow, full or failing.",
        "A replica that misses a sync or finds no room stops until its agent starts again: see "
            + "`dcore chaos restart`."
      })
  static final class Disk extends FaultCommand.Lasting {
    @Parameters(
        index = "0",
        paramLabel = "AGENT",
        converter = Word.class,
        description = "The agent with the disk.")
    private String agent = "";

    @Option(
        names = "--slow",
        paramLabel = "TIME",
        converter = Word.class,
        description = "Each operation takes longer by this time, like 500ms.")
    private @Nullable String slow;

    @Option(names = "--full", description = "Writes find no room.")
    private boolean full;

    @Option(names = "--fail-sync", description = "Syncs fail.")
    private boolean failSync;

    @Override
    String fault() {
      return "disk "
          + agent
          + part("--slow", slow)
          + (full ? " --full" : "")
          + (failSync ? " --fail-sync" : "");
    }
  }

  private static String part(String option, @Nullable String value) {
    return value == null ? "" : " " + option + " " + value;
  }

  /// `dcore chaos pause`.
  @Command(
      name = "pause",
      description = {
        "Lets an agent stand still for a while.",
        "It neither knows nor answers others; only its admin API answers about chaos."
      })
  static final class Pause extends FaultCommand.Lasting {
    @Parameters(
        index = "0",
        paramLabel = "AGENT",
        converter = Word.class,
        description = "The agent's name.")
    private String agent = "";

    @Override
    String fault() {
      return "pause " + agent;
    }
  }

  /// `dcore chaos kill`.
  @Command(
      name = "kill",
      description = {
        "Ends the process of an agent at once.",
        "It does not come back by itself: `dcore chaos restart` or `dcore up` starts it again."
      })
  static class Kill extends FaultCommand {
    @Parameters(
        index = "0",
        paramLabel = "AGENT",
        converter = Word.class,
        description = "The agent's name.")
    String agent = "";

    @Override
    String fault() {
      return "kill " + agent;
    }

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      int code = super.call();
      new ChaosClient(agents).awaitEnd(agent);
      return code;
    }
  }

  /// `dcore chaos restart`.
  @Command(
      name = "restart",
      description = "Ends the process of an agent if it runs, and starts it again.")
  static final class Restart extends Kill {
    private record Restarted(String restarted) {}

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      ChaosClient chaos = new ChaosClient(agents);
      if (chaos.runs(agent)) {
        var _ = begin(chaos);
      }
      chaos.start(agent);
      return output.line(new Restarted(agent), done -> done.restarted() + " runs again");
    }
  }

  /// `dcore chaos list`.
  @Command(name = "list", description = "Lists the active faults, and when they end.")
  static final class ListFaults extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(new ChaosClient(agents).list(), ListFaults::text);
    }

    private static String text(ActiveFaults answer) {
      List<ActiveFault> faults = answer.faults();
      if (faults.isEmpty()) {
        return "no fault is active"
            + (answer.enabled() ? "" : ", and " + answer.name() + " takes part in none")
            + "\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("FAULT", "KIND", "ENDS IN"));
      for (ActiveFault each : faults) {
        long seconds = Math.ceilDiv(each.left().toMillis(), 1_000L);
        rows.add(List.of(each.fault(), each.kind(), SpanConverter.text(seconds * 1_000)));
      }
      return Output.table(rows);
    }
  }

  /// `dcore chaos heal`.
  @Command(name = "heal", description = "Ends all faults.")
  static final class Heal extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          new ChaosClient(agents).heal(),
          healed -> "all faults have ended" + FaultCommand.missing(healed.missing()));
    }
  }
}
