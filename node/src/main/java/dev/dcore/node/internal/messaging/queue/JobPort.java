package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The calls of a [Worker]. [Queues] submits them to the store, and [AgentJobs] sends them to an
/// agent's HTTP API. Calls are not retried, and fail like those of a [StorePort]. Thread-safe.
public interface JobPort {
  /// The two results of [#ackAndPoll]. Each can fail independently of the other.
  ///
  /// @param acked a future that completes once the worker no longer holds the acknowledged job
  record Polled(CompletableFuture<?> acked, CompletableFuture<List<TakenJob>> jobs) {}

  /// Takes up to `max` jobs, and waits if none is available. Interrupting the thread ends the wait,
  /// and the interrupt status is cleared. Jobs that have already been taken are not lost by an
  /// interrupt.
  ///
  /// @param visibility the visibility timeout, after which other workers may take the jobs
  /// @return the jobs, or an empty list if the wait timed out
  List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException;

  /// Ends or extends an attempt. [Receipt] creates the commands.
  ///
  /// @return false if the worker no longer holds the job
  CompletableFuture<Boolean> submit(QueueCommand.ByWorker command);

  /// Acknowledges a job, and takes the next job if one is due. A port that cannot do both in one
  /// command only acknowledges, because a separate take could overtake the acknowledgement.
  default Polled ackAndPoll(QueueCommand.Ack ack, Duration visibility) {
    return new Polled(submit(ack), CompletableFuture.completedFuture(List.of()));
  }

  /// Returns jobs that were taken but never started to their places. If this fails, they become
  /// available again when their visibility timeout expires.
  default CompletableFuture<Void> giveBack(List<TakenJob> jobs) {
    return CompletableFuture.allOf(
        jobs.stream()
            .map(job -> submit(job.receipt().putBack()))
            .toArray(CompletableFuture<?>[]::new));
  }
}
