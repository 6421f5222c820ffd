package dev.dcore.kernel.internal.store.queue;

import java.util.List;

/// The read-only queries of the [QueueMachine].
public sealed interface QueueQuestion {
  /// Lists a queue's jobs by due time. Then come the jobs with no attempts left, and last those
  /// that are held back, by key.
  ///
  /// @param dead whether to list only dead jobs, which have failed all their attempts
  /// @param after the cursor returned with the previous page (`QueueAnswer.Jobs.last`); empty for
  ///   the first page
  /// @param limit the maximum number of jobs
  record Jobs(String queue, boolean dead, byte[] after, int limit) implements QueueQuestion {}

  /// Lists the queues by name, with their job counts.
  ///
  /// @param after the last name of the previous page; empty for the first page
  /// @param limit the maximum number of queues
  /// @param withAges whether to find each queue's oldest job too, which reads jobs
  record Queues(String after, int limit, boolean withAges) implements QueueQuestion {}

  /// Asks for the last failure of each of these jobs, which are given by number. Jobs beyond the
  /// maximum page size of a [Jobs] query are ignored.
  record Failures(String queue, List<Long> jobs) implements QueueQuestion {
    public Failures {
      jobs = List.copyOf(jobs);
    }
  }
}
