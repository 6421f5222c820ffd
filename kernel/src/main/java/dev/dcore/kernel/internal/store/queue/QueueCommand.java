package dev.dcore.kernel.internal.store.queue;

import java.util.List;
import java.util.Optional;

/// The commands of the [QueueMachine]. A queue exists only while it has jobs. A job is *dead* once
/// it has used up its attempts.
public sealed interface QueueCommand {
  String queue();

  /// A worker's command about the job that it holds. It changes nothing if the worker has lost the
  /// job.
  sealed interface ByWorker extends QueueCommand {
    /// The job's number.
    long number();

    /// The id of the log entry that assigned the job to this worker. Each assignment has a
    /// different id, so a worker whose visibility timeout has expired cannot finish a job that
    /// another worker has taken since.
    long taken();
  }

  /// A command that adds jobs.
  sealed interface Addition extends QueueCommand {}

  /// Adds a job without a key.
  ///
  /// @param id a deduplication id: the job is added only if the id is new, or is that of a dead
  ///   job, which it replaces. An empty string disables deduplication
  /// @param delayNanos the delay before a worker may take the job
  /// @param attemptsMax how many times workers may take the job
  record Put(String queue, String id, byte[] body, long delayNanos, int attemptsMax)
      implements Addition {}

  /// Adds a job behind all others with the same key. It is not a [Put] with another field, because
  /// a replica of 0.7 would skip that field.
  ///
  /// @param predecessor the number of the key's first job, which this job replaces if it has the
  ///   same id; or 0
  record KeyedPut(Put put, String key, long predecessor) implements Addition {
    @Override
    public String queue() {
      return put.queue();
    }
  }

  /// Adds jobs without ids in this order, either all or none. Together they may be as large as one
  /// job.
  ///
  /// @param key the key of all jobs, or empty
  record PutAll(String queue, List<byte[]> bodies, long delayNanos, int attemptsMax, String key)
      implements Addition {
    Put put(byte[] body) {
      return new Put(queue, "", body, delayNanos, attemptsMax);
    }
  }

  /// Gives due jobs to a worker, in the order in which they became due. It can first acknowledge
  /// the worker's previous job, which saves a log entry; see `QueueAnswer.Taken.combines`.
  ///
  /// @param max the maximum number of jobs
  /// @param nanos the visibility timeout, after which other workers may take unfinished jobs
  /// @param ackNumber the [ByWorker#number] of the job to acknowledge, or 0 for none
  /// @param ackTaken the [ByWorker#taken] of that job
  /// @param needsAudit whether the acknowledgement has yet to be audited. A client sets this flag,
  ///   and the agent that audits the call clears it. While it is set, replicas ignore the
  ///   acknowledgement, so that it cannot bypass the audit log.
  /// @param isEarly whether the worker's handler is still running. A crash would then cost the jobs
  ///   an attempt before they start, so none is taken if one has only its last attempt left
  record Take(
      String queue,
      int max,
      long nanos,
      long ackNumber,
      long ackTaken,
      boolean needsAudit,
      boolean isEarly)
      implements QueueCommand {
    /// Creates a take that acknowledges nothing.
    public Take(String queue, int max, long nanos) {
      this(queue, max, nanos, 0, 0, false, false);
    }

    public Optional<Ack> ack() {
      return ackNumber == 0 ? Optional.empty() : Optional.of(new Ack(queue, ackNumber, ackTaken));
    }
  }

  /// Acknowledges a finished job, which removes it.
  record Ack(String queue, long number, long taken) implements ByWorker {}

  /// Returns a job to the queue. The attempt still counts towards the job's limit.
  ///
  /// @param delayNanos the delay before the next worker may take the job
  record Release(String queue, long number, long taken, long delayNanos) implements ByWorker {}

  /// Like [Release], but also records why the attempt failed.
  record Fail(String queue, long number, long taken, long delayNanos, String failure)
      implements ByWorker {}

  /// Like [Release], but does not count the attempt, because the worker is stopping or never
  /// received the job.
  ///
  /// @param keepsPlace whether the job returns to the front of the queue, whatever the delay.
  ///   Before command version 8, it goes behind the waiting jobs anyway
  record GiveBack(String queue, long number, long taken, long delayNanos, boolean keepsPlace)
      implements ByWorker {
    public GiveBack(String queue, long number, long taken, long delayNanos) {
      this(queue, number, taken, delayNanos, false);
    }
  }

  /// Extends a job's visibility timeout.
  ///
  /// @param nanos the new timeout, counted from now
  record Extend(String queue, long number, long taken, long nanos) implements ByWorker {}

  /// Makes a dead or delayed job due now. If it has no attempts left, they are reset.
  ///
  /// @param number the job's number, or 0 to requeue as many dead jobs as one command may process
  record Retry(String queue, long number) implements QueueCommand {}

  /// Deletes a job, whatever its state.
  ///
  /// @param number the job's number, or 0 to delete as many dead jobs as one command may process
  /// @param mayHaveKey whether the job may have a key. A program of 0.7 continues a job by deleting
  ///   it and adding one without a key, and is refused because it never sets this flag
  record Delete(String queue, long number, boolean mayHaveKey) implements QueueCommand {
    /// Creates a command for a job without a key, or for the dead jobs.
    public Delete(String queue, long number) {
      this(queue, number, false);
    }
  }

  /// Deletes jobs in any state, oldest first. One command deletes only a limited number of jobs, so
  /// the caller repeats it until none is left.
  ///
  /// @param putUntilNanos the cutoff time. Jobs that were added after it are not deleted, so that
  ///   the caller finishes even if producers keep adding jobs.
  record Clear(String queue, long putUntilNanos) implements QueueCommand {}
}
