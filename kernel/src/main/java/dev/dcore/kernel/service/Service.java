package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeIdentity;

/// A protocol that runs on a node. A service is a single class that handles the protocol's messages
/// and timers, and requests from the local application. Its constructor takes the [Host] and
/// obtains channels and timers from it:
///
/// ```java
/// Node.builder().name("n1").service(Greetings::new).start();
/// ```
///
/// All callbacks, both the methods of this interface and those registered with the host, run on the
/// node's event loop, one at a time and never nested. A service therefore needs no locks. It must
/// not block or start threads, and must use only the host's clock, storage and randomness, so that
/// it also runs in the simulator. An exception thrown by a service stops its node.
@ExtensionPoint
public interface Service {
  /// Creates a node's instance of the service each time the node starts.
  @FunctionalInterface
  interface Factory {
    /// Creates the service. It runs on the node's event loop and must not block.
    ///
    /// @param host the service's only access to messages, timers and durable state
    Service create(Host host);
  }

  /// Called when the node knows its identity and [Host#members] contains at least the node itself.
  /// No message is received, and none can be sent, before this call.
  default void start(NodeIdentity self) {}

  /// Called when a member joins, changes, is suspected, dies or leaves.
  default void onMember(MemberEvent event) {}

  /// Called after [#start] with each stable view that this node learns. A node that has fallen
  /// behind skips views.
  default void onStableView(StableView view) {}
}
