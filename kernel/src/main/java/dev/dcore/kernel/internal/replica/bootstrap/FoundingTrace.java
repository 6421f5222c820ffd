package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// The trace events that a node emits while the replicated store is being bootstrapped ("founded").
/// They show an operator what the node is waiting for.
sealed interface FoundingTrace extends TraceRecord {
  /// This node is waiting for more nodes before it bootstraps the store.
  ///
  /// @param found the number of nodes found so far, including this one. A node counts only if it is
  ///   configured with the same `expected` number
  @TraceName("founding-waits")
  record Waits(int found, int expected) implements FoundingTrace, Notable {}

  /// Another node is configured to wait for a different number of nodes (`itsNumber`). Neither node
  /// counts the other towards the number that it expects.
  @TraceName("founding-differs")
  record Differs(String node, int itsNumber, int expected) implements FoundingTrace, Warning {}

  /// The bootstrap has been blocked for a long time.
  ///
  /// @param silent a message that explains the cause, such as a silent node, and tells the operator
  ///   what to do
  @TraceName("founding-hangs")
  record Hangs(String silent) implements FoundingTrace, Warning {}

  /// This node's cluster contains two separate stores: one of its members is the leader of a
  /// different store.
  @TraceName("two-stores")
  record TwoStores(String detail) implements FoundingTrace, Warning {}

  /// This node has learned the store's initial voters.
  @TraceName("founding-ended")
  record Ended(String voters) implements FoundingTrace, Notable {}
}
