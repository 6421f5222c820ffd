package dev.dcore.node.internal.base;

import dev.dcore.kernel.service.Outcome;

/// A listener for completed requests to a node's replicated or standalone store. It is called from
/// many threads and must not block.
@FunctionalInterface
public interface RequestListener {
  /// Called when a request completes.
  ///
  /// @param write whether the request could modify the store
  /// @param latencyNanos the latency from the call to the response
  void answered(boolean write, Outcome outcome, long latencyNanos);
}
