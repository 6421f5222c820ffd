package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// Questions about queues.
@Internal
public sealed interface QueueQuestion {
  /// Jobs in the order in which they are due, and then those after their last attempt.
  ///
  /// @param dead only dead jobs
  /// @param after the place of the job before the first ([QueueAnswer.Jobs#last]); empty for none
  /// @param limit how many at most
  record Jobs(String queue, boolean dead, byte[] after, int limit) implements QueueQuestion {}

  /// Queues and how many jobs they have, by name.
  ///
  /// @param after the name before the first, or empty
  /// @param limit how many at most
  record Queues(String after, int limit) implements QueueQuestion {}

  /// The last failure of each of these jobs, of which there are at most as many as a page has.
  record Failures(String queue, List<Long> jobs) implements QueueQuestion {
    public Failures {
      jobs = List.copyOf(jobs);
    }
  }
}
