package dev.dcore.node.store;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Group;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the concurrent HTTP requests that have a body and may get a large value back. They cannot
/// wait for the port's memory as a `GET` does, because their bodies already hold some of it.
/// Thread-safe.
public final class LargeAnswers {
  /// The port has room for this many answers with the largest value in Base64.
  private static final int RUNNING_MAX = 40;

  /// What the port lets each connection have without counting it.
  private static final int SMALL_BYTES = 16 << 10;

  private final Semaphore turns = new Semaphore(RUNNING_MAX, true);

  /// Runs the request in its turn, which lasts until a large answer has been sent.
  ///
  /// @throws RequestRefused if it is not the request's turn in time
  public Answer inTurn(Callable<Answer> request) throws Exception {
    if (!turns.tryAcquire(Group.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new RequestRefused(
          503,
          ErrorCode.OVERLOADED,
          "too many requests that read values are in progress: try again, with fewer at a time");
    }
    boolean large = false;
    try {
      Answer answer = request.call();
      large = answer.content() instanceof Answer.Whole(byte[] bytes) && bytes.length > SMALL_BYTES;
      return large ? answer.then(turns::release) : answer;
    } finally {
      if (!large) {
        turns.release();
      }
    }
  }
}
