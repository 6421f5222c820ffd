package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown for a query that this version of the software cannot answer. Only the query fails; the
/// replica keeps running.
@Api
public final class UnknownQuery extends Exception implements Coded {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  /// Creates the exception with the code `INVALID_ARGUMENT`.
  ///
  /// @param reason one sentence that says why the query cannot be answered
  public UnknownQuery(String reason) {
    this(ErrorCode.INVALID_ARGUMENT, reason);
  }

  /// @hidden
  @Internal
  public UnknownQuery(ErrorCode code, String reason) {
    // Omit the stack trace, so that rejecting a client's malformed queries stays cheap.
    super(reason, null, false, false);
    this.code = code;
  }

  @Override
  public ErrorCode code() {
    return code;
  }
}
