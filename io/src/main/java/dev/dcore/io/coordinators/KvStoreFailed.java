package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown when a request to a store fails. The message explains why in one sentence.
@Api
public class KvStoreFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  /// Creates the exception, for example to throw it from a fake in a test. The code determines
  /// whether the failure is [#indeterminate], which means that the request may have taken effect.
  public KvStoreFailed(ErrorCode code, String message) {
    super(code, message);
  }
}
