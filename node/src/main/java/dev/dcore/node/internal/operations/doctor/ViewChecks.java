package dev.dcore.node.internal.operations.doctor;

import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.members.MembersApi.ViewMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The checks on the agents' member lists.
public final class ViewChecks {
  private ViewChecks() {}

  /// Compares the member lists of several agents.
  static Finding agreement(SequencedMap<String, List<MemberInfo>> views) {
    String first = views.firstEntry().getKey();
    List<MemberInfo> seen = views.firstEntry().getValue();
    for (var other : views.entrySet()) {
      String differs = difference(first, seen, other.getKey(), other.getValue());
      if (differs != null) {
        return Finding.wrong(
            "view", differs + ": wait ten seconds, and if this persists run `dcore reachability`");
      }
    }
    return Finding.ok("view", "all " + views.size() + " agents that answer see the same members");
  }

  /// Returns a finding if every live member is draining.
  static Optional<Finding> findAllDraining(List<MemberInfo> view) {
    List<MemberInfo> alive = view.stream().filter(MemberInfo::alive).toList();
    return !alive.isEmpty() && alive.stream().allMatch(each -> each.phase().equals("draining"))
        ? Optional.of(
            Finding.note(
                "members",
                "every member is draining, so none accepts work: run `dcore drain --off` on one"))
        : Optional.empty();
  }

  /// Returns a finding if the stable view (the agreed member list) cannot change because no
  /// majority of its members is alive. Dead members count towards the view's size, since they may
  /// merely be cut off by a partition.
  public static Optional<Finding> findStuckView(ViewInfo view) {
    List<ViewMember> members = view.members();
    List<String> missing = new ArrayList<>();
    int left = 0;
    for (ViewMember member : members) {
      String state = member.state();
      if (state == null) {
        // Identify the member by its id, because another agent has taken over its name.
        missing.add(member.id());
      } else if (state.equals("dead")) {
        missing.add(String.valueOf(member.name()));
      } else if (state.equals("left")) {
        left++;
      }
    }
    int alive = members.size() - missing.size() - left;
    if (missing.isEmpty() || 2 * alive > members.size()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.wrong(
            "stable view",
            "it cannot change while only "
                + alive
                + " of its "
                + members.size()
                + " members are alive (missing: "
                + String.join(", ", missing)
                + "): run `dcore force-leave NODE` for each member that will not come back"));
  }

  private static String stateKey(MemberInfo member) {
    return member.id() + " " + member.state() + " " + member.incarnation();
  }

  /// Describes the first difference between two agents' member lists, or returns null if they
  /// match.
  public static @Nullable String difference(
      String firstAgent, List<MemberInfo> firstView, String other, List<MemberInfo> secondView) {
    Map<String, MemberInfo> byId = new LinkedHashMap<>();
    secondView.forEach(member -> byId.put(member.id(), member));
    for (MemberInfo member : firstView) {
      MemberInfo counterpart = byId.remove(member.id());
      if (counterpart == null) {
        return other + " does not know " + member.name() + ", which " + firstAgent + " knows";
      }
      if (!stateKey(member).equals(stateKey(counterpart))) {
        return firstAgent
            + " sees "
            + member.name()
            + " "
            + member.state()
            + " in incarnation "
            + member.incarnation()
            + ", and "
            + other
            + " sees it "
            + counterpart.state()
            + " in incarnation "
            + counterpart.incarnation();
      }
    }
    return byId.isEmpty()
        ? null
        : firstAgent
            + " does not know "
            + byId.values().iterator().next().name()
            + ", which "
            + other
            + " knows";
  }
}
