package dev.dcore.kernel.errors;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Why a call failed. Branch on the code: the message is for people, and its wording may change.
///
/// JSON errors carry the constant's name in the field `code`. Later releases may add codes, so give
/// a `switch` a `default`. The table is in `docs/reference/errors.md`.
@Api
public enum ErrorCode {
  /// The request is malformed, or an argument is not allowed, whatever the cluster's state.
  INVALID_ARGUMENT(1),

  /// The token or certificate is missing, unknown or expired.
  UNAUTHENTICATED(2),

  /// The caller is known, but its role does not allow the call.
  PERMISSION_DENIED(3),

  /// The key, member, lease, handler or other thing that the call names does not exist.
  NOT_FOUND(4),

  /// A concurrent caller won: the name is taken, or state that the call relied on has changed.
  CONFLICT(5),

  /// The cluster's state or setup does not allow the call. The message says what to change.
  FAILED_PRECONDITION(6),

  /// The revision or position is older than the history that is retained.
  COMPACTED(7),

  /// The request exceeds a limit on size or number.
  LIMIT_EXCEEDED(8),

  /// The store has reached its capacity, a prefix has reached its quota, or the disk is full.
  STORE_FULL(9),

  /// The call is not supported by the system that stores the keys (the coordinator), or by the
  /// software version that a member runs.
  UNSUPPORTED(10),

  /// Too many requests are in flight.
  OVERLOADED(11),

  /// There is no leader or no majority, or the node that is needed is unreachable or stopping.
  UNAVAILABLE(12),

  /// The call timed out before it took effect, and it will not take effect later.
  TIMEOUT(13),

  /// The outcome is unknown: the call may have taken effect, or may still take effect. Its response
  /// was lost or came too late, or its handler failed.
  INDETERMINATE(14),

  /// The write was made under a lock, a leadership or the ownership of a resource that is lost. It
  /// had no effect, and what the holder has read may be outdated.
  LOCK_LOST(15);

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  /// Returns whether the call may have taken effect. If false, the call had no effect and never
  /// will.
  public boolean indeterminate() {
    return this == INDETERMINATE;
  }

  /// Returns whether the call is safe to retry and may succeed after a backoff. After
  /// [#INDETERMINATE], a retry is safe only if the call is idempotent, which the caller must
  /// decide.
  public boolean retryable() {
    return this == OVERLOADED || this == UNAVAILABLE || this == TIMEOUT;
  }

  /// Returns whether authentication or authorization failed. Retrying such a call does not help.
  ///
  /// @hidden
  @Internal
  public boolean isDenial() {
    return this == UNAUTHENTICATED || this == PERMISSION_DENIED;
  }

  /// Returns the number that represents this code in messages between nodes. It is positive and
  /// never changes.
  public int number() {
    return number;
  }

  /// Returns the code with this number, or empty if this release does not know it.
  public static Optional<ErrorCode> numbered(long number) {
    for (ErrorCode code : values()) {
      if (code.number == number) {
        return Optional.of(code);
      }
    }
    return Optional.empty();
  }

  /// Returns the code with this name, or empty if this release does not know it.
  public static Optional<ErrorCode> named(@Nullable String name) {
    for (ErrorCode code : values()) {
      if (code.name().equals(name)) {
        return Optional.of(code);
      }
    }
    return Optional.empty();
  }

  /// Returns the code of a failure, unwrapping it if a future has wrapped it. A failure without a
  /// code yields [#INDETERMINATE], because nothing is known about its effect.
  public static ErrorCode of(@Nullable Throwable failure) {
    return switch (failure) {
      case Coded coded -> coded.code();
      case CompletionException wrapped -> of(wrapped.getCause());
      case ExecutionException wrapped -> of(wrapped.getCause());
      case null, default -> INDETERMINATE;
    };
  }
}
