package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.MemberReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds inconsistencies between the members' reports for the cluster overview, such as duplicate
/// names, different versions or leaders, and clock skew.
final class Conflicts {
  /// Longer lists of names are replaced by a count.
  private static final int NAMES_MAX = 8;

  private final List<String> messages = new ArrayList<>();

  private Conflicts() {}

  /// Returns a message for each inconsistency.
  ///
  /// @param members this node's member list, starting with this node
  /// @param clockSkewMillis the members whose clocks are skewed. It maps each name to the number of
  ///   milliseconds by which that member's clock is ahead of this node's
  static List<String> of(
      List<Member> members, List<MemberReport> reports, Map<String, Long> clockSkewMillis) {
    String observer = members.getFirst().name();
    Conflicts found = new Conflicts();
    found.checkDuplicateNames(members);
    found.compare("the coordinator", reports, MemberReport::coordinator);
    found.compare("the version", reports, MemberReport::version);
    found.compare("the number of live members", reports, MemberReport::alive);
    found.checkStores(reports);
    clockSkewMillis.forEach(
        (member, millis) ->
            found.messages.add(
                "the clock of "
                    + member
                    + " is "
                    + Duration.ofMillis(Math.abs(millis)).toSeconds()
                    + (millis > 0 ? " s ahead of" : " s behind")
                    + " that of "
                    + observer));
    return found.messages;
  }

  private void checkDuplicateNames(List<Member> members) {
    Map<String, List<String>> addresses = new TreeMap<>();
    members.stream()
        .filter(member -> member.state().participates())
        .forEach(
            member ->
                addresses
                    .computeIfAbsent(member.name(), _ -> new ArrayList<>())
                    .add(member.address().toString()));
    addresses.forEach(
        (name, sameName) -> {
          if (sameName.size() > 1) {
            messages.add(
                "several members are named " + name + ": " + listOrCount(sameName, "addresses"));
          }
        });
  }

  /// Checks that replicas agree on the leader and, at equal revisions, on the number of keys.
  private void checkStores(List<MemberReport> reports) {
    Map<Long, List<MemberReport>> byRevision = new TreeMap<>();
    for (MemberReport report : reports) {
      MemberReport.Store store = report.store();
      if (store != null && store.replicated()) {
        byRevision.computeIfAbsent(store.revision(), _ -> new ArrayList<>()).add(report);
      }
    }
    List<MemberReport> withLeader =
        byRevision.values().stream()
            .flatMap(List::stream)
            .filter(report -> !store(report).leader().isEmpty())
            .toList();
    compare("the leader of the store", withLeader, report -> store(report).leader());
    byRevision.forEach(
        (revision, reportsAtRevision) ->
            compare(
                "the number of keys at revision " + revision,
                reportsAtRevision,
                report -> store(report).keys()));
  }

  private static MemberReport.Store store(MemberReport report) {
    return Objects.requireNonNull(report.store());
  }

  private void compare(
      String label, List<MemberReport> reports, Function<MemberReport, @Nullable Object> property) {
    Map<String, List<String>> names = new TreeMap<>();
    for (MemberReport report : reports) {
      names
          .computeIfAbsent(String.valueOf(property.apply(report)), _ -> new ArrayList<>())
          .add(report.name());
    }
    if (names.size() > 1) {
      messages.add(label + " differs: " + formatByValue(names));
    }
  }

  /// Formats which members have which value, such as `raft at n1; gossip at n2, n3`.
  ///
  /// @param names a map from each value to the names of the members that have it
  static String formatByValue(Map<String, List<String>> names) {
    return names.entrySet().stream()
        .map(each -> each.getKey() + " at " + listOrCount(each.getValue(), "members"))
        .collect(Collectors.joining("; "));
  }

  private static String listOrCount(List<String> names, String label) {
    return names.size() <= NAMES_MAX ? String.join(", ", names) : names.size() + " " + label;
  }
}
