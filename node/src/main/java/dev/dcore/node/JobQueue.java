package dev.dcore.node;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCancellation;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.node.context.Names;
import dev.dcore.node.context.Texts;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.queue.QueueCalls;
import dev.dcore.node.queue.Queues;
import dev.dcore.node.queue.Receipt;
import dev.dcore.node.queue.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// A queue of jobs in the replicated store: each job is given to one worker at a time, until one
/// has done it. Thread-safe.
///
/// ```java
/// record Mail(String to) {}
/// JobQueue<Mail> mails = dcore.queue("mails", Mail.class);
/// mails.put(new Mail("ann@example.org")).join();
/// mails.work((mail, job) -> send(mail.to()));
/// ```
///
/// What is acknowledged survives a crash of all nodes. Futures fail with [GroupFailed], or with
/// `IllegalStateException` when the node or client is closed. When a `take` fails and is
/// indeterminate, its jobs return after their visibility timeout.
public final class JobQueue<T> {
  private final Queues queues;
  private final String name;
  private final Class<T> type;
  private final Payloads payloads;

  JobQueue(Queues queues, String name, Class<T> type, Payloads payloads) {
    this.queues = queues;
    this.name = Texts.requireEncodable(name);
    this.type = type;
    this.payloads = payloads;
  }

  /// Adds a job, which has five attempts.
  ///
  /// @return the job's number
  public CompletableFuture<Long> put(T job) {
    return put(job, JobOptions.DEFAULT);
  }

  /// @return the job's number; that of the first one when the id is known
  public CompletableFuture<Long> put(T job, JobOptions options) {
    return add(job, options).thenApply(QueueAnswer.Added::number);
  }

  /// Adds a job if the transaction commits, and together with its other writes.
  ///
  /// @throws GroupFailed when the job cannot be encoded, or is too large
  public void putIn(TextTransaction transaction, T job) throws GroupFailed {
    putIn(transaction, job, JobOptions.DEFAULT);
  }

  /// As [#putIn(TextTransaction, Object)]. A job whose id is known is left out, and the rest
  /// commits.
  public void putIn(TextTransaction transaction, T job, JobOptions options) throws GroupFailed {
    byte[] command = QueueMessages.COMMANDS.encode(Queues.put(name, encode(job), options));
    transaction.steps().add(QueueMachine.NAME, command);
  }

  /// As [#put(Object, JobOptions)], and says whether the job was added.
  public CompletableFuture<QueueAnswer.Added> add(T job, JobOptions options) {
    try {
      return queues.port().put(name, encode(job), options);
    } catch (GroupFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Starts a worker, which does jobs one at a time until it is closed, or its node or client is. A
  /// job is done when the handler returns, however long that takes. One that fails is logged, and
  /// retried after a backoff ([Job#delayAfter]). Call this once for each worker that you want.
  ///
  /// Closing the worker lets a running job finish, and [Dcore#close] waits for that. A job that the
  /// stop interrupts is given back, and the attempt is not counted. A handler is also interrupted
  /// when its job is deleted, and before another worker can get the job because this one cannot
  /// reach the store.
  ///
  /// @throws IllegalArgumentException when the queue's name is not legal
  /// @throws IllegalStateException when the node or client is stopping or closed
  public Subscription work(JobHandler<T> handler) {
    return work(handler, Queues.VISIBILITY_TIMEOUT);
  }

  /// As [#work(JobHandler)].
  ///
  /// @param time the visibility timeout, after which others get the job of a worker that has died;
  ///   30 s unless given. A running job costs six writes in each such time. An outage of the store
  ///   that lasts more than two thirds of it can interrupt the handler
  public Subscription work(JobHandler<T> handler, Duration time) {
    if (time.compareTo(Worker.VISIBILITY_MIN) < 0) {
      throw new IllegalArgumentException("a worker needs at least a second, not " + time);
    }
    return queues.work(
        Names.require("a queue's name", name),
        time,
        taken -> handler.handle(decode(taken.body()), new Job<>(this, taken)));
  }

  /// Takes jobs, those first that have waited for the longest.
  ///
  /// @param max how many at most, up to 100
  /// @param time the visibility timeout: others get the jobs that are not acknowledged by then
  /// @param wait how long to wait when there is no job
  /// @return none when the wait is over, or the node or client begins to stop. Cancelling it, or
  ///   completing it as `orTimeout` does, ends the wait; jobs that arrive all the same are given
  ///   back
  public CompletableFuture<List<Job<T>>> take(int max, Duration time, Duration wait) {
    return queues.take(name, max, time, wait, taken -> new Job<>(this, taken));
  }

  /// Says that a job is done: no worker gets it again.
  ///
  /// @param receipt of the attempt ([Job#receipt])
  /// @return false when another worker has the job since, or it is gone
  public CompletableFuture<Boolean> ack(String receipt) {
    return end(receipt, attempt -> queues.port().ack(name, attempt));
  }

  /// Gives a job back, for its next attempt.
  ///
  /// @param delay time before a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> release(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.port().release(name, attempt, delay));
  }

  /// Gives a job back without counting the attempt, for a reason of the worker: it stops, or cannot
  /// run any job. While replicas of release 0.2 remain, the attempt does count. If it was the last,
  /// the job gets all its attempts again, or with a delay is dead after that.
  ///
  /// @param delay time before a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> giveBack(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.port().giveBack(name, attempt, delay));
  }

