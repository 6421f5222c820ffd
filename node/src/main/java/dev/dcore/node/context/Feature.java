package dev.dcore.node.context;

import dev.dcore.node.NodeFailed;

/// One part of a node, such as its queues or its resources. A node starts its features in the order
/// of their list, and stops them in reverse.
///
/// ```text
///   start --> closing --> work ends --> handOver --> release --> the node leaves --> halt
/// ```
///
/// Workers and servers end at the third step, by [OrderlyStop#add]. [#halt] may come at any time.
public interface Feature {
  /// The node has read its data directory, and may not be up yet. A failure halts the node.
  default void start() throws NodeFailed, InterruptedException {}

  /// A caller is about to wait for the node to leave. May be called several times.
  default void closing() {}

  /// Whether the stop of this feature would wait for the calling thread.
  default boolean awaitsCaller() {
    return false;
  }

  /// Gives what this node owns to other nodes. An interrupt says that the time is over.
  default void handOver() {}

  /// Releases locks and leases, just before the node leaves.
  ///
  /// @param workEnded false when some work still runs: what that work holds must be left to expire
  default void release(boolean workEnded) throws InterruptedException {}

  /// The node is gone. Called once, and must not wait for anything.
  default void halt() {}
}
