package dev.dcore.node.client;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Thrown when none of the agents (server processes) could complete a client's call. The message
/// says why.
@Api
public final class ClientFailed extends IOException implements Coded {
  private static final long serialVersionUID = 1;
  private final ErrorCode code;

  /// Creates the exception, for example to throw it from a fake in a test. The code determines
  /// whether it is [#indeterminate].
  public ClientFailed(ErrorCode code, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /// Returns whether the call may have taken effect, or may still do so. If false, the call had no
  /// effect and never will.
  public boolean indeterminate() {
    return code.indeterminate();
  }
}
