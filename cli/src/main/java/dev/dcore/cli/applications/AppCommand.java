package dev.dcore.cli.applications;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.ApplicationReport;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.members.MembersApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/// `dcore app`.
@Command(
    name = "app",
    description = "Creates application projects and lists running applications.",
    subcommands = {AppCommand.ListCommand.class, NewCommand.class})
public final class AppCommand extends CommandGroup {
  /// `dcore app list`.
  @Command(
      name = "list",
      description = {
        "Lists the applications on each agent, and when they started.",
        "To deploy an application, use `dcore up --app` or `dcore agent --app`."
      })
  static final class ListCommand extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(listing(agents.survey(MembersApi.OVERVIEW)), ListCommand::table);
    }

    // One instance of an application, and the node that it runs on.
    record Instance(@Field(flat = true) ApplicationReport run, String node) {}

    /// The applications of all members.
    ///
    /// @param silent the members that did not answer, as a map from the member's name to the reason
    record Listing(List<Instance> applications, Map<String, String> silent) {}

    private static Listing listing(Overview overview) {
      List<Instance> instances = new ArrayList<>();
      for (MemberReport member : overview.members()) {
        member.applications().forEach(run -> instances.add(new Instance(run, member.name())));
      }
      instances.sort(
          Comparator.comparing((Instance each) -> each.run.name())
              .thenComparingInt(each -> each.run.share())
              .thenComparing(Instance::node, NaturalOrder.BY_NAME));
      return new Listing(instances, overview.silent());
    }

    private static String table(Listing answer) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("APPLICATION", "VERSION", "NODE", "STATE", "SINCE", "ADDRESS", "NOTE"));
      for (Instance row : answer.applications()) {
        ApplicationReport each = row.run();
        // A share is one partition of an application. The index is negative if it is not
        // partitioned.
        long share = each.share();
        rows.add(
            List.of(
                each.name() + (share < 0 ? "" : " share " + share),
                each.version(),
                row.node(),
                each.state(),
                SpanConverter.text(each.seconds() * 1_000),
                Output.orDash(each.address()),
                note(each)));
      }
      StringBuilder silent = new StringBuilder();
      for (String name : answer.silent().keySet()) {
        silent.append(name).append(" does not answer\n");
      }
      return (rows.size() == 1 ? "no applications are running\n" : Output.table(rows)) + silent;
    }

    private static String note(ApplicationReport each) {
      long failures = each.failures();
      String note = each.note();
      return failures == 0 ? note : "failed " + Output.count(failures, "time") + ": " + note;
    }
  }
}
