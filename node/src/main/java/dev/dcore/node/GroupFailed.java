package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown when a request to the replicated store (the Raft group) fails. The exception's message
/// says why.
@Api
public final class GroupFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  /// Creates the exception, for example to throw it from a fake in a test. The error code
  /// determines whether the request may have taken effect anyway (see [#indeterminate]).
  public GroupFailed(ErrorCode code, String message) {
    super(code, message);
  }
}
