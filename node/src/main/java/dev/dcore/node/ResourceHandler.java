package dev.dcore.node;

import org.jspecify.annotations.Nullable;

/// Runs the resources of one type that this node owns. Each method runs on a virtual thread and may
/// block; for one resource only one of the first four runs at a time.
///
/// ```text
/// the node that gets it      prepare ................ start   handle, handle...
/// the node that has it       handle, handle...  stop  release
/// ```
public interface ResourceHandler {
  /// The resource comes here soon, and still runs elsewhere: time for slow work.
  ///
  /// @throws Exception then it stays where it is
  default void prepare(OwnedResource resource) throws Exception {}

  /// This node owns it from now on.
  ///
  /// @param state that its last owner returned from [#stop] or gave to [OwnedResource#save]; empty
  ///   for a new resource
  /// @throws Exception then another node gets it
  void start(OwnedResource resource, byte[] state) throws Exception;

  /// Another node gets it, or has it already when this one had lost contact: see
  /// [OwnedResource#held]. Requests have ended: those that outlast [NodeBuilder#stopTimeout] are
  /// interrupted, and one that ignores that for as long again is not waited for. The next owner
  /// starts after this returns.
  ///
  /// @return the state for the next owner, up to 512 KiB; null to leave what was saved last
  default byte @Nullable [] stop(OwnedResource resource) throws Exception {
    return null;
  }

  /// It is gone from here: time to clean up. Also after [#prepare] when it did not come.
  default void release(OwnedResource resource) throws Exception {}

  /// Answers a request of [Resources#request], several at a time.
  default @Nullable Object handle(OwnedResource resource, ResourceRequest request)
      throws Exception {
    throw new UnsupportedOperationException("resources of this type take no requests");
  }
}
