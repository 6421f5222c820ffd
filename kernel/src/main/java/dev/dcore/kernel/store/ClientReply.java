package dev.dcore.kernel.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import org.jspecify.annotations.Nullable;

/// Answer to a [ClientCall].
public sealed interface ClientReply {
  /// Why it was not done, in one sentence; empty for an answer.
  default String reason() {
    return "";
  }

  /// The reason with its code; empty for an answer.
  default Refusal refusal() {
    return Refusal.NONE;
  }

  /// The operation is in the log of a majority, durably, and was applied.
  ///
  /// @param applied between nodes without the keys that it wrote to
  record Written(Applied applied) implements ClientReply {}

  /// @param position of the state that answered
  record Answered(long position, byte[] result) implements ClientReply {}

  /// Nothing was done there. With the code [ErrorCode#UNAVAILABLE] no other node would do it now
  /// either: the store has not bootstrapped, or the quorum policy lets the leader commit nothing.
  ///
  /// @param leader the node that may do it, or [NodeId#NONE]
  record NotLeader(String reason, NodeId leader) implements ClientReply {
    public NotLeader(ErrorCode code, String reason, NodeId leader) {
      this(new Refusal(code, reason).packed(), leader);
    }

    @Override
    public Refusal refusal() {
      return Refusal.unpack(reason);
    }

    @Override
    public String reason() {
      return refusal().sentence();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof NotLeader that
          && reason().equals(that.reason())
          && leader.equals(that.leader);
    }

    @Override
    public int hashCode() {
      return reason().hashCode();
    }

    @Override
    public String toString() {
      return "NotLeader[reason=" + reason() + ", leader=" + leader + "]";
    }
  }

  /// Nothing was done there, and nothing will be until that replica is repaired; others may do it.
  ///
  /// @param everywhere whether the cause stops each replica that reaches the same entry: others are
  ///   not asked, and a write may still be applied when the cause is repaired
  record Stopped(String reason, boolean everywhere) implements ClientReply {
    public Stopped(ErrorCode code, String reason, boolean everywhere) {
      this(new Refusal(code, reason).packed(), everywhere);
    }

    @Override
    public Refusal refusal() {
      return Refusal.unpack(reason);
    }

    @Override
    public String reason() {
      return refusal().sentence();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Stopped that
          && reason().equals(that.reason())
          && everywhere == that.everywhere;
    }

    @Override
    public int hashCode() {
      return reason().hashCode();
    }

    @Override
    public String toString() {
      return "Stopped[reason=" + reason() + ", everywhere=" + everywhere + "]";
    }
  }

  /// It was not done, and never will be.
  record Rejected(String reason) implements ClientReply {
    public Rejected(ErrorCode code, String reason) {
      this(new Refusal(code, reason).packed());
    }

    @Override
    public Refusal refusal() {
      return Refusal.unpack(reason);
    }

    @Override
    public String reason() {
      return refusal().sentence();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Rejected that && reason().equals(that.reason());
    }

    @Override
    public int hashCode() {
      return reason().hashCode();
    }

    @Override
    public String toString() {
      return "Rejected[reason=" + reason() + "]";
    }
  }

  /// It may have been done, or may still be, or not.
  record Indeterminate(String reason) implements ClientReply {
    @Override
    public Refusal refusal() {
      return new Refusal(ErrorCode.INDETERMINATE, reason);
    }
  }
}
