package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;

/// Thrown when a backend's disk fails or its data is corrupt. The backend must not be used again.
@Api
public final class StateFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// Creates the exception, with one sentence that describes the failure.
  public StateFailed(String reason) {
    super(reason);
  }

  /// Creates the exception, with one sentence that describes the failure, and its cause.
  public StateFailed(String reason, Throwable cause) {
    super(reason, cause);
  }
}
