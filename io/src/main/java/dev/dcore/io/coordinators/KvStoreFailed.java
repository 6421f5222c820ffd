package dev.dcore.io.coordinators;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;

/// A store did not do what it was asked for; the message says why in one sentence.
public class KvStoreFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  public KvStoreFailed(ErrorCode code, String sentence) {
    super(code, sentence);
  }

  /// A failure with the code [ErrorCode#INDETERMINATE], or else [ErrorCode#FAILED_PRECONDITION].
  public KvStoreFailed(String sentence, boolean indeterminate) {
    this(indeterminate ? ErrorCode.INDETERMINATE : ErrorCode.FAILED_PRECONDITION, sentence);
  }
}
