package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;

/// The commands of the [QueueMachine]. A queue exists only while it has jobs. A job is *dead* once
/// it has used up its attempts.
///
/// A worker identifies its job by two values: the job's `number`, and `taken`, the id of the log
/// entry that assigned the job to this worker. Each assignment has a different `taken`, so a worker
/// whose visibility timeout has expired cannot finish a job that another worker has taken since.
@Internal
public sealed interface QueueCommand {
  String queue();

  /// Adds a job.
  ///
  /// @param id a deduplication id: the job is added only if the id is new, or is that of a dead
  ///   job, which it replaces. An empty string disables deduplication
  /// @param delayNanos the delay before a worker may take the job
  /// @param attemptsMax how many times workers may take the job
  record Put(String queue, String id, byte[] body, long delayNanos, int attemptsMax)
      implements QueueCommand {}

  /// Gives due jobs to a worker, in the order in which they became due.
  ///
  /// @param max the maximum number of jobs
  /// @param nanos the visibility timeout, after which other workers may take unfinished jobs
  record Take(String queue, int max, long nanos) implements QueueCommand {}

  /// Acknowledges a finished job, which removes it.
  record Ack(String queue, long number, long taken) implements QueueCommand {}

  /// Returns a job to the queue. The attempt still counts towards the job's limit.
  ///
  /// @param delayNanos the delay before the next worker may take the job
  record Release(String queue, long number, long taken, long delayNanos) implements QueueCommand {}

  /// Like [Release], but also records why the attempt failed. Replicas that run version 0.3 do not
  /// support this command.
  record Fail(String queue, long number, long taken, long delayNanos, String failure)
      implements QueueCommand {}

  /// Extends a job's visibility timeout.
  ///
  /// @param nanos the new timeout, counted from now
  record Extend(String queue, long number, long taken, long nanos) implements QueueCommand {}

  /// Requeues a dead job and resets its attempts.
  ///
  /// @param number the job's number, or 0 to requeue as many dead jobs as one command may process
  record Retry(String queue, long number) implements QueueCommand {}

  /// Deletes a job, whatever its state.
  ///
  /// @param number the job's number, or 0 to delete as many dead jobs as one command may process
  record Delete(String queue, long number) implements QueueCommand {}
}
