package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import org.jspecify.annotations.Nullable;

/// Thrown when a run of a [SimulatedCluster] or of a program violates a required condition.
@Api
public final class RunFailed extends AssertionError {
  private static final long serialVersionUID = 1;

  private final String reason;

  /// @hidden
  @Internal
  public RunFailed(String message, String reason, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /// Returns only the reason, without the seed, the time and the preceding events.
  public String why() {
    return reason;
  }
}
