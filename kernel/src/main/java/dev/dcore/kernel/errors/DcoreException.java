package dev.dcore.kernel.errors;

import dev.dcore.kernel.annotations.Api;
import org.jspecify.annotations.Nullable;

/// Thrown when a call fails. [#code] gives the cause for programs to branch on, and the message
/// explains it in one sentence.
///
/// ```java
/// try {
///   dcore.keyValues().put("a", "1");
/// } catch (DcoreException e) {
///   if (e.code() == ErrorCode.STORE_FULL) { … }
///   if (e.indeterminate()) { … }
/// }
/// ```
@Api
public class DcoreException extends Exception implements Coded {
  private static final long serialVersionUID = 1;
  private final ErrorCode code;

  /// Creates an exception without a cause.
  ///
  /// @param message what is wrong and what to do about it
  public DcoreException(ErrorCode code, String message) {
    super(message);
    this.code = code;
  }

  /// Creates an exception that wraps a failure of a lower layer.
  ///
  /// @param message what is wrong and what to do about it
  public DcoreException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /// Returns whether the call may have taken effect, or may still take effect. If false, the call
  /// had no effect and never will.
  public boolean indeterminate() {
    return code.indeterminate();
  }

  /// Returns the message, which is never null.
  public final String sentence() {
    return String.valueOf(getMessage());
  }
}
