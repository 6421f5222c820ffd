package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Texts;
import java.time.Duration;

/// Options for adding a job to a [JobQueue].
///
/// @param id a deduplication ID, or an empty string for none. The queue ignores a job whose ID it
///   has already seen, so retrying a put does not add a duplicate. If the job with that ID is dead,
///   the new job replaces it. An ID is remembered as long as its job exists, and for at least five
///   minutes after it has completed.
/// @param delay how long until a worker may take the job
/// @param attempts how many times workers may take the job before it is dead-lettered
/// @param key the key that orders the job, or an empty string for none; see [#withKey]
@Api
public record JobOptions(String id, Duration delay, int attempts, String key) {
  /// No deduplication ID, no key, no delay, and five attempts.
  public static final JobOptions DEFAULT = new JobOptions("", Duration.ZERO, 5);

  public JobOptions {
    Texts.requireEncodable(id);
    Texts.requireEncodable(key);
  }

  /// Creates options without a key.
  public JobOptions(String id, Duration delay, int attempts) {
    this(id, delay, attempts, "");
  }

  /// Returns a copy with a key, such as a customer's name. A queue's jobs with the same key run one
  /// at a time, in the order in which they were added. Jobs with different keys run in parallel.
  ///
  /// A job that is delayed or waits for a retry holds back the later jobs of its key. So does a
  /// dead job, until it is retried, deleted or replaced.
  ///
  /// @throws IllegalArgumentException if the key is empty, which would leave the job unordered
  public JobOptions withKey(String newKey) {
    if (newKey.isEmpty()) {
      throw new IllegalArgumentException("a job's key must not be empty");
    }
    return new JobOptions(id, delay, attempts, newKey);
  }

  /// Returns a copy with a deduplication ID, which makes a put safe to retry.
  public JobOptions withId(String newId) {
    return new JobOptions(newId, delay, attempts, key);
  }

  /// Returns a copy with the given delay. No worker can take the job until the delay has passed.
  public JobOptions withDelay(Duration newDelay) {
    return new JobOptions(id, newDelay, attempts, key);
  }

  /// Returns a copy with the given maximum number of attempts. The job is dead-lettered once
  /// workers have taken it this many times without acknowledging it.
  public JobOptions withAttempts(int maxAttempts) {
    return new JobOptions(id, delay, maxAttempts, key);
  }
}
