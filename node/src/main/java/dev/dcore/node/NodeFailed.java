package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Thrown when a node cannot start or cannot continue. The message tells the user what to do.
@Api
public final class NodeFailed extends DcoreException {
  private static final long serialVersionUID = 1;

  /// Creates a failure with the code `FAILED_PRECONDITION`.
  public NodeFailed(String message) {
    super(ErrorCode.FAILED_PRECONDITION, message);
  }

  /// Creates a failure with the code `FAILED_PRECONDITION` and a cause.
  public NodeFailed(String message, Throwable cause) {
    super(ErrorCode.FAILED_PRECONDITION, message, cause);
  }

  /// Creates a failure with a specific code.
  public NodeFailed(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }

  /// Converts the failure of a node's future to a `NodeFailed`. A cause that is already a
  /// `NodeFailed` is returned unchanged.
  ///
  /// @hidden
  @Internal
  public static NodeFailed of(ExecutionException e) {
    return e.getCause() instanceof NodeFailed failed
        ? failed
        : new NodeFailed("the node stopped: " + e.getCause(), e);
  }
}
