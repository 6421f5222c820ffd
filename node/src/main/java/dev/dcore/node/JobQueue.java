package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.internal.base.CallFuture;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A durable job queue in the replicated store. Each job goes to one worker at a time, until a
/// worker completes it. Thread-safe.
///
/// ```java
/// record Mail(String to) {}
/// JobQueue<Mail> mails = dcore.queue("mails", Mail.class);
/// mails.put(new Mail("ann@example.org")).join();
/// mails.work((mail, job) -> send(mail.to()));
/// ```
///
/// Acknowledged operations survive a crash of all nodes. Futures fail with [GroupFailed], or with
/// `IllegalStateException` if the node or client is closed. After an indeterminate `take`, any jobs
/// that it took become available again when their visibility timeout expires.
@Api
public abstract class JobQueue<T> {
  /// Constructor for the implementation and for test fakes.
  protected JobQueue() {}

  /// Returns a view of this queue for jobs of a generic type, such as `List<Order>`.
  ///
  /// @param type the type `U`, obtained from a type token such as Jackson's `TypeReference`
  /// @throws IllegalArgumentException if the codec does not implement [Codec#forType]
  public <U> JobQueue<U> as(Type type) {
    throw new UnsupportedOperationException("as");
  }

  /// Adds a job with the default of five attempts.
  ///
  /// @return the job's number
  public CompletableFuture<Long> put(T job) {
    return put(job, JobOptions.DEFAULT);
  }

  /// Adds a job with the given options.
  ///
  /// @return the job's number, or the original job's number if the ID is a duplicate
  public CompletableFuture<Long> put(T job, JobOptions options) {
    return CallFuture.handedOut(add(job, options).thenApply(QueueAnswer.Added::number));
  }

  /// Adds a job as part of a transaction, atomically with its other writes.
  ///
  /// @throws GroupFailed if the job cannot be encoded or is too large
  public void putIn(TextTransaction transaction, T job) throws GroupFailed {
    putIn(transaction, job, JobOptions.DEFAULT);
  }

  /// Like [#putIn(TextTransaction, Object)], with options. A job with a duplicate ID is skipped,
  /// and the rest of the transaction commits.
  public abstract void putIn(TextTransaction transaction, T job, JobOptions options)
      throws GroupFailed;

  /// Like [#put(Object, JobOptions)], but also reports whether the job was added or was a
  /// duplicate.
  public abstract CompletableFuture<QueueAnswer.Added> add(T job, JobOptions options);

  /// Starts a worker, which processes one job at a time until the worker, or its node or client, is
  /// closed. Call this once for each worker that you want.
  ///
  /// A job is done when the handler returns, however long that takes. If the handler throws, the
  /// failure is logged and the job is retried after a backoff ([Job#delayAfter]). If the job cannot
  /// be decoded, the backoff grows from 5 to 40 minutes, to give a newer version of the program
  /// time to take the job.
  ///
  /// Closing the worker lets a running job finish, and [Dcore#close] waits for that job. To wait
  /// for one worker, or to pause it, use a [WorkerGroup].
  ///
  /// A handler is interrupted in these cases:
  ///
  /// - The shutdown times out. The job returns to the queue, and the attempt is not counted.
  /// - The job is deleted.
  /// - The worker cannot reach the store. The interrupt comes before another worker can take the
  ///   job.
  ///
  /// The last two cases no longer apply once the handler itself has successfully acknowledged or
  /// released the job.
  ///
  /// @throws IllegalArgumentException if the queue's name is invalid
  /// @throws IllegalStateException if the node or client is stopping or closed
  public abstract Subscription work(JobHandler<T> handler);

  /// Like [#work(JobHandler)], with an explicit visibility timeout.
  ///
  /// @param visibilityTimeout the time after which other workers can take a dead worker's job. It
  ///   must be at least 1 s, and the default is 30 s. While a job runs, the worker keeps extending
  ///   the timeout, which costs six writes per timeout period. If the store is unavailable for more
  ///   than two thirds of the timeout, the handler may be interrupted
  public abstract Subscription work(JobHandler<T> handler, Duration visibilityTimeout);

