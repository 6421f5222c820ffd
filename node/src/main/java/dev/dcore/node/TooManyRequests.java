package dev.dcore.node;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;

/// More requests are in flight in one node than it allows; wait until some of them have ended.
public final class TooManyRequests extends IllegalStateException implements Coded {
  /// Far more than a program has that runs a virtual thread for each of its own requests. Each
  /// takes about a kilobyte here, and its bytes.
  public static final int REQUESTS_MAX = 1 << 18;

  private static final long serialVersionUID = 1;

  public TooManyRequests() {
    super(
        REQUESTS_MAX
            + " requests are in progress, the most that a node allows: wait until some have "
            + "ended");
  }

  @Override
  public ErrorCode code() {
    return ErrorCode.OVERLOADED;
  }
}
