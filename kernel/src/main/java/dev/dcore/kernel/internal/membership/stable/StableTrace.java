package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// Trace events of [Stable], the protocol by which nodes agree on a numbered chain of member lists
/// (*views*). A `Cut` is the change from one view to the next, and is decided by Paxos.
public sealed interface StableTrace extends TraceRecord {
  /// This node has installed a view.
  ///
  /// @param lineage the id of the view's chain, in hexadecimal
  /// @param by how this node obtained the view: `founding` if it started a new chain, `decision` if
  ///   its own proposal was chosen, `vote` if a cut that it had accepted was chosen, and `cuts` or
  ///   `whole` if a peer sent the changes or the entire view
  /// @param member whether the view lists this process
  @TraceName("stable-view")
  record ViewHeld(String lineage, long number, int size, String by, boolean member)
      implements StableTrace, Notable {}

  /// This node starts phase 2 of Paxos, in which it asks the members to accept a cut.
  ///
  /// @param number the number of the view that the cut applies to
  /// @param bound true if an acceptor reported this cut in phase 1, so that the node must propose
  ///   it; false if it is the node's own cut
  @TraceName("cut-proposed")
  record Proposed(long number, long ballot, int removed, int added, boolean bound)
      implements StableTrace, Notable {}

  /// A proposal ended without a decision.
  @TraceName("cut-dropped")
  record ProposalDropped(long number, long ballot, String reason) implements StableTrace {}

  /// A received view could not be decoded.
  @TraceName("stable-view-unreadable")
  record ViewUnreadable(String reason) implements StableTrace, Warning {}
}
