package dev.dcore.node.doctor;

import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.diagnostics.Finding;
import dev.dcore.node.store.StoreTiming;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks, for `dcore doctor`, that all replicas of the store have the same election timeout.
final class TimingChecks {
  private TimingChecks() {}

  static List<Finding> findings(Overview overview) {
    Map<Object, List<String>> membersByTimeout = new LinkedHashMap<>();
    for (MemberReport member : overview.members()) {
      MemberReport.Store store = member.store();
      if (store != null && store.replicated()) {
        // A member that reports no election timeout uses the default.
        Object timeout =
            member.reports().getOrDefault(StoreTiming.STATEMENT, StoreTiming.DEFAULT.text());
        membersByTimeout.computeIfAbsent(timeout, _ -> new ArrayList<>()).add(member.name());
      }
    }
    if (membersByTimeout.size() < 2) {
      return List.of();
    }
    List<String> groups = new ArrayList<>();
    membersByTimeout.forEach(
        (timeout, memberNames) -> groups.add(timeout + " on " + String.join(", ", memberNames)));
    return List.of(
        Finding.note(
            "store",
            ("the election timeouts differ (%s): this is safe while you roll out a new "
                    + "value, but afterwards give every agent the same --election-timeout")
                .formatted(String.join("; ", groups))));
  }
}
