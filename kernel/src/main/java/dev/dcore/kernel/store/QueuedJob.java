package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;

/// A job in a queue. Times are in nanoseconds on the replicated log's clock.
///
/// @param number the job's unique number, derived from the log position at which the job was added
/// @param id the deduplication id chosen by the producer, or an empty string
/// @param attempts how many times a worker has taken the job, not counting cancelled attempts
/// @param attemptsMax the maximum number of attempts
/// @param putNanos when the job was added
/// @param dueNanos when the next worker may take the job. If no attempts are left, the job becomes
///   dead at this time instead
/// @param taken the unique id of the log entry that assigned the job to a worker, or 0 if no worker
///   holds it
/// @param key the key that orders the job among others, or an empty string
/// @param heldBack whether an earlier job with the same key is unfinished
/// @param firstDueNanos when the job first became due, or 0 if that is the time of the put or,
///   before the first attempt, `dueNanos`
@Api
public record QueuedJob(
    long number,
    String id,
    byte[] body,
    int attempts,
    int attemptsMax,
    long putNanos,
    long dueNanos,
    long taken,
    String key,
    boolean heldBack,
    long firstDueNanos) {
  /// The state of a job at a given time.
  public enum State {
    /// The job is ready for a worker.
    WAITING,
    /// The job was added or returned with a delay that has not elapsed yet.
    DELAYED,
    /// A worker holds the job.
    TAKEN,
    /// The job has used up its attempts without being finished.
    DEAD,
    /// The job waits for an earlier job with the same key.
    HELD_BACK
  }

  /// Returns the job's state at a time on the log's clock, such as [QueueAnswer.Jobs#nowNanos].
  public State state(long nowNanos) {
    if (heldBack) {
      return State.HELD_BACK;
    }
    if (dueNanos <= nowNanos) {
      return hasNoAttemptsLeft() ? State.DEAD : State.WAITING;
    }
    return taken == 0 ? State.DELAYED : State.TAKEN;
  }

  /// Whether the job has no attempts left.
  ///
  /// @hidden
  @Internal
  public boolean hasNoAttemptsLeft() {
    return attempts >= attemptsMax;
  }

  /// Whether the job has a key.
  ///
  /// @hidden
  @Internal
  public boolean hasKey() {
    return !key.isEmpty();
  }

  /// Returns the time from which the job's age counts: the end of the delay that it was put with.
  ///
  /// @hidden
  @Internal
  public long startNanos() {
    if (firstDueNanos != 0) {
      return firstDueNanos;
    }
    return attempts > 0 ? putNanos : dueNanos;
  }

  /// Returns a copy whose age counts from this time.
  ///
  /// @hidden
  @Internal
  public QueuedJob withStart(long atNanos) {
    return new QueuedJob(
        number, id, body, attempts, attemptsMax, putNanos, dueNanos, taken, key, heldBack, atNanos);
  }

  /// Returns a copy with other values for the fields that never change.
  ///
  /// @hidden
  @Internal
  public QueuedJob withContent(String newId, String newKey, byte[] newBody) {
    return new QueuedJob(
        number,
        newId,
        newBody,
        attempts,
        attemptsMax,
        putNanos,
        dueNanos,
        taken,
        newKey,
        heldBack,
        firstDueNanos);
  }

  /// Returns a copy that a worker holds until `untilNanos`. This counts as one attempt.
  ///
  /// @hidden
  @Internal
  public QueuedJob taken(long entryId, long untilNanos) {
    return progressed(attempts + 1, untilNanos, entryId);
  }

  /// Returns a copy with a new due time, which is not held back.
  ///
  /// @hidden
  @Internal
  public QueuedJob withDueTime(long atNanos) {
    return progressed(attempts, atNanos, taken);
  }

  /// Returns a copy that its worker has released. The attempt still counts.
  ///
  /// @hidden
  @Internal
  public QueuedJob released(long atNanos) {
    return progressed(attempts, atNanos, 0);
  }

  /// Returns a copy whose current attempt was cancelled, and therefore does not count.
  ///
  /// @hidden
  @Internal
  public QueuedJob givenBack(long atNanos) {
    return progressed(attempts - 1, atNanos, 0);
  }

  /// Returns a copy with the attempt count reset, which revives a dead job.
  ///
  /// @hidden
  @Internal
  public QueuedJob retried(long atNanos) {
    return progressed(0, atNanos, 0);
  }

  private QueuedJob progressed(int newAttempts, long newDueNanos, long newTaken) {
    return new QueuedJob(
        number,
        id,
        body,
        newAttempts,
        attemptsMax,
        putNanos,
        newDueNanos,
        newTaken,
        key,
        false,
        firstDueNanos);
  }
}
