package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown when the node refuses to send a user event. The message says why.
@Api
public final class EventRefused extends DcoreException {
  private static final long serialVersionUID = 1;

  /// Creates the exception, for example to throw it from a fake in a test.
  public EventRefused(ErrorCode code, String message) {
    super(code, message);
  }
}
