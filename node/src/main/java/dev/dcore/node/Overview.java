package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The status reports of all members, collected by one member.
///
/// @param observer the member that queried the others
/// @param members the reports of the members that responded, sorted by name
/// @param silent the members that did not respond, each with the reason
/// @param conflicts a description of each contradiction between the reports
@Api
public record Overview(
    String observer,
    List<MemberReport> members,
    Map<String, String> silent,
    List<String> conflicts) {
  public Overview {
    members = members.stream().sorted(Comparator.comparing(MemberReport::name)).toList();
    conflicts = List.copyOf(conflicts);
  }

  /// Returns the values that members have published under this name with [Cluster#report], keyed by
  /// member name.
  public Map<String, Object> reports(String name) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (MemberReport member : members) {
      Object value = member.reports().get(name);
      if (value != null) {
        values.put(member.name(), value);
      }
    }
    return values;
  }

  /// Returns the `HOST:PORT` that an application listens on, by member name.
  public Map<String, String> addresses(String application) {
    Map<String, String> addresses = new LinkedHashMap<>();
    for (MemberReport member : members) {
      for (ApplicationReport report : member.applications()) {
        if (report.name().equals(application) && !report.address().isEmpty()) {
          addresses.put(member.name(), report.address());
        }
      }
    }
    return addresses;
  }

  /// Returns the sum, average, minimum and maximum of the numeric values in [#reports].
  public DoubleSummaryStatistics numbers(String name) {
    return reports(name).values().stream()
        .filter(Number.class::isInstance)
        .mapToDouble(value -> ((Number) value).doubleValue())
        .summaryStatistics();
  }
}
