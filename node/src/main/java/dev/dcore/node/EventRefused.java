package dev.dcore.node;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// An event was not sent; the message says why in one sentence.
public final class EventRefused extends DcoreException {
  private static final long serialVersionUID = 1;

  public EventRefused(ErrorCode code, String sentence) {
    super(code, sentence);
  }
}
