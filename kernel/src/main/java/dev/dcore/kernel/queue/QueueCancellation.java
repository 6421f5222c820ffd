package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;

/// Queue commands that cancel a worker's attempt at a job, or clear a queue. They need version 2 of
/// the [QueueMachine].
@Internal
public sealed interface QueueCancellation {
  String queue();

  /// Puts a job back in the queue without counting the attempt, because its worker is stopping or
  /// never received it. `number` identifies the job, and `taken` is the id of the log entry that
  /// assigned it to the worker.
  ///
  /// @param delayNanos the delay before the next worker may take the job
  record GiveBack(String queue, long number, long taken, long delayNanos)
      implements QueueCancellation {}

  /// Deletes jobs in any state, oldest first. One command deletes only a limited number of jobs, so
  /// the caller repeats it until none is left.
  ///
  /// @param putUntilNanos the cutoff time. Jobs that were added after it are not deleted, so that
  ///   the caller finishes even if producers keep adding jobs.
  record Clear(String queue, long putUntilNanos) implements QueueCancellation {}
}
