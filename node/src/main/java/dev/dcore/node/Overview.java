package dev.dcore.node;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One view of what all members say of themselves.
///
/// @param observer the member that asked the others
/// @param members those that answered, in the order of their names
/// @param silent the members that did not, each with the reason
/// @param conflicts where members contradict each other, each one sentence
public record Overview(
    String observer,
    List<MemberReport> members,
    Map<String, String> silent,
    List<String> conflicts) {
  public Overview {
    members = members.stream().sorted(Comparator.comparing(MemberReport::name)).toList();
    conflicts = List.copyOf(conflicts);
  }

  /// What the members say under a name of [Cluster#report], by member.
  public Map<String, Object> reports(String name) {
    Map<String, Object> said = new LinkedHashMap<>();
    for (MemberReport member : members) {
      Object value = member.reports().get(name);
      if (value != null) {
        said.put(member.name(), value);
      }
    }
    return said;
  }

  /// Where an application listens, as `HOST:PORT`, by member.
  public Map<String, String> addresses(String application) {
    Map<String, String> addresses = new LinkedHashMap<>();
    for (MemberReport member : members) {
      for (ApplicationReport each : member.applications()) {
        if (each.name().equals(application) && !each.address().isEmpty()) {
          addresses.put(member.name(), each.address());
        }
      }
    }
    return addresses;
  }

  /// As [#reports], the numbers among them: their sum, average, least and most.
  public DoubleSummaryStatistics numbers(String name) {
    return reports(name).values().stream()
        .filter(Number.class::isInstance)
        .mapToDouble(value -> ((Number) value).doubleValue())
        .summaryStatistics();
  }
}
