package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// The results of queue commands and queries. Times are on the replicated log's clock.
@Api
public sealed interface QueueAnswer {
  /// The result of adding a job.
  ///
  /// @param number the job's number
  /// @param added false if the id was a duplicate; `number` is then that of the original job. A put
  ///   that replaces a dead job is no duplicate
  record Added(long number, boolean added) implements QueueAnswer {}

  /// The jobs that a worker has taken.
  ///
  /// @param nowNanos the time of the answer
  /// @param nextNanos the time at which the next job will be due. It is 0 if `jobs` is not empty,
  ///   or if there is no next job
  /// @param combines whether the store has executed any acknowledgement in the take. If false, the
  ///   worker must send it again as a separate command
  /// @param keepsPlaces whether the store can return a job that never started to its place
  /// @hidden
  @Internal
  record Taken(
      long nowNanos, List<QueuedJob> jobs, long nextNanos, boolean combines, boolean keepsPlaces)
      implements QueueAnswer {
    public Taken {
      jobs = List.copyOf(jobs);
    }
  }

  /// The result of changing or deleting jobs.
  ///
  /// @param jobs the number of changed jobs; 0 if the job is missing or another worker holds it
  /// @hidden
  @Internal
  record Changed(int jobs) implements QueueAnswer {}

  /// One page of a queue's jobs.
  ///
  /// @param nowNanos the time of the answer
  /// @param last the cursor for the next page; empty on the last page
  record Jobs(long nowNanos, List<QueuedJob> jobs, byte[] last) implements QueueAnswer {
    public Jobs {
      jobs = List.copyOf(jobs);
    }
  }

  /// One page of the list of queues, with their job counts.
  ///
  /// @param more whether there are further queues
  /// @param oldestAgeNanos for each queue, the age of its oldest pending job, or 0 if it has none.
  ///   It is empty unless the question asks for ages, and from release 0.7
  /// @hidden
  @Internal
  record Queues(List<Counts> queues, boolean more, List<Long> oldestAgeNanos)
      implements QueueAnswer {
    public Queues {
      queues = List.copyOf(queues);
      oldestAgeNanos = List.copyOf(oldestAgeNanos);
    }
  }

  /// The last failures of some jobs. Jobs without one are omitted.
  ///
  /// @hidden
  @Internal
  record Failures(List<Failure> failures) implements QueueAnswer {
    public Failures {
      failures = List.copyOf(failures);
    }

    public record Failure(long job, String text) {}
  }

  /// The number of jobs in each [QueuedJob.State] of one queue.
  ///
  /// @param waiting the jobs that wait for a worker, or for an earlier job with their key
  /// @param partial whether counting stopped at a limit, so that the numbers are lower bounds
  /// @param heldBack how many of the waiting jobs wait for an earlier job with their key
  /// @param deadKeys how many of the dead jobs have a key, which they hold back
  record Counts(
      String queue,
      int waiting,
      int delayed,
      int taken,
      int dead,
      boolean partial,
      int heldBack,
      int deadKeys) {}
}
