package dev.dcore.node;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// The store did not do what it was asked for; the message says why in one sentence.
public final class StoreFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  public StoreFailed(ErrorCode code, String sentence) {
    super(code, sentence);
  }
}
