package dev.dcore.node;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.node.queue.TakenJob;
import dev.dcore.node.store.MachineSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A job that a worker has taken from a [JobQueue], until its visibility timeout expires.
/// Thread-safe; futures fail as those of the queue.
public final class Job<T> {
  private final JobQueue<T> queue;
  private final TakenJob job;

  Job(JobQueue<T> queue, TakenJob job) {
    this.queue = queue;
    this.job = job;
  }

  /// The job's number, which no other job of the store has.
  public long number() {
    return job.receipt().job();
  }

  /// The id that it was put with, or empty.
  public String id() {
    return job.id();
  }

  /// The number of this attempt, from 1.
  public int attempt() {
    return job.attempt();
  }

  /// Number of attempts that it has in all.
  public int attempts() {
    return job.attempts();
  }

  /// Names this attempt, so that another program can end it ([JobQueue#ack]).
  public String receipt() {
    return job.receipt().toString();
  }

  /// A number that is higher each time that a worker takes a job, so that what the job writes to
  /// can refuse a worker that has lost the job and does not know it yet.
  public long fencingToken() {
    return job.receipt().taken();
  }

  /// As it was put.
  public byte[] bytes() {
    return job.body().clone();
  }

  /// @throws IOException in one sentence, when the job is not of this type: another program put it
  public T body() throws IOException {
    return queue.decode(job.body());
  }

  /// Says that the job is done: no worker gets it again.
  ///
  /// @return false when it is not this worker's any more: its visibility timeout expired and
  ///   another worker took it, or it is gone
  public CompletableFuture<Boolean> ack() {
    return queue.ack(receipt());
  }

  /// Acknowledges the job if the transaction commits. The transaction fails with
  /// [dev.dcore.kernel.errors.ErrorCode#CONFLICT], and writes nothing, when the job is not this
  /// worker's any more. So its writes take effect exactly once, however often the job is attempted.
  public void ackIn(TextTransaction transaction) {
    MachineSteps steps = transaction.steps();
    steps.require(
        QueueMachine.NAME,
        QueueMessages.COMMANDS.encode(new QueueCommand.Ack(queue.name(), number(), fencingToken())),
        QueueMessages.ANSWERS.encode(new QueueAnswer.Changed(1)));
    steps.beforeCommit(() -> queue.ending(job.receipt()));
  }

  /// Gives the job back, for its next attempt.
  ///
  /// @param delay time before a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> release(Duration delay) {
    return queue.release(receipt(), delay);
  }

  /// Gives the job back at once, without counting the attempt ([JobQueue#giveBack]).
  ///
  /// @return as for [#ack]
  public CompletableFuture<Boolean> giveBack() {
    return queue.giveBack(receipt(), Duration.ZERO);
  }

  /// The usual delay after an attempt that has failed: a second, and twice as long after each
  /// further one, up to some four minutes. What a job needs is often back by then.
  public static Duration delayAfter(int attempt) {
    return Duration.ofSeconds(1L << Math.clamp(attempt - 1, 0, 8));
  }

  /// Keeps the job for longer.
  ///
  /// @param time from now on after which others may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> extend(Duration time) {
    return queue.extend(receipt(), time);
  }

  @Override
  public String toString() {
    return job.in(queue.name());
  }
}