  /// Takes jobs from the queue, longest-waiting first.
  ///
  /// @param max the maximum number of jobs, up to 100
  /// @param visibilityTimeout the time after which unacknowledged jobs go to other workers
  /// @param wait how long to wait if no job is available
  /// @return the jobs, or an empty list if the wait expires or the node or client starts to shut
  ///   down. Cancelling the future, or completing it as `orTimeout` does, ends the wait; jobs that
  ///   still arrive are returned to the queue
  public abstract CompletableFuture<List<Job<T>>> take(
      int max, Duration visibilityTimeout, Duration wait);

  /// Acknowledges a job as done, so that no worker receives it again.
  ///
  /// @param receipt the token that identifies this attempt at the job ([Job#receipt])
  /// @return false if another worker has since taken the job, if the job no longer exists, or if
  ///   the store was restored from a backup
  public abstract CompletableFuture<Boolean> ack(String receipt);

  /// Returns a job to the queue for its next attempt.
  ///
  /// @param delay how long until a worker may take it
  /// @return false if the receipt is no longer valid; see [#ack]
  public abstract CompletableFuture<Boolean> release(String receipt, Duration delay);

  /// Like [#release(String, Duration)], and records why the attempt failed ([#lastFailure]).
  public CompletableFuture<Boolean> release(String receipt, Duration delay, String failure) {
    return release(receipt, delay);
  }

  /// Returns a job to the queue without counting the attempt. Use this when the job is not at
  /// fault, for example because the worker is stopping or cannot run any job.
  ///
  /// @param delay how long until a worker may take the job
  /// @return false if the receipt is no longer valid; see [#ack]
  public abstract CompletableFuture<Boolean> giveBack(String receipt, Duration delay);

  /// Extends a job's visibility timeout.
  ///
  /// @param visibilityTimeout the new timeout, measured from now
  /// @return false if the receipt is no longer valid; see [#ack]
  public abstract CompletableFuture<Boolean> extend(String receipt, Duration visibilityTimeout);

  /// Returns a page of jobs in delivery order, with their bodies as bytes. Jobs that are held back
  /// by an earlier job with their key come last.
  ///
  /// @param dead whether to list only dead jobs, which have no attempts left
  /// @param after [QueueAnswer.Jobs#last] of the previous page, or empty for the first page
  /// @param limit the maximum number of jobs, up to 1,000
  public abstract CompletableFuture<QueueAnswer.Jobs> list(boolean dead, byte[] after, int limit);

  /// Returns why a job last failed. The text describes an exception from the handler or the codec,
  /// repeats the reason that was passed to `release`, or says that the visibility timeout expired.
  /// It is truncated to 1,000 bytes, and kept until the job is done, deleted or requeued with
  /// [#retry].
  ///
  /// @param job the job's number
  /// @return empty if there is no such job, or no failure was recorded. Failures are not recorded
  ///   while the store is full
  public CompletableFuture<Optional<String>> lastFailure(long job) {
    throw new UnsupportedOperationException("lastFailure");
  }

  /// Makes a dead or delayed job available now, which ends a backoff. If the job has no attempts
  /// left, they are reset.
  ///
  /// @return false if the job is neither dead nor delayed
  public abstract CompletableFuture<Boolean> retry(long job);

  /// Requeues all dead jobs and resets their attempts.
  ///
  /// @return the number of jobs requeued
  public abstract CompletableFuture<Long> retryDead();

  /// Deletes a job, whatever its state. If it has a key and is running, the key's next job is
  /// delayed until its visibility timeout expires.
  ///
  /// @return false if there is no job with this number
  public abstract CompletableFuture<Boolean> delete(long job);

  /// Deletes all dead jobs.
  ///
  /// @return the number of jobs deleted
  public abstract CompletableFuture<Long> deleteDead();

  /// Deletes all jobs that were added before this call, whatever their state.
  ///
  /// @return the number of jobs deleted
  public abstract CompletableFuture<Long> deleteAll();
}
