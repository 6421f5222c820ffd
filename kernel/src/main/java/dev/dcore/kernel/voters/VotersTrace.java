package dev.dcore.kernel.voters;

import dev.dcore.kernel.monitoring.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// The events that tell an operator what departures mean for the store.
public sealed interface VotersTrace extends TraceRecord {
  /// This node is leaving with its vote, and the other voters are too few. That is normal when the
  /// whole cluster stops.
  @TraceName("majority-ends")
  record MajorityEnds(String detail) implements VotersTrace, Notable {}

  /// Like [MajorityEnds], while members keep running that may have been meant as successors.
  @TraceName("majority-ends")
  record MajorityEndsBesideOthers(String detail) implements VotersTrace, Warning {}

  /// The leader sees a [Risk].
  @TraceName("majority-at-risk")
  record MajorityAtRisk(String detail) implements VotersTrace, Warning {}

  /// Voters have left, and this node keeps running without a majority.
  @TraceName("majority-left")
  record MajorityLeft(String detail) implements VotersTrace, Warning {}

  /// The [Seniority] could not be read or saved. The leader sends it again after a restart.
  @TraceName("seniority-not-kept")
  record SeniorityNotKept(String reason) implements VotersTrace, Warning {}
}
