package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;

/// Commands to a queue. One begins to exist with its first job, and ends with its last.
///
/// A worker names the job that it has by the job's number and by the position at which it took it:
/// so a worker whose time is over cannot finish a job that another has.
@Internal
public sealed interface QueueCommand {
  String queue();

  /// Adds a job.
  ///
  /// @param id the job is only added when the queue knows none with this id; empty for none
  /// @param delayNanos time before a worker may take it
  /// @param attemptsMax number of times that workers may take it
  record Put(String queue, String id, byte[] body, long delayNanos, int attemptsMax)
      implements QueueCommand {}

  /// Gives jobs to a worker, those first that have been due for the longest.
  ///
  /// @param max how many at most
  /// @param nanos the time after which other workers may take those that are not finished
  record Take(String queue, int max, long nanos) implements QueueCommand {}

  /// Ends a job: its worker has done it.
  record Ack(String queue, long number, long taken) implements QueueCommand {}

  /// Gives a job back.
  ///
  /// @param delayNanos time before the next worker may take it
  record Release(String queue, long number, long taken, long delayNanos) implements QueueCommand {}

  /// As [Release], and records why the attempt failed. Replicas of release 0.3 do not know it.
  record Fail(String queue, long number, long taken, long delayNanos, String failure)
      implements QueueCommand {}

  /// Lets a worker keep a job.
  ///
  /// @param nanos the time from now on after which other workers may take it
  record Extend(String queue, long number, long taken, long nanos) implements QueueCommand {}

  /// Gives a dead job all its attempts again.
  ///
  /// @param number 0 for all dead jobs, as many as one command takes
  record Retry(String queue, long number) implements QueueCommand {}

  /// Deletes a job, whatever its state.
  ///
  /// @param number 0 for all dead jobs, as many as one command takes
  record Delete(String queue, long number) implements QueueCommand {}
}
