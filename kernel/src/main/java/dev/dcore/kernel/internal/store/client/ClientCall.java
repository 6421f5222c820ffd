package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.internal.store.Operation;

/// The requests that a store client sends to a node with a replica.
public sealed interface ClientCall {
  /// Appends an operation to the log and applies it. Only a leader can do this.
  record Write(Operation operation) implements ClientCall {}

  /// Like [Write], but preserves the order of a client's pipelined commands. The leader appends the
  /// command only if it has already appended the previous one, and otherwise answers
  /// `ClientReply.NotLeader` so that the client retries.
  ///
  /// @param previous the sequence number of the previous command that is still in flight
  record WriteAfter(Operation.Execute command, long previous) implements ClientCall {
    public WriteAfter {
      if (previous < 1 || previous >= command.sequence()) {
        throw new IllegalArgumentException("previous must be positive and less than the sequence");
      }
    }
  }

  /// Runs a read-only query on the state machine.
  ///
  /// @param linearizable whether the result must reflect all previously acknowledged writes. If
  ///   false, the replica's current state is read
  record Query(byte[] query, boolean linearizable) implements ClientCall {}

  /// A call with an access check. The replica first runs `guard` as a query. If the result is not
  /// empty, it refuses the call with `PERMISSION_DENIED`, and uses the result as the error text.
  /// The guard sees every write that was acknowledged before the call, unless the call is a stale
  /// read. The guard does not enter the log.
  record Guarded(byte[] guard, ClientCall call) implements ClientCall {}

  /// A call from a newer release that this release cannot decode. It is refused.
  record Unknown() implements ClientCall {}

  /// Queries the unreplicated part of the leader's state machine (`Companion`), for example to
  /// renew a lease.
  record AskLeader(byte[] question) implements ClientCall {}
}
