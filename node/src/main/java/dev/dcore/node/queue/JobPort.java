package dev.dcore.node.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.node.JobOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The queue operations that producers and workers use. [StoreJobs] executes them directly on the
/// store. [AgentJobs] sends them to an agent (server), which also does any waiting for jobs. Calls
/// are not retried, and fail like those of a [StorePort]. Thread-safe.
///
/// A *receipt* identifies one worker's attempt at a job. The methods that take a receipt complete
/// with false if the worker no longer holds that job.
public interface JobPort {
  /// The two results of [#ackAndPoll]. Each can fail independently of the other.
  ///
  /// @param acked a future that completes once the worker no longer holds the acknowledged job
  record Polled(CompletableFuture<?> acked, CompletableFuture<List<TakenJob>> jobs) {}

  CompletableFuture<QueueAnswer.Added> put(String queue, byte[] body, JobOptions options);

  /// Takes up to `max` jobs, and waits if none is available. Interrupting the thread ends the wait,
  /// and the interrupt status is cleared. Jobs that have already been taken are not lost by an
  /// interrupt.
  ///
  /// @param visibility the visibility timeout, after which other workers may take the jobs
  /// @return the jobs, or an empty list if the wait timed out
  List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException;

  /// Acknowledges a job, and takes the next job if one is due. An implementation that cannot do
  /// both in one round trip only acknowledges.
  Polled ackAndPoll(String queue, Receipt receipt, Duration visibility);

  CompletableFuture<Boolean> ack(String queue, Receipt receipt);

  /// Returns a job to its queue, so that it is attempted again after `delay`.
  ///
  /// @param failure why the attempt failed. This text is not stored if the store is full
  CompletableFuture<Boolean> release(
      String queue, Receipt receipt, Duration delay, @Nullable String failure);

  /// Like [#release], but does not count the attempt.
  CompletableFuture<Boolean> giveBack(String queue, Receipt receipt, Duration delay);

  /// Restarts the visibility timeout.
  CompletableFuture<Boolean> extend(String queue, Receipt receipt, Duration visibility);
}
