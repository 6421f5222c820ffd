package dev.dcore.node.internal.store;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Group;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the number of concurrent HTTP requests that have a body and may also get a large
/// response, such as a compare-and-set. Thread-safe.
///
/// A `GET` simply waits until the admin server's memory budget has room for its response. Requests
/// with a body cannot do that: their bodies already hold part of the budget, so they could deadlock
/// waiting for each other.
public final class LargeAnswers {
  /// The maximum number of concurrent requests. It is chosen so that their responses fit into the
  /// server's memory budget, even if each holds a maximum-size value in Base64.
  private static final int RUNNING_MAX = 40;

  /// The maximum size of a response that the server does not charge to its memory budget.
  private static final int SMALL_BYTES = 16 << 10;

  private final Semaphore permits = new Semaphore(RUNNING_MAX, true);

  /// Runs the request with a permit. If the response is large, the permit is held until it has been
  /// sent.
  ///
  /// @throws RequestRefused if no permit becomes free in time
  public Answer inTurn(Callable<Answer> request) throws Exception {
    if (!permits.tryAcquire(Group.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new RequestRefused(
          503,
          ErrorCode.OVERLOADED,
          "too many requests that read values are in progress: try again, with fewer at a time");
    }
    boolean large = false;
    try {
      Answer answer = request.call();
      large = answer.content() instanceof Answer.Whole(byte[] bytes) && bytes.length > SMALL_BYTES;
      return large ? answer.then(permits::release) : answer;
    } finally {
      if (!large) {
        permits.release();
      }
    }
  }
}
