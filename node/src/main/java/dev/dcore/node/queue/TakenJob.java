package dev.dcore.node.queue;

/// A job that a worker has taken.
///
/// @param id the job's deduplication id, or empty
/// @param attempt the number of this attempt, from 1
/// @param attempts the maximum number of attempts
@SuppressWarnings("ArrayRecordComponent") // The body is never compared or hashed.
public record TakenJob(Receipt receipt, String id, int attempt, int attempts, byte[] body) {
  /// Describes the job for log messages.
  public String in(String queue) {
    return "job %s of the queue \"%s\" (attempt %s of %s)"
        .formatted(receipt, queue, attempt, attempts);
  }
}
