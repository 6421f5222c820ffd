package dev.dcore.kernel.internal.replica.voters;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// The events that tell an operator what departures and returns mean for the store.
public sealed interface VotersTrace extends TraceRecord {
  /// This node is leaving with its vote, and the other voters are too few. That is normal when the
  /// whole cluster stops.
  @TraceName("majority-ends")
  record MajorityEnds(String detail) implements VotersTrace, Notable {}

  /// Voters have left, and this node keeps running without a majority.
  @TraceName("majority-left")
  record MajorityLeft(String detail) implements VotersTrace, Warning {}

  /// A member has returned under a voter's name with a new id, and has taken that vote.
  @TraceName("vote-inherited")
  record VoteInherited(String name, String from, String to) implements VotersTrace, Notable {}
}
