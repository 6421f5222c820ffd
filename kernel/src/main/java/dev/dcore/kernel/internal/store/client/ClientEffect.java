package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Outcome;

/// The actions that the store's [Client] state machine asks its caller to perform, and the results
/// that it reports.
public sealed interface ClientEffect {
  /// Sends a call to a node. The reply, if any, must be delivered as a single [ClientInput.Replied]
  /// with the same call number.
  ///
  /// @param call the number that identifies the call
  /// @param to the target node, or [NodeId#NONE] for this node's own replica
  record Call(long call, NodeId to, ClientCall what) implements ClientEffect {}

  /// Requests a [ClientInput.Wake] at this time, replacing any earlier request.
  record WakeAt(long nanos) implements ClientEffect {}

  /// Reports the outcome of a [ClientInput] request.
  ///
  /// @param ticket the id that the caller gave the request
  /// @param outcome the outcome, which contains the state machine's result if the request succeeded
  record Completed(long ticket, Outcome outcome) implements ClientEffect {}
}
