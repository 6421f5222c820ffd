package dev.dcore.node.internal.store;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Retries an idempotent call with jittered backoff. Queue workers and topic readers use it.
///
/// @param onFailure a callback that receives the error message the first time that a call fails
/// @param limit how long a call may keep failing, or null for no limit
public record Retry(Scheduler scheduler, Consumer<String> onFailure, @Nullable Duration limit) {
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);

  /// The maximum backoff, which is about the duration of a leader failover.
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  /// One attempt.
  @FunctionalInterface
  public interface Call<R> {
    R attempt() throws DcoreException, InterruptedException;
  }

  /// Returns a policy that retries forever, and logs the first failure of each call.
  public static Retry logged(Scheduler scheduler) {
    return new Retry(
        scheduler,
        reason ->
            LoggerFactory.getLogger(Retry.class).warn("A worker or reader is retrying: {}", reason),
        null);
  }

  /// Repeats the call, with backoff, until it succeeds.
  ///
  /// @return the call's result, or null if the node or client has been closed
  /// @throws DcoreException if the request is invalid, or has kept failing for longer than `limit`
  public <R> @Nullable R run(Call<R> call) throws DcoreException, InterruptedException {
    Backoff backoff = scheduler.backoff(BACKOFF_FIRST, BACKOFF_MAX);
    long firstFailureNanos = 0;
    for (boolean first = true; ; first = false) {
      DcoreException failure;
      try {
        return call.attempt();
      } catch (DcoreException e) {
        failure = e;
      } catch (TooManyRequests e) {
        failure = new DcoreException(e.code(), String.valueOf(e.getMessage()), e);
      } catch (IllegalStateException _) {
        return null;
      }
      firstFailureNanos = first ? scheduler.nanoTime() : firstFailureNanos;
      if (failure.code() == ErrorCode.INVALID_ARGUMENT || isPastLimit(firstFailureNanos)) {
        throw failure;
      }
      if (first) {
        onFailure.accept(failure.sentence());
      }
      scheduler.sleep(backoff.next());
    }
  }

  private boolean isPastLimit(long sinceNanos) {
    return limit != null && limit.minusNanos(scheduler.nanoTime() - sinceNanos).isNegative();
  }
}
