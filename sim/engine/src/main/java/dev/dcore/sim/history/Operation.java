package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import org.jspecify.annotations.Nullable;

/// One client's operation on an object, with its result.
///
/// If the client never learned the outcome, the operation has no output and no return time. It may
/// have taken effect at any time after its invocation, or never. An operation that certainly had no
/// effect should be omitted from the history.
///
/// @param client the invoking client; a client that waits for each result has at most one operation
///   in flight
/// @param output the result, or null if the outcome is unknown
/// @param invokedNanos the time of the invocation, on a clock that all clients of the history share
/// @param returnedNanos the time of the response, or [#NEVER]
@Internal
public record Operation<I, O>(
    int client, I input, @Nullable O output, long invokedNanos, long returnedNanos) {
  /// The return time of an operation that never returned; later than every other time.
  public static final long NEVER = Long.MAX_VALUE;

  public Operation {
    if (returnedNanos < invokedNanos) {
      throw new IllegalArgumentException("returnedNanos must not be before invokedNanos");
    }
    if ((output == null) != (returnedNanos == NEVER)) {
      throw new IllegalArgumentException(
          "output must be null if and only if returnedNanos is NEVER");
    }
  }

  /// Returns an operation with an unknown outcome.
  public static <I, O> Operation<I, O> unknown(int client, I input, long invokedNanos) {
    return new Operation<>(client, input, null, invokedNanos, NEVER);
  }

  /// Returns whether the client received a response.
  public boolean returned() {
    return returnedNanos != NEVER;
  }
}
