package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore members`.
@Command(name = "members", description = "Lists the cluster's members, as seen by one agent.")
public final class MembersCommand extends AskingCommand {
  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Only members whose `zone` tag has this value.")
  private @Nullable String zone;

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = "Only members with this tag; repeatable.")
  private Map<String, String> tags = new LinkedHashMap<>();

  @Option(
      names = "--view",
      paramLabel = "weak|stable",
      defaultValue = "weak",
      description = {
        "weak: the agent's current view (default).",
        "stable: the member list that the members have agreed on. Views with the same "
            + "number are identical on all members."
      })
  private View view = View.WEAK;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agents.any(),
        agent -> {
          Caller caller = Caller.of(agent);
          List<MemberInfo> members = filter(caller.call(MembersApi.MEMBERS), zone, tags);
          if (view == View.STABLE) {
            return output.lines(
                StableView.restrictTo(StableView.await(caller, members), members),
                StableView::text);
          }
          System.out.print(render(members, output.json()));
          return 0;
        });
  }

  /// Returns the members that are in the zone and have all the tags. A null zone matches every
  /// member.
  static List<MemberInfo> filter(
      List<MemberInfo> members, @Nullable String zone, Map<String, String> tags) {
    return members.stream()
        .filter(member -> zone == null || zone.equals(member.zone()))
        .filter(member -> member.tags().entrySet().containsAll(tags.entrySet()))
        .toList();
  }

  static String render(List<MemberInfo> members, boolean json) {
    List<MemberInfo> sorted = new ArrayList<>(members);
    sorted.sort(Comparator.comparing(MemberInfo::name, NaturalOrder.BY_NAME));
    if (json) {
      return Output.prettyJson(sorted) + "\n";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "ADDRESS", "STATE", "INCARNATION", "TAGS", "ROUND TRIP"));
    sorted.forEach(member -> rows.add(cells(member)));
    return Output.table(rows);
  }

  static List<String> cells(MemberInfo member) {
    List<String> pairs = new ArrayList<>();
    member.tags().forEach((key, value) -> pairs.add(key + "=" + ShownText.among(',', value)));
    return List.of(
        member.name(),
        member.address(),
        state(member),
        Long.toString(member.incarnation()),
        Output.orDash(String.join(",", pairs)),
        TopologyCommand.millis(member.rttMillis()));
  }

  /// Formats a member's state. For a live member whose phase is not `up`, appends the phase, as in
  /// `alive (draining)`.
  static String state(MemberInfo member) {
    boolean plain = !member.alive() || member.phase().equals("up");
    return plain ? member.state() : member.state() + " (" + member.phase() + ")";
  }

  private enum View {
    WEAK,
    STABLE;

    /// Returns the name as it is written on the command line.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
