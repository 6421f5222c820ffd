package dev.dcore.node;

import dev.dcore.kernel.annotations.ExtensionPoint;
import org.jspecify.annotations.Nullable;

/// Runs the resources of one type that this node owns. Each method runs on a virtual thread and may
/// block. For a given resource, [#prepare], [#start], [#stop] and [#release] never run
/// concurrently.
///
/// When a resource moves, the calls happen in this order, from left to right:
///
/// ```text
/// the new owner              prepare ................ start   handle, handle...
/// the old owner              handle, handle...  stop  release
/// ```
@ExtensionPoint
public interface ResourceHandler {
  /// Called before the resource moves to this node, while it still runs elsewhere. Do slow setup
  /// here.
  ///
  /// @throws Exception to cancel the move, so that the resource stays with its current owner
  default void prepare(OwnedResource resource) throws Exception {}

  /// Called when this node becomes the owner.
  ///
  /// @param state what the previous owner returned from [#stop] or passed to [OwnedResource#save];
  ///   empty for a new resource
  /// @throws Exception if the resource cannot start; it then goes to another node
  void start(OwnedResource resource, byte[] state) throws Exception;

  /// Called when the resource is about to move to another node. The next owner starts after this
  /// method returns. However, if this node has lost contact with the cluster, another node may
  /// already own the resource; see [OwnedResource#held].
  ///
  /// Requests in flight are drained before this call. A request that exceeds
  /// [NodeBuilder#stopTimeout] is interrupted. If it is still running after a second such timeout,
  /// the node stops waiting for it.
  ///
  /// @return the state for the next owner, up to 512 KiB, or null to keep the last saved state
  default byte @Nullable [] stop(OwnedResource resource) throws Exception {
    return null;
  }

  /// Called after the resource has left this node, to clean up. Also called after [#prepare] if the
  /// move did not happen.
  default void release(OwnedResource resource) throws Exception {}

  /// Handles a request sent with [Resources#request], and returns the response. Called
  /// concurrently.
  default @Nullable Object handle(OwnedResource resource, ResourceRequest request)
      throws Exception {
    throw new UnsupportedOperationException("resources of this type do not handle requests");
  }
}
