package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.identity.NodeId;
import java.util.function.Consumer;

/// Handles the requests that other nodes send to one *subject*, which is the name under which the
/// handler is registered with [Host#serve].
@ExtensionPoint
@FunctionalInterface
public interface Handler {
  /// Handles one request.
  ///
  /// @param answer the callback that sends the response. Call it once, either immediately or later.
  void serve(NodeId caller, byte[] body, Consumer<Outcome> answer);
}
