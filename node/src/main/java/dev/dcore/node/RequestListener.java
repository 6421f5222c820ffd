package dev.dcore.node;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.messaging.Outcome;

/// A listener for completed requests to a node's replicated or standalone store. It is called from
/// many threads and must not block.
@Internal
@FunctionalInterface
public interface RequestListener {
  /// Called when a request completes.
  ///
  /// @param write whether the request could modify the store
  /// @param latencyNanos the latency from the call to the response
  void answered(boolean write, Outcome outcome, long latencyNanos);
}
