package dev.dcore.node;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// A request to a [NodeStore] failed. The exception's message says why.
@Internal
public final class StoreFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  public StoreFailed(ErrorCode code, String message) {
    super(code, message);
  }
}
