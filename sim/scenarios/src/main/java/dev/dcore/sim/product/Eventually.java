package dev.dcore.sim.product;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Checks liveness by retrying an operation until it succeeds. The run fails if the operation still
/// fails two minutes after fault injection is scheduled to end.
final class Eventually {
  /// How long recovery may take after the faults. This is twice the longest documented recovery
  /// time of one minute: a 30-second wait (for a dead topic reader's lease to expire, or before a
  /// failed resource is retried), plus 30 seconds of backoff.
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofMillis(500);

  @FunctionalInterface
  interface Attempt<T> {
    T run() throws DcoreException, IOException, InterruptedException;
  }

  private Eventually() {}

  /// Retries an attempt until it succeeds.
  ///
  /// @param violation the failure message to report if the time limit is reached
  static <T> T retry(String violation, Attempt<T> attempt) throws InterruptedException {
    return retry(LIMIT.plus(Platform.current().faultsLeft()), violation, attempt);
  }

  /// Retries an attempt until it succeeds, for at most this long.
  static <T> T retry(Duration limit, String violation, Attempt<T> attempt)
      throws InterruptedException {
    long end = Simulated.nanos() + limit.toNanos();
    while (true) {
      try {
        return attempt.run();
      } catch (DcoreException | IOException | IllegalStateException e) {
        FeatureWorkload.check(
            Simulated.nanos() < end, "%s: %s", violation, String.valueOf(e.getMessage()));
      }
      Thread.sleep(PAUSE);
    }
  }

  /// Polls `pending` until it returns an empty result.
  ///
  /// @param pending a check that returns a description of what has yet to happen, or empty if
  ///   nothing remains
  static void await(String violation, Attempt<Optional<String>> pending)
      throws InterruptedException {
    var _ =
        retry(
            violation,
            () -> {
              Optional<String> remaining = pending.run();
              if (remaining.isPresent()) {
                throw new IllegalStateException(remaining.get());
              }
              return remaining;
            });
  }
}
