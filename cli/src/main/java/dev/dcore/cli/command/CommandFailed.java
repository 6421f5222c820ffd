package dev.dcore.cli.command;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command's failure, with a message for users, an error code for programs, and an exit code.
public final class CommandFailed extends Exception implements Coded {
  private static final long serialVersionUID = 1;

  private final int exitCode;
  private final ErrorCode code;

  /// Creates a failure with exit code 1.
  public CommandFailed(String message) {
    this(ErrorCode.FAILED_PRECONDITION, message);
  }

  public CommandFailed(ErrorCode code, String message) {
    this(1, code, message, null);
  }

  /// Creates a failure whose error code is derived from `cause`.
  public CommandFailed(String message, Throwable cause) {
    this(1, codeOf(cause), message, cause);
  }

  public CommandFailed(ErrorCode code, String message, Throwable cause) {
    this(1, code, message, cause);
  }

  private CommandFailed(int exitCode, ErrorCode code, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
    this.code = code;
  }

  private static ErrorCode codeOf(@Nullable Throwable cause) {
    return switch (cause) {
      case null -> ErrorCode.FAILED_PRECONDITION;
      case Coded coded -> coded.code();
      case SocketException _, SocketTimeoutException _, UnknownHostException _ ->
          ErrorCode.UNAVAILABLE;
      case NoSuchFileException _ -> ErrorCode.NOT_FOUND;
      case AccessDeniedException _ -> ErrorCode.PERMISSION_DENIED;
      default -> codeOf(cause.getCause());
    };
  }

  /// Returns a usage error, with exit code 2.
  public static CommandFailed usage(String message) {
    return usage(ErrorCode.INVALID_ARGUMENT, message);
  }

  public static CommandFailed usage(ErrorCode code, String message) {
    return new CommandFailed(2, code, message, null);
  }

  /// Returns a usage error for a name that the user typed but that does not exist. The message
  /// lists the valid names and suggests the closest one.
  ///
  /// @param kind the kind of thing that the user tried to name, such as `scenario`
  public static CommandFailed unknown(String kind, String typed, List<String> known) {
    String suggestion = Spelling.suggestion(typed, known);
    return usage(
        "there is no "
            + kind
            + " \""
            + typed
            + "\""
            + (suggestion.isEmpty() ? "; there are: " : suggestion + " There are: ")
            + String.join(", ", known));
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  public int exitCode() {
    return exitCode;
  }
}
