package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.command.Word;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFaults;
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
      "Injects faults into running agents.",
      "Works on agents started by `dcore up` or with --chaos. Network, disk and pause "
          + "faults expire automatically."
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
  /// `dcore chaos partition`.
  @Command(
      name = "partition",
      description = {
        "Partitions the network between agents.",
        "Separate the sides with a slash: n1,n2 / n3,n4,n5. A single side is isolated from "
            + "all other agents."
      })
  static final class Partition extends FaultCommand.Timed {
    @Parameters(
        arity = "1..*",
        paramLabel = "AGENT,…",
        hideParamSyntax = true,
        description = "The agents on each side, with a slash between the sides.")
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
        "Adds latency or packet loss to the link from one agent to another.",
        "The reverse direction is not affected. On streams, loss delays messages instead of "
            + "dropping them."
      })
  static final class Net extends FaultCommand.Timed {
    @Parameters(
        index = "0",
        paramLabel = "WAY",
        converter = Word.class,
        description =
            "The link, such as 'n2->n3' or 'n1,n2->*', where * means all agents. Quote it, "
                + "or the shell treats > as a redirection.")
    private String link = "";

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        converter = Word.class,
        description = "Latency to add, such as 200ms.")
    private @Nullable String delay;

    @Option(
        names = "--jitter",
        paramLabel = "TIME",
        converter = Word.class,
        description = "Varies the delay by up to this much, up or down.")
    private @Nullable String jitter;

    @Option(
        names = "--drop",
        paramLabel = "PERCENT",
        converter = Word.class,
        description = "Percentage of datagrams to drop, such as 5%%; 100%% cuts the link.")
    private @Nullable String drop;

    @Override
    String fault() {
      return "net "
          + link
          + formatOption("--delay", delay)
          + formatOption("--jitter", jitter)
          + formatOption("--drop", drop);
    }
  }

  /// `dcore chaos disk`.
  @Command(
      name = "disk",
      description = {
        "Makes an agent's disk slow, full or faulty.",
        "If syncs fail for over a minute, the agent exits: see `dcore chaos restart`."
      })
  static final class Disk extends FaultCommand.Timed {
    @Parameters(
        index = "0",
        paramLabel = "AGENT",
        converter = Word.class,
        description = "The agent whose disk is affected.")
    private String agent = "";

    @Option(
        names = "--slow",
        paramLabel = "TIME",
        converter = Word.class,
        description = "Latency to add to each disk operation, such as 500ms.")
    private @Nullable String slow;

    @Option(names = "--full", description = "Makes writes fail because the disk is full.")
    private boolean full;

    @Option(names = "--fail-sync", description = "Makes syncs fail.")
    private boolean failSync;

    @Override
    String fault() {
      return "disk "
          + agent
          + formatOption("--slow", slow)
          + (full ? " --full" : "")
          + (failSync ? " --fail-sync" : "");
    }
  }

  /// Formats an option with a leading space, or returns an empty string if it has no value.
  private static String formatOption(String option, @Nullable String value) {
    return value == null ? "" : " " + option + " " + value;
  }

  /// `dcore chaos pause`.
  @Command(
      name = "pause",
      description = {
        "Pauses an agent temporarily.",
        "The agent stops exchanging messages with other members. Its admin API answers only "
            + "chaos requests."
      })
  static final class Pause extends FaultCommand.Timed {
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
        "Kills an agent's process immediately.",
        "The agent stays down until you run `dcore chaos restart` or `dcore up`."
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
      new ChaosClient(agents).awaitExit(agent);
      return code;
    }
  }

  /// `dcore chaos restart`.
  @Command(
      name = "restart",
      description = "Kills an agent's process if it is running, and restarts it.")
  static final class Restart extends Kill {
    private record Restarted(String restarted) {}

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      ChaosClient chaos = new ChaosClient(agents);
      if (chaos.isRunning(agent)) {
        var _ = begin(chaos);
      }
      chaos.start(agent);
      return output.line(new Restarted(agent), done -> done.restarted() + " has restarted");
    }
  }

  /// `dcore chaos list`.
  @Command(name = "list", description = "Lists the active faults and when they expire.")
  static final class ListFaults extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(new ChaosClient(agents).list(), ListFaults::text);
    }

    private static String text(ActiveFaults answer) {
      List<ActiveFault> faults = answer.faults();
      if (faults.isEmpty()) {
        return "no fault is active"
            + (answer.enabled() ? "" : ", and " + answer.name() + " was started without --chaos")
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
  @Command(name = "heal", description = "Clears all faults.")
  static final class Heal extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          new ChaosClient(agents).heal(),
          healed -> "cleared all faults" + FaultCommand.missing(healed.missing()));
    }
  }
}
