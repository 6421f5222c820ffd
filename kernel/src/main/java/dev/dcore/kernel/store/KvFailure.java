package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.ErrorCode;

/// The reason why a command or query failed. Replicas store this constant rather than a message, so
/// that later releases can reword the message.
@Api
public enum KvFailure {
  NO_SUCH_LEASE(ErrorCode.NOT_FOUND, "there is no lease %d"),
  LEASE_EXISTS(ErrorCode.CONFLICT, "there is already a lease %d"),
  LEASE_FULL(ErrorCode.LIMIT_EXCEEDED, "a lease can have at most %d keys; use another lease"),
  TOO_MANY_KEYS(
      ErrorCode.LIMIT_EXCEEDED, "a command can delete at most %d keys; delete them in parts"),
  ANSWER_TOO_LARGE(
      ErrorCode.LIMIT_EXCEEDED, "the answer would have more than %d bytes; read it in parts"),
  COMPACTED(ErrorCode.COMPACTED, "the revision was compacted; the oldest available is %d"),
  FUTURE_REVISION(
      ErrorCode.FAILED_PRECONDITION, "the revision does not exist yet; the latest one is %d"),
  /// Too many clients are waiting for one lock. Each waiter must find the one ahead of it in the
  /// queue, and that search exceeded its limit.
  TOO_MANY_WAIT(ErrorCode.LIMIT_EXCEEDED, "the range has more than %d keys, too many to search");

  private final ErrorCode code;
  private final String format;

  KvFailure(ErrorCode code, String format) {
    this.code = code;
    this.format = format;
  }

  /// Returns the error code of the exception that reports this failure to callers.
  public ErrorCode code() {
    return code;
  }

  String message(long detail) {
    return format.formatted(detail);
  }
}
