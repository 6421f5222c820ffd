package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.audit.AuditApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore audit`: searches the audit logs of all agents, and prints the matching calls.
@Command(
    name = "audit",
    description = {
      "Shows who changed what, and who was refused.",
      "Merges the audit logs of all agents by time, and requires the administer role. Exits with 1 "
          + "if an agent did not answer."
    })
public final class AuditCommand extends AskingCommand {
  @Option(
      names = "--who",
      paramLabel = "NAME",
      description = "Only calls made by this token holder, user or certificate.")
  private @Nullable String who;

  @Option(
      names = "--name",
      paramLabel = "PREFIX",
      description = "Only calls on keys, queues and other objects whose names have this prefix.")
  private @Nullable String name;

  @Option(
      names = "--result",
      paramLabel = "RESULT",
      description = "Only calls with this result: ok, failed, or a code such as permission_denied.")
  private @Nullable String result;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only calls newer than this, such as 10m or 2h.")
  private @Nullable Duration since;

  @Option(names = "--until", paramLabel = "TIME", description = "Only calls older than this.")
  private @Nullable Duration until;

  @Option(
      names = "--lines",
      paramLabel = "N",
      defaultValue = "100",
      description = "Number of recent calls to print (default: ${DEFAULT-VALUE}).")
  private int lines;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (lines < 1 || lines > AuditApi.LINES_MAX) {
      throw CommandFailed.usage(
          "--lines must be a number from 1 to " + AuditApi.LINES_MAX + ", not " + lines);
    }
    AuditApi.Filter filter = new AuditApi.Filter(who, name, result, since, until, lines);
    AuditApi.Trail trail =
        agents.failOver(
            true, agents::any, agent -> AgentCalls.callStore(agent, AuditApi.SEARCH, filter));
    int _ = output.lines(trail, AuditCommand::text);
    return trail.silent().isEmpty() ? 0 : 1;
  }

  private static String text(AuditApi.Trail trail) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TIME", "AGENT", "WHO", "FROM", "VIA", "OPERATION", "RESULT", "NAMES"));
    for (AuditApi.Line line : trail.lines()) {
      rows.add(
          List.of(
              line.at(),
              line.agent(),
              Output.orDash(line.holder()),
              Output.orDash(line.client()),
              line.via(),
              line.operation(),
              line.result(),
              names(line)));
    }
    StringBuilder text =
        new StringBuilder(trail.lines().isEmpty() ? "no call matches\n" : Output.table(rows));
    if (trail.more()) {
      text.append("older calls match too: raise --lines, or pass --until\n");
    }
    for (AuditApi.Gap gap : trail.gaps()) {
      if (gap.dropped() > 0) {
        text.append(gap.agent() + " has dropped " + Output.count(gap.dropped(), "line") + "\n");
      }
      if (gap.discardedUntil() != null) {
        text.append(gap.agent() + " has deleted lines up to " + gap.discardedUntil() + "\n");
      }
      if (gap.reason() != null) {
        text.append(gap.agent() + ": " + gap.reason() + "\n");
      }
    }
    for (AuditApi.Silent silent : trail.silent()) {
      text.append(silent.agent() + " did not answer: " + silent.reason() + "\n");
    }
    return text.toString();
  }

  /// Formats the names that a call accessed, followed by the number of omitted names in parentheses
  /// and any details in brackets.
  private static String names(AuditApi.Line line) {
    String names = joinWithSpaces(line.names());
    return (line.omitted() == 0 ? Output.orDash(names) : names + " (" + line.omitted() + ")")
        + (line.details().isEmpty() ? "" : " [" + joinWithSpaces(line.details()) + "]");
  }

  private static String joinWithSpaces(List<String> texts) {
    return texts.stream().map(each -> ShownText.among(' ', each)).collect(Collectors.joining(" "));
  }
}
