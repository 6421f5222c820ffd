package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import java.util.List;

/// Inputs of a [Client]. A `ticket` is the caller's id for a request, and is returned in
/// [ClientEffect.Completed].
public sealed interface ClientInput {
  /// The nodes that may be the leader. They are tried in turn while no leader is known.
  record Nodes(List<NodeId> nodes) implements ClientInput {
    public Nodes {
      nodes = List.copyOf(nodes);
    }
  }

  /// Reports the current leader, or [NodeId#NONE] if none is known.
  record Leader(NodeId leader) implements ClientInput {}

  /// Executes a command at most once. Ends with one [ClientEffect.Completed].
  record Submit(long ticket, byte[] command, long timeoutNanos, Fence fence)
      implements ClientInput {
    public Submit(long ticket, byte[] command, long timeoutNanos) {
      this(ticket, command, timeoutNanos, Fence.NONE);
    }
  }

  /// Runs a query. Ends with one [ClientEffect.Completed].
  record Ask(long ticket, byte[] query, ReadLevel level, long timeoutNanos)
      implements ClientInput {}

  /// Queries the leader's `Companion`, the part of its state machine that is not replicated. The
  /// leader may receive the question more than once. Ends with one [ClientEffect.Completed].
  record AskLeader(long ticket, byte[] question, long timeoutNanos) implements ClientInput {}

  /// Adds an access check to a [Submit], [Ask] or [AskLeader]. The replica first runs `guard` as a
  /// query, which decides whether the request is permitted; see [ClientCall.Guarded].
  record Guarded(byte[] guard, ClientInput request) implements ClientInput {}

  /// Closes the client when its node stops. The client removes its session from the replicated
  /// state, and accepts no more commands. Ends with one [ClientEffect.Completed].
  record Close(long ticket, long timeoutNanos) implements ClientInput {}

  /// The reply to a [ClientEffect.Call].
  ///
  /// @param from the node to which the call was sent
  record Replied(long call, NodeId from, ClientReply reply) implements ClientInput {}

  /// Messages to the given node, or its responses, may have been lost.
  record Lost(NodeId node) implements ClientInput {}

  /// The timer that the latest [ClientEffect.WakeAt] requested has fired.
  record Wake() implements ClientInput {}
}
