package dev.dcore.node.internal.audit;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.audit.AuditApi.Gap;
import dev.dcore.node.internal.audit.AuditApi.Line;
import dev.dcore.node.internal.audit.AuditApi.Silent;
import dev.dcore.node.internal.audit.AuditApi.Trail;
import dev.dcore.node.internal.audit.Continuity.KnownMember;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// Merges the members' search results into one audit trail. Not thread-safe.
final class MergedTrail {
  private record TimestampedLine(Instant at, Line line) {}

  private final int linesMax;
  private final Set<String> memberIds = new TreeSet<>();
  private final List<TimestampedLine> lines = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();

  /// Maps each member name to the most recent former member with that name.
  private final SortedMap<String, KnownMember> former = new TreeMap<>();

  /// The certificate-issuance lines that have been added so far. This set filters out duplicates,
  /// which arise because every member with a copy of the CA's directory returns the same lines.
  private final Set<String> certificates = new TreeSet<>();

  /// The earliest time from which every member's result is complete. At least one member truncated
  /// its result here, so older lines are left out of the merged trail.
  private Instant completeFrom = Instant.MIN;

  /// Whether some matching lines were omitted because of a limit.
  private boolean truncated;

  MergedTrail(int linesMax, List<Member> members) {
    this.linesMax = linesMax;
    members.forEach(each -> memberIds.add(each.id().toString()));
  }

  void add(String agent, Search.Found found) throws IOException {
    Instant first = null;
    for (String text : found.lines()) {
      Line line = Search.line(agent, JsonObject.parse(text));
      Instant at = Instant.parse(line.at());
      first = first == null ? at : first;
      if (!line.operation().equals(IssuedCertificates.OPERATION) || certificates.add(text)) {
        lines.add(new TimestampedLine(at, line));
      }
    }
    if (found.more() && first != null && first.isAfter(completeFrom)) {
      completeFrom = first;
    }
    lines.sort(Comparator.comparing(TimestampedLine::at));
    truncated |= found.more() || lines.size() > linesMax;
    lines.subList(0, Math.max(0, lines.size() - linesMax)).clear();

    if (found.dropped() > 0 || found.discardedUntil() != null) {
      gaps.add(new Gap(agent, found.dropped(), found.discardedUntil(), null));
    }
    for (String reason : found.gaps()) {
      gaps.add(new Gap(agent, 0, null, reason));
    }
    for (KnownMember member : found.gone()) {
      if (!memberIds.contains(member.id())) {
        former.merge(
            member.name(), member, BinaryOperator.maxBy(Comparator.comparing(KnownMember::until)));
      }
    }
  }

  /// Returns the merged trail. `silent` lists the members that did not answer the search.
  Trail finish(List<Silent> silent) {
    for (KnownMember member : former.values()) {
      String reason =
          Search.gap(member.until(), "the member was replaced or removed, so its log is gone");
      gaps.add(new Gap(member.name(), 0, null, reason));
    }
    List<Line> merged =
        lines.stream()
            .filter(each -> !each.at().isBefore(completeFrom))
            .map(TimestampedLine::line)
            .toList();
    return new Trail(merged, truncated, gaps, silent);
  }
}
