package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// The last failures of the jobs that a [QueueQuestion.Failures] names. It leaves out the jobs that
/// have none.
@Internal
public record JobFailures(List<Failure> failures) {
  public JobFailures {
    failures = List.copyOf(failures);
  }

  /// @param job the job's number
  public record Failure(long job, String text) {}
}
