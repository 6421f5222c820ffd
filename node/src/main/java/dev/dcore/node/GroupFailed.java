package dev.dcore.node;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// The group did not do what it was asked for; the message says why in one sentence.
public final class GroupFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  public GroupFailed(ErrorCode code, String sentence) {
    super(code, sentence);
  }
}
