package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.store.QueueAnswer;
import java.util.List;

/// A job that a worker has taken.
///
/// @param id the job's deduplication id, or empty
/// @param key the job's key, or empty
/// @param attempt the number of this attempt, from 1
/// @param attempts the maximum number of attempts
@SuppressWarnings("ArrayRecordComponent") // The body is never compared or hashed.
public record TakenJob(
    Receipt receipt, String id, String key, int attempt, int attempts, byte[] body) {
  static List<TakenJob> allOf(String queue, QueueAnswer.Taken taken) {
    return taken.jobs().stream()
        .map(
            job ->
                new TakenJob(
                    new Receipt(queue, job.number(), job.taken()),
                    job.id(),
                    job.key(),
                    job.attempts(),
                    job.attemptsMax(),
                    job.body()))
        .toList();
  }

  /// Describes the job for log messages.
  @Override
  public String toString() {
    return "job %s of the queue \"%s\" (attempt %s of %s)"
        .formatted(receipt, receipt.queue(), attempt, attempts);
  }
}
