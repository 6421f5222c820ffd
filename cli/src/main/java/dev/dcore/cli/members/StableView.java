package dev.dcore.cli.members;

import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.members.MembersApi.ViewMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Fetches and formats the stable view for `members --view stable`. A stable view is a numbered
/// version of the member list that the members have agreed on.
final class StableView {
  /// The maximum time to wait for the view. This is twice as long as a view takes to form when all
  /// members start together.
  private static final Duration LIMIT = Duration.ofSeconds(12);

  private StableView() {}

  /// Returns the agent's stable view. A cluster's first view contains only its founder, so this
  /// waits the few seconds until the others are added.
  ///
  /// @param members the members that the agent sees now
  /// @throws IOException if the call fails, or no view exists in time
  static ViewInfo await(Caller agent, List<MemberInfo> members)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    long alive = members.stream().filter(MemberInfo::alive).count();
    Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofMillis(400));
    while (true) {
      boolean timedOut = System.nanoTime() > deadline;
      try {
        ViewInfo view = agent.call(MembersApi.STABLE_VIEW);
        if (timedOut || !isForming(view, alive)) {
          return view;
        }
      } catch (AdminClient.Refused e) {
        if (timedOut || e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
      }
      Thread.sleep(backoff.next());
    }
  }

  /// Returns whether this is the cluster's first view and some live members are still missing from
  /// it. If a later view omits a live member, the omission is deliberate, so waiting would not
  /// help.
  static boolean isForming(ViewInfo view, long alive) {
    return view.number() <= 1 && view.members().size() < alive;
  }

  /// Filters the view to the `wanted` members. Members that are absent from the agent's current
  /// member list are kept too, since they have no tags to filter by.
  static ViewInfo restrictTo(ViewInfo view, List<MemberInfo> wanted) {
    Set<String> ids = wanted.stream().map(MemberInfo::id).collect(Collectors.toSet());
    List<ViewMember> members =
        view.members().stream()
            .filter(member -> ids.contains(member.id()) || member.name() == null)
            .toList();
    return new ViewInfo(view.lineage(), view.number(), view.member(), members);
  }

  static String text(ViewInfo view) {
    List<List<String>> rows = new ArrayList<>();
    for (ViewMember member : view.members()) {
      rows.add(
          List.of(
              Objects.requireNonNullElse(member.name(), member.id()),
              Output.orDash(member.address()),
              Output.orDash(member.state()),
              Long.toString(member.boot()),
              Long.toString(member.since())));
    }
    rows.sort(Comparator.comparing(List::getFirst, NaturalOrder.BY_NAME));
    String size = Output.count(rows.size(), "member");
    rows.addFirst(List.of("NAME", "ADDRESS", "STATE", "BOOT", "SINCE"));
    return "view %s of lineage %s, %s\n".formatted(view.number(), view.lineage(), size)
        + Output.table(rows);
  }
}
