package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Fakes;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A job that a worker has taken from a [JobQueue]. The job is hidden from other workers until its
/// visibility timeout expires.
///
/// This class is thread-safe. The futures that it returns fail in the same way as those of
/// `JobQueue`.
@Api
public abstract class Job<T> {
  /// Constructor for the implementation and for test fakes.
  protected Job() {}

  /// Returns the job's number, which is unique in the store.
  public abstract long number();

  /// Returns the deduplication ID from [JobOptions#id], or empty.
  public abstract String id();

  /// Returns the key from [JobOptions#withKey], or empty.
  public String key() {
    throw Fakes.notOverridden(this);
  }

  /// Returns the number of this attempt, starting at 1.
  public abstract int attempt();

  /// Returns the maximum number of attempts.
  public abstract int attempts();

  /// Returns a string that identifies this attempt, so that another program can finish it
  /// ([JobQueue#ack]).
  public abstract String receipt();

  /// Returns a number that increases each time a worker takes a job. Pass it to the systems that
  /// the job writes to, so that they can reject a worker that has lost the job without noticing.
  public abstract long fencingToken();

  /// Returns a copy of the job's encoded body.
  public abstract byte[] bytes();

  /// Decodes and returns the job's body.
  ///
  /// @throws IOException if the body is not of the queue's type, for example because another
  ///   program enqueued the job
  public abstract T body() throws IOException;

  /// Acknowledges the job as done, so that no worker receives it again.
  ///
  /// @return false if this worker no longer holds the job. That happens if another worker took it
  ///   after the visibility timeout expired, if the job no longer exists, or if the store was
  ///   restored from a backup.
  public abstract CompletableFuture<Boolean> ack();

  /// Acknowledges the job as part of a transaction. If this worker no longer holds the job, the
  /// transaction fails with [dev.dcore.kernel.errors.ErrorCode#CONFLICT] and writes nothing. The
  /// transaction's writes therefore take effect exactly once, however often the job is attempted.
  public abstract void ackIn(TextTransaction transaction);

  /// Like [#ackIn], but also enqueues a successor job, which inherits this job's deduplication ID
  /// and maximum number of attempts. Use this method for work that proceeds in steps, and
  /// [Dcore#schedule] for work that recurs at fixed times. A plain `put` would not work, because
  /// the queue treats the ID of a completed job as a duplicate.
  ///
  /// The successor also inherits this job's key, and runs before the key's other jobs. Those wait
  /// during its delay too, and never run if every job has a successor. The successor keeps the
  /// fields of this job that the program's class lacks.
  ///
  /// Do not call [#ackIn] before this method. Calling it afterwards has no effect.
  ///
  /// @param delay how long until a worker may take the successor
  /// @throws GroupFailed if the successor cannot be encoded, is too large, or would lose such a
  ///   field
  public void continueIn(TextTransaction transaction, T successor, Duration delay)
      throws GroupFailed {
    throw new UnsupportedOperationException("continueIn");
  }

  /// Returns the job to the queue for its next attempt. After this method or [#giveBack], a handler
  /// can return at once: its worker waits for the result, and treats a failure like an exception of
  /// the handler.
  ///
  /// @param delay how long until a worker may take the job again
  /// @return false if this worker no longer holds the job; see [#ack]
  public abstract CompletableFuture<Boolean> release(Duration delay);

  /// Like [#release(Duration)], and records why the attempt failed ([JobQueue#lastFailure]).
  public CompletableFuture<Boolean> release(Duration delay, String failure) {
    return release(delay);
  }

  /// Returns the job to the queue immediately, without counting the attempt ([JobQueue#giveBack]).
  ///
  /// @return false if this worker no longer holds the job; see [#ack]
  public abstract CompletableFuture<Boolean> giveBack();

  /// Postpones the job without counting the attempt, for example because a rate limit is reached.
  /// The job keeps its place among the jobs with its key.
  ///
  /// @param delay how long until a worker may take the job again
  /// @return false if this worker no longer holds the job; see [#ack]
  public CompletableFuture<Boolean> giveBack(Duration delay) {
    throw Fakes.notOverridden(this);
  }

  /// Returns the default backoff after a failed attempt. It starts at one second and doubles with
  /// each attempt, up to 256 seconds, which gives a failed dependency time to recover.
  public static Duration delayAfter(int attempt) {
    return Duration.ofSeconds(1L << Math.clamp(attempt - 1, 0, 8));
  }

  /// Extends the job's visibility timeout.
  ///
  /// @param visibilityTimeout the new timeout, measured from now
  /// @return false if this worker no longer holds the job; see [#ack]
  public abstract CompletableFuture<Boolean> extend(Duration visibilityTimeout);
}
