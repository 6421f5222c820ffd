package dev.dcore.sim.check.model;

import java.util.List;

/// One state of one node in the model checker.
///
/// @param node the node's index
/// @param snapshot the saved objects, from which the state can be restored
/// @param dead the bit set of the members that the node has declared dead
record Local(int node, Snapshot snapshot, Status status, int dead) {
  /// The node's pending work, from which the model checker chooses the next step. Messages in
  /// flight are tracked separately.
  ///
  /// @param up whether the node is running
  /// @param timers the timers that have not fired yet
  /// @param saves the indexes of the node's durable values and stores whose disk write has not
  ///   completed yet
  /// @param operations the number of client operations pending on this node
  record Status(boolean up, List<ModelTimers.Due> timers, List<Integer> saves, int operations) {}
}
