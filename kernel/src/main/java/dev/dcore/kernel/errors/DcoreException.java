package dev.dcore.kernel.errors;

import org.jspecify.annotations.Nullable;

/// A call failed. [#code] tells programs why, and the message tells people in one sentence.
///
/// ```java
/// try {
///   dcore.keyValues().put("a", "1");
/// } catch (DcoreException e) {
///   if (e.code() == ErrorCode.STORE_FULL) { … }
///   if (e.indeterminate()) { … }
/// }
/// ```
public class DcoreException extends Exception implements Coded {
  private static final long serialVersionUID = 1;
  private final ErrorCode code;

  public DcoreException(ErrorCode code, String sentence) {
    super(sentence);
    this.code = code;
  }

  public DcoreException(ErrorCode code, String sentence, @Nullable Throwable cause) {
    super(sentence, cause);
    this.code = code;
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /// Whether the call may have taken effect, or may still. Otherwise it had none, and never will.
  public boolean indeterminate() {
    return code.indeterminate();
  }

  /// The message, which is never null.
  public final String sentence() {
    return String.valueOf(getMessage());
  }
}
