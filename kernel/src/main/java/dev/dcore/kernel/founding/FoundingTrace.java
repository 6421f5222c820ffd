package dev.dcore.kernel.founding;

import dev.dcore.kernel.monitoring.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// Trace events of a founding.
sealed interface FoundingTrace extends TraceRecord {
  /// @param found nodes that wait for as many as this one does, itself included
  @TraceName("founding-waits")
  record Waits(int found, int expected) implements FoundingTrace, Notable {}

  /// Another node waits for another number: neither counts the other.
  @TraceName("founding-differs")
  record Differs(String node, int itsNumber, int expected) implements FoundingTrace, Warning {}

  /// Nodes that may hold a store have been silent for long, and none begins without their answer.
  ///
  /// @param silent who they are, and what to do
  @TraceName("founding-hangs")
  record Hangs(String silent) implements FoundingTrace, Warning {}

  /// The leader of another store is a member of this node's cluster.
  @TraceName("two-stores")
  record TwoStores(String detail) implements FoundingTrace, Warning {}

  /// This node belongs to the replicated store that began with these voters.
  @TraceName("founding-ended")
  record Ended(String voters) implements FoundingTrace, Notable {}
}
