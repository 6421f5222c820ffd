package dev.dcore.cli.members;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.internal.members.NetworkApi;
import dev.dcore.node.internal.members.NetworkApi.PathInfo;
import dev.dcore.node.internal.members.NetworkApi.ReachabilityInfo;
import dev.dcore.node.internal.members.NetworkApi.Silent;
import dev.dcore.node.internal.members.Reachability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

/// `dcore reachability`.
@Command(
    name = "reachability",
    description = {
      "Shows which members can reach each other directly.",
      "Asks every member which peers answered its last direct ping. With more than 16 "
          + "members, lists only the failing paths."
    })
public final class ReachabilityCommand extends AskingCommand {
  private static final int MATRIX_MEMBERS_MAX = 16;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.lines(agents.survey(NetworkApi.REACHABILITY), ReachabilityCommand::text);
  }

  static String text(ReachabilityInfo reachability) {
    List<String> names = reachability.members().stream().sorted(NaturalOrder.BY_NAME).toList();
    List<String> problems = problems(reachability);
    StringBuilder text = new StringBuilder();
    if (names.size() <= MATRIX_MEMBERS_MAX) {
      text.append(
          "last direct ping from each member (row) to each other (column), in milliseconds\n");
      text.append(matrix(names, reachability.paths())).append('\n');
    }
    if (problems.isEmpty()) {
      text.append("no path between the ")
          .append(names.size())
          .append(" members is known to fail\n");
    }
    problems.forEach(problem -> text.append(problem).append('\n'));
    return text.toString();
  }

  private static String matrix(List<String> names, List<PathInfo> paths) {
    Map<String, String> cells = new LinkedHashMap<>();
    for (PathInfo path : paths) {
      cells.put(path.from() + " " + path.to(), cell(path));
    }
    return TopologyCommand.matrix(
        names, (from, to) -> from.equals(to) ? "." : cells.getOrDefault(from + " " + to, "?"));
  }

  private static String cell(PathInfo path) {
    Double millis = path.roundTripMillis();
    return switch (path.last()) {
      case "answered" -> millis == null ? "ok" : String.format(Locale.ROOT, "%.2f", millis);
      case "missed" -> "missed";
      default -> "-";
    };
  }

  private static List<String> problems(ReachabilityInfo reachability) {
    List<String> problems = new ArrayList<>();
    for (Silent silent : reachability.silent()) {
      problems.add(silent.name() + " did not answer when asked: " + silent.reason());
    }
    for (Reachability.Broken broken : reachability.broken()) {
      String from = broken.from();
      String to = broken.to();
      if (!broken.certain()) {
        problems.add(from + " had no answer from " + to + " to its last direct ping");
      } else if (broken.bothWays()) {
        problems.add("datagrams between " + from + " and " + to + " are lost in both directions");
      } else {
        problems.add("datagrams from " + from + " do not arrive at " + to);
      }
    }
    return problems;
  }
}
