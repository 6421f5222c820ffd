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

/// A command ends with an error: one sentence for people, a code for programs, and the exit code.
public final class CommandFailed extends Exception implements Coded {
  private static final long serialVersionUID = 1;

  private final int exitCode;
  private final ErrorCode code;

  /// The command cannot be done: exit code 1.
  public CommandFailed(String sentence) {
    this(ErrorCode.FAILED_PRECONDITION, sentence);
  }

  public CommandFailed(ErrorCode code, String sentence) {
    this(1, code, sentence, null);
  }

  /// A failure with the code of its cause.
  public CommandFailed(String sentence, Throwable cause) {
    this(1, codeOf(cause), sentence, cause);
  }

  public CommandFailed(ErrorCode code, String sentence, Throwable cause) {
    this(1, code, sentence, cause);
  }

  private CommandFailed(int exitCode, ErrorCode code, String sentence, @Nullable Throwable cause) {
    super(sentence, cause);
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

  /// The arguments make no sense: exit code 2.
  public static CommandFailed usage(String sentence) {
    return usage(ErrorCode.INVALID_ARGUMENT, sentence);
  }

  public static CommandFailed usage(ErrorCode code, String sentence) {
    return new CommandFailed(2, code, sentence, null);
  }

  /// A word that is none of those that are known here: exit code 2, with the one that may be meant.
  ///
  /// @param kind what it should name, like `scenario`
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
