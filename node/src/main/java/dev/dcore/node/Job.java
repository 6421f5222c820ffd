package dev.dcore.node;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.queue.TakenJob;
import dev.dcore.node.store.MachineSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A job that a worker has taken from a [JobQueue]. The worker holds it until its visibility
/// timeout expires. Thread-safe; futures fail in the same way as the queue's.
public final class Job<T> {
  private final JobQueue<T> queue;
  private final TakenJob job;

  Job(JobQueue<T> queue, TakenJob job) {
    this.queue = queue;
    this.job = job;
  }

  /// Returns the job's number, which is unique in the store.
  public long number() {
    return job.receipt().job();
  }

  /// Returns the deduplication ID from [JobOptions#id], or empty.
  public String id() {
    return job.id();
  }

  /// Returns the number of this attempt, starting at 1.
  public int attempt() {
    return job.attempt();
  }

  /// Returns the maximum number of attempts.
  public int attempts() {
    return job.attempts();
  }

  /// Returns a string that identifies this attempt, so that another program can finish it
  /// ([JobQueue#ack]).
  public String receipt() {
    return job.receipt().toString();
  }

  /// Returns a number that increases each time a worker takes a job. Pass it to the systems that
  /// the job writes to, so that they can reject a worker that has lost the job without noticing.
  public long fencingToken() {
    return job.receipt().taken();
  }

  /// Returns a copy of the job's encoded body.
  public byte[] bytes() {
    return job.body().clone();
  }

  /// Decodes and returns the job's body.
  ///
  /// @throws IOException if the body is not of the queue's type, for example because another
  ///   program put it
  public T body() throws IOException {
    return queue.decode(job.body());
  }

  /// Acknowledges the job as done, so that no worker receives it again.
  ///
  /// @return false if this worker no longer holds the job: another worker took it after the
  ///   visibility timeout expired, it no longer exists, or the store was restored
  public CompletableFuture<Boolean> ack() {
    return queue.ack(receipt());
  }

  /// Acknowledges the job as part of a transaction. If this worker no longer holds the job, the
  /// transaction fails with [dev.dcore.kernel.errors.ErrorCode#CONFLICT] and writes nothing. The
  /// transaction's writes therefore take effect exactly once, however often the job is attempted.
  public void ackIn(TextTransaction transaction) {
    MachineSteps steps = transaction.steps();
    steps.require(
        QueueMachine.NAME,
        QueueMessages.COMMANDS.encode(new QueueCommand.Ack(queue.name(), number(), fencingToken())),
        QueueMessages.ANSWERS.encode(new QueueAnswer.Changed(1)));
    steps.aroundCommit(
        commit -> () -> queue.attempts().end(job.receipt(), commit, KvAnswer.Decided::succeeded));
  }

  /// Returns the job to the queue for its next attempt.
  ///
  /// @param delay how long until a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> release(Duration delay) {
    return queue.release(receipt(), delay);
  }

  /// Returns the job to the queue immediately, without counting the attempt ([JobQueue#giveBack]).
  ///
  /// @return as for [#ack]
  public CompletableFuture<Boolean> giveBack() {
    return queue.giveBack(receipt(), Duration.ZERO);
  }

  /// Returns the default backoff after a failed attempt. It starts at one second and doubles with
  /// each attempt, up to 256 seconds, which gives a failed dependency time to recover.
  public static Duration delayAfter(int attempt) {
    return Duration.ofSeconds(1L << Math.clamp(attempt - 1, 0, 8));
  }

  /// Extends the job's visibility timeout.
  ///
  /// @param time the new timeout, measured from now
  /// @return as for [#ack]
  public CompletableFuture<Boolean> extend(Duration time) {
    return queue.extend(receipt(), time);
  }

  @Override
  public String toString() {
    return job.in(queue.name());
  }
}