  /// Keeps a job for longer.
  ///
  /// @param time from now on after which others may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> extend(String receipt, Duration time) {
    return ofReceipt(receipt, attempt -> queues.port().extend(name, attempt, time));
  }

  /// Jobs in the order in which workers get them, with their bodies as bytes.
  ///
  /// @param dead only those that have no attempt left
  /// @param after [QueueAnswer.Jobs#last] of the page before, or empty
  /// @param limit how many at most, up to 1,000
  public CompletableFuture<QueueAnswer.Jobs> list(boolean dead, byte[] after, int limit) {
    return queues.calls().list(name, dead, after.clone(), limit);
  }

  /// Gives a dead job all its attempts again.
  ///
  /// @return false when it is not dead
  public CompletableFuture<Boolean> retry(long job) {
    return queues.calls().change(new QueueCommand.Retry(name, job)).thenApply(jobs -> jobs > 0);
  }

  /// As [#retry], for all that are dead.
  ///
  /// @return how many there were
  public CompletableFuture<Long> retryDead() {
    return all(() -> queues.calls().change(new QueueCommand.Retry(name, 0)), 0);
  }

  /// Deletes a job, whatever its state.
  ///
  /// @return false when there is none of this number
  public CompletableFuture<Boolean> delete(long job) {
    return queues.calls().change(new QueueCommand.Delete(name, job)).thenApply(jobs -> jobs > 0);
  }

  /// Deletes all dead jobs.
  ///
  /// @return how many there were
  public CompletableFuture<Long> deleteDead() {
    return all(() -> queues.calls().change(new QueueCommand.Delete(name, 0)), 0);
  }

  /// Deletes all jobs that were put before this call, whatever their state. It fails while replicas
  /// of release 0.2 remain.
  ///
  /// @return how many there were
  public CompletableFuture<Long> deleteAll() {
    String tooNew = "a queue can be emptied only when all agents of the store are upgraded";
    return now()
        .thenCompose(
            now -> all(() -> queues.calls().cancel(new QueueCancellation.Clear(name, now)), 0))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    QueueCalls.isUnsupported(failure)
                        ? new GroupFailed(ErrorCode.UNSUPPORTED, tooNew)
                        : failure));
  }

  /// The time of the log.
  private CompletableFuture<Long> now() {
    return list(true, new byte[0], 1).thenApply(QueueAnswer.Jobs::nowNanos);
  }

  /// Each command takes some of them.
  private CompletableFuture<Long> all(Supplier<CompletableFuture<Integer>> command, long before) {
    return command
        .get()
        .thenCompose(
            jobs ->
                jobs == 0
                    ? CompletableFuture.completedFuture(before)
                    : all(command, before + jobs));
  }

  String name() {
    return name;
  }

  private byte[] encode(T job) throws GroupFailed {
    byte[] body;
    try {
      body = payloads.encode(job);
    } catch (IOException e) {
      throw new GroupFailed(ErrorCode.INVALID_ARGUMENT, "the job cannot be put: " + e.getMessage());
    }
    if (body.length > QueueMachine.BODY_BYTES_MAX) {
      throw new GroupFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the job has " + body.length + " bytes; the limit is " + QueueMachine.BODY_BYTES_MAX);
    }
    return body;
  }

  T decode(byte[] body) throws IOException {
    return payloads.decode(body, type);
  }

  void ending(Receipt receipt) {
    queues.ending(receipt);
  }

  private CompletableFuture<Boolean> end(
      String receipt, Function<Receipt, CompletableFuture<Boolean>> call) {
    Receipt.parse(receipt).ifPresent(this::ending);
    return ofReceipt(receipt, call);
  }

  private static CompletableFuture<Boolean> ofReceipt(
      String receipt, Function<Receipt, CompletableFuture<Boolean>> call) {
    return Receipt.parse(receipt)
        .map(call)
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new GroupFailed(
                        ErrorCode.INVALID_ARGUMENT,
                        "\"" + receipt + "\" is not the receipt of a job")));
  }
}
