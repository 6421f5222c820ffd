package dev.dcore.io.http;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Thrown by a handler to reject an HTTP request with an error status and a message.
@Api
public class RequestRefused extends Exception implements Coded {
  private static final long serialVersionUID = 1;
  private final int status;
  private final ErrorCode code;

  /// The `Allow` header, or null.
  private final @Nullable String allowed;

  /// Creates a refusal with the error code that the status implies.
  ///
  /// @param status the HTTP status code, 400 or above
  public RequestRefused(int status, String message) {
    this(status, codeOf(status), message);
  }

  /// Creates a refusal with an explicit error code.
  ///
  /// @param status the HTTP status code, 400 or above
  public RequestRefused(int status, ErrorCode code, String message) {
    this(status, code, message, null);
  }

  private RequestRefused(int status, ErrorCode code, String message, @Nullable String allowed) {
    super(message);
    this.status = status;
    this.code = code;
    this.allowed = allowed;
  }

  /// Returns a refusal with status 405.
  ///
  /// @param methods the methods that the path supports
  public static RequestRefused methodNotAllowed(String path, Collection<String> methods) {
    String allowed = String.join(", ", methods);
    String message = path + " takes " + allowed.replaceFirst(", (\\w+)$", " and $1") + " only";
    return new RequestRefused(405, codeOf(405), message, allowed);
  }

  /// Converts a failed call to the cluster into a refusal with the same code. The status is 500 if
  /// the outcome is unknown, and 409 otherwise.
  public static RequestRefused of(DcoreException failure) {
    return failure.indeterminate()
        ? new RequestRefused(500, "it is not known whether it was done: " + failure.sentence())
        : new RequestRefused(409, failure.code(), failure.sentence());
  }

  /// Derives an error code from an HTTP status. This is for errors that carry no code of their own,
  /// such as those from a proxy.
  ///
  /// @hidden
  @Internal
  public static ErrorCode codeOf(int status) {
    return switch (status) {
      case 401 -> ErrorCode.UNAUTHENTICATED;
      case 403 -> ErrorCode.PERMISSION_DENIED;
      case 404 -> ErrorCode.NOT_FOUND;
      case 408 -> ErrorCode.TIMEOUT;
      case 409 -> ErrorCode.FAILED_PRECONDITION;
      case 413, 414, 431 -> ErrorCode.LIMIT_EXCEEDED;
      case 429 -> ErrorCode.OVERLOADED;
      case 501, 505 -> ErrorCode.UNSUPPORTED;
      case 503 -> ErrorCode.UNAVAILABLE;
      default -> status < 500 ? ErrorCode.INVALID_ARGUMENT : ErrorCode.INDETERMINATE;
    };
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  final @Nullable String allowed() {
    return allowed;
  }

  /// Returns the HTTP status code of the response, 400 or above.
  public final int status() {
    return status;
  }

  /// Returns the message that the client receives.
  public final String sentence() {
    return String.valueOf(getMessage());
  }
}
