package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.errors.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Describes why a replica cannot read, write or apply something. Methods with this return type
/// return null if nothing has failed. Callers must branch on the other components, never on the
/// text.
///
/// @param code the error code that clients get if the failure stops the replica
/// @param reason a one-sentence explanation for operators
/// @param fatal whether the whole node must halt, not only the replica. That is the case if the
///   state machine has failed on an entry, or if the node's options do not match its data directory
/// @param transitory whether the files may be intact, so that [ReopeningReplica] tries them again
record ReplicaFailure(ErrorCode code, String reason, boolean fatal, boolean transitory) {
  static ReplicaFailure of(String reason) {
    return new ReplicaFailure(ErrorCode.FAILED_PRECONDITION, reason, false, false);
  }

  static ReplicaFailure haltingNode(String reason) {
    return new ReplicaFailure(ErrorCode.FAILED_PRECONDITION, reason, true, false);
  }

  static ReplicaFailure diskFull(String reason) {
    return new ReplicaFailure(ErrorCode.STORE_FULL, reason, false, false);
  }

  /// Returns the failure's reason. If `failure` is null, returns an empty string, which is how the
  /// public status APIs report that nothing has failed.
  static String textOf(@Nullable ReplicaFailure failure) {
    return failure == null ? "" : failure.reason;
  }

  ReplicaFailure prefixed(String context) {
    return new ReplicaFailure(code, context + reason, fatal, transitory);
  }

  /// Marks the failure as one that may pass.
  ReplicaFailure asTransitory() {
    String advice = code == ErrorCode.STORE_FULL ? "; free some space" : "";
    return transitory ? this : new ReplicaFailure(code, reason + advice, fatal, true);
  }

  ReplicaFailure withAdvice(String advice) {
    return new ReplicaFailure(code, reason + "; " + advice, fatal, transitory);
  }
}
