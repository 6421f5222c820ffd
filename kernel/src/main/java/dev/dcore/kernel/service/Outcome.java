package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import org.jspecify.annotations.Nullable;

/// The outcome of a remote operation.
@Api
public sealed interface Outcome {
  /// The operation succeeded, and `body` is its reply.
  record Ok(byte[] body) implements Outcome {}

  /// The operation did not take effect, and never will.
  record Rejected(String reason) implements Outcome {
    /// Creates a rejection with an error code. The code is encoded into the stored `reason` string,
    /// and the accessors separate the two again.
    public Rejected(ErrorCode code, String reason) {
      this(new Refusal(code, reason).packed());
    }

    /// Returns the reason together with its code.
    public Refusal refusal() {
      return Refusal.unpack(reason);
    }

    /// Returns the cause of the rejection, for programs to branch on.
    public ErrorCode code() {
      return refusal().code();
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

  /// The operation may or may not have taken effect.
  record Indeterminate(String reason) implements Outcome {}

  /// Converts an error into an outcome: [Indeterminate] if its code says that the operation may
  /// have taken effect, and otherwise [Rejected].
  static Outcome failed(Refusal why) {
    return why.code().indeterminate()
        ? new Indeterminate(why.sentence())
        : new Rejected(why.code(), why.sentence());
  }
}
