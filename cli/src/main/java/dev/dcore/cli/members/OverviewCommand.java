package dev.dcore.cli.members;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.internal.members.MembersApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/// `dcore overview`: prints a table with the status that each member reports about itself. The
/// REPORTS column shows the custom values that applications publish.
@Command(
    name = "overview",
    description = {
      "Shows the load, resources and state of all members.",
      "Queries every member for its own status. Also lists members that do not respond "
          + "within two seconds, and any disagreements between members."
    })
public final class OverviewCommand extends AskingCommand {
  private static final double ROUNDING_SCALE = 100;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.lines(agents.survey(MembersApi.OVERVIEW), OverviewCommand::text);
  }

  static String text(Overview overview) {
    List<MemberReport> members = new ArrayList<>(overview.members());
    members.sort(Comparator.comparing(MemberReport::name, NaturalOrder.BY_NAME));
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "NAME",
            "PHASE",
            "LOAD",
            "HEAP",
            "KEYS",
            "STORE",
            "REVISION",
            "QUEUES",
            "TOPICS",
            "VERSION",
            "REPORTS"));
    TreeSet<String> reportNames = new TreeSet<>();
    TreeSet<String> coordinators = new TreeSet<>();
    StringBuilder notes = new StringBuilder();
    for (MemberReport member : members) {
      rows.add(row(member));
      coordinators.add(member.coordinator());
      reportNames.addAll(member.reports().keySet());
      if (!member.trouble().isEmpty()) {
        notes.append(member.name() + " cannot show its store: " + member.trouble() + "\n");
      }
    }
    overview.silent().forEach((name, why) -> notes.append(name + " did not answer: " + why + "\n"));
    overview.conflicts().forEach(each -> notes.append("conflict: " + each + "\n"));
    reportNames.forEach(name -> notes.append(summary(name, overview.numbers(name))));
    return (coordinators.isEmpty() ? "" : "coordinator " + String.join(", ", coordinators) + "\n")
        + Output.table(rows)
        + notes;
  }

  private static List<String> row(MemberReport member) {
    MemberReport.Store store = member.store();
    return List.of(
        member.name(),
        member.phase(),
        member.load() < 0
            ? "-"
            : String.format(Locale.ROOT, "%.1f of %d", member.load(), member.processors()),
        mebibytes(member.heapBytes()) + " of " + mebibytes(member.heapBytesMax()) + " MiB",
        store == null ? "-" : Long.toString(store.keys()),
        store == null ? "-" : size(store.bytes()),
        store == null ? "-" : Long.toString(store.revision()),
        store == null ? "-" : queues(store.queues(), store.jobs()),
        store == null ? "-" : Integer.toString(store.topics()),
        member.version(),
        member.reports().entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue())
            .collect(Collectors.joining(", ")));
  }

  private static String queues(long queues, long jobs) {
    return queues == 0 ? "0" : queues + " (" + Output.count(jobs, "job") + ")";
  }

  private static long mebibytes(long bytes) {
    return bytes >> 20;
  }

  private static String size(long bytes) {
    return bytes < 1 << 20 ? ((bytes + 1_023) >> 10) + " KiB" : mebibytes(bytes) + " MiB";
  }

  private static String summary(String name, DoubleSummaryStatistics statistics) {
    if (statistics.getCount() == 0) {
      return "";
    }
    return name
        + ": "
        + number(statistics.getSum())
        + " in total, "
        + number(statistics.getAverage())
        + " on average\n";
  }

  private static String number(double value) {
    double rounded = Math.round(value * ROUNDING_SCALE) / ROUNDING_SCALE;
    return rounded == Math.rint(rounded) ? Long.toString((long) rounded) : Double.toString(rounded);
  }
}
