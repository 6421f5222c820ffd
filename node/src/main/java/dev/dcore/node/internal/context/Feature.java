package dev.dcore.node.internal.context;

import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.node.NodeFailed;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One part of a node, such as its queues or its resources. A node starts its features in order,
/// and stops them in reverse order.
///
/// ```text
///   start --> closing --> work ends --> handOver --> release --> the node leaves --> halt
/// ```
///
/// At "work ends", the node stops the workers and servers that were registered with
/// [OrderlyStop#add]. [#halt] may be called at any point.
public interface Feature {
  /// Called once the node has read its data directory, which may be before it has joined the
  /// cluster. If this method throws, the node halts.
  default void start() throws NodeFailed, InterruptedException {}

  /// Returns how full this feature's tables are, for the metrics. Must not block.
  default CompletableFuture<List<Occupancy>> occupancy() {
    return CompletableFuture.completedFuture(List.of());
  }

  /// Called at the start of the node's blocking `close`. May be called several times.
  default void closing() {}

  /// Returns whether the calling thread is one that this feature waits for during shutdown, such as
  /// a handler's thread. Such a thread must not wait for the node to stop, or it would deadlock.
  default boolean awaitsCaller() {
    return false;
  }

  /// Transfers whatever this feature owns on this node to other nodes. The calling thread is
  /// interrupted if the transfer times out.
  default void handOver() {}

  /// Releases locks and leases, just before the node leaves the cluster.
  ///
  /// @param workEnded whether all work has stopped. If not, the locks and leases of the running
  ///   work must not be released, but left to expire.
  default void release(boolean workEnded) throws InterruptedException {}

  /// Called once, when the node has stopped. Must not wait, except briefly for a write to end.
  default void halt() {}
}
