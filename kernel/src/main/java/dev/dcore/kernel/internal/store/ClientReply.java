package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.Applied;

/// A replica's reply to a `ClientCall`. Each type says whether the call was executed, certainly was
/// not, or may have been.
public sealed interface ClientReply {
  /// Returns why the call was not executed, in one sentence, or an empty string on success.
  default String reason() {
    return "";
  }

  /// Returns the reason with its error code; empty on success.
  default Refusal refusal() {
    return Refusal.NONE;
  }

  /// The operation is durable in the logs of a majority and was applied.
  ///
  /// @param applied the outcome. Its list of written keys is left out when the reply is sent to
  ///   another node.
  record Written(Applied applied) implements ClientReply {}

  /// The result of a query.
  ///
  /// @param position the log position of the state that was read
  record Answered(long position, byte[] result) implements ClientReply {}

  /// The node did not execute the call, normally because it is not the leader.
  ///
  /// If the code is [ErrorCode#UNAVAILABLE], no other node would execute the call now either.
  /// Either the store has not been bootstrapped, or its quorum policy requires voters that are
  /// unreachable. (A quorum policy is a condition that a quorum must meet in addition to being a
  /// majority.)
  ///
  /// @param leader the node to try next, or [NodeId#NONE]
  record NotLeader(ErrorCode code, String reason, NodeId leader) implements ClientReply {
    public NotLeader(String reason, NodeId leader) {
      this(ErrorCode.FAILED_PRECONDITION, reason, leader);
    }

    @Override
    public Refusal refusal() {
      return new Refusal(code, reason);
    }
  }

  /// The replica did not execute the call, and executes nothing until it is repaired. Other
  /// replicas may still execute the call.
  ///
  /// @param everywhere whether every replica will stop when it reaches the same log entry. If so,
  ///   the client does not try another replica. A write may then still be applied after the repair.
  record Stopped(ErrorCode code, String reason, boolean everywhere) implements ClientReply {
    @Override
    public Refusal refusal() {
      return new Refusal(code, reason);
    }
  }

  /// The call was not executed and never will be.
  record Rejected(ErrorCode code, String reason) implements ClientReply {
    @Override
    public Refusal refusal() {
      return new Refusal(code, reason);
    }
  }

  /// The outcome is unknown: the call may have been executed, or may still be.
  record Indeterminate(String reason) implements ClientReply {
    @Override
    public Refusal refusal() {
      return new Refusal(ErrorCode.INDETERMINATE, reason);
    }
  }
}
