package dev.dcore.node.queue;

/// A job that a worker has.
///
/// @param id empty for none
/// @param attempt the number of this attempt, from 1
/// @param attempts how many the job has in all
@SuppressWarnings("ArrayRecordComponent") // The body is only passed on.
public record TakenJob(Receipt receipt, String id, int attempt, int attempts, byte[] body) {
  /// Names the job for people.
  public String in(String queue) {
    return "job %s of the queue \"%s\" (attempt %s of %s)"
        .formatted(receipt, queue, attempt, attempts);
  }
}
