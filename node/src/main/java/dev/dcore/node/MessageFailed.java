package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// A message was not delivered, or its response did not arrive. The exception's text says why.
@Api
public final class MessageFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  /// Creates the exception, for example to throw it from a fake in a test. The error code
  /// determines whether the outcome counts as unknown ([#indeterminate]).
  public MessageFailed(ErrorCode code, String message) {
    super(code, message);
  }
}
