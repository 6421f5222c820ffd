package dev.dcore.node;

import dev.dcore.node.context.Texts;
import java.time.Duration;

/// Choices for a job that is put into a [JobQueue].
///
/// @param id a job is only added when the queue knows none with this id, so a put that is repeated
///   adds no second one; empty for none. An id is known while its job is there, and after that
///   until 32,768 further jobs with ids are done.
/// @param delay time before a worker may take it
/// @param attempts number of times that workers may take it; after that it is dead
public record JobOptions(String id, Duration delay, int attempts) {
  public static final JobOptions DEFAULT = new JobOptions("", Duration.ZERO, 5);

  public JobOptions {
    Texts.requireEncodable(id);
  }

  public JobOptions withId(String other) {
    return new JobOptions(other, delay, attempts);
  }

  public JobOptions withDelay(Duration other) {
    return new JobOptions(id, other, attempts);
  }

  public JobOptions withAttempts(int other) {
    return new JobOptions(id, delay, other);
  }
}
