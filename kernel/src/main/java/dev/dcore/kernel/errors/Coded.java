package dev.dcore.kernel.errors;

/// A failure with an [ErrorCode]: a [DcoreException], or an exception that has to extend another
/// class, such as `IOException`.
public interface Coded {
  ErrorCode code();
}
