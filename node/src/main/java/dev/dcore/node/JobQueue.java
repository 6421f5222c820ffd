package dev.dcore.node;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCancellation;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.kernel.queue.QueueQuestion;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.work.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A queue of jobs in the replicated store: each job is given to one worker at a time, until one
/// has done it. Thread-safe.
///
/// ```java
/// record Mail(String to) {}
/// JobQueue<Mail> mails = node.queue("mails", Mail.class);
/// mails.put(new Mail("ann@example.org")).join();
/// mails.work((mail, job) -> send(mail.to()));
/// ```
///
/// What is acknowledged survives a crash of all nodes. Futures fail as those of a [Group]. When a
/// `take` fails and is indeterminate, its jobs come again after their time.
public final class JobQueue<T> {
  private final MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> calls;
  private final JobWaiters waiters;
  private final Messages messages;
  private final String name;
  private final Class<T> type;

  JobQueue(
      MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> calls,
      JobWaiters waiters,
      Messages messages,
      String name,
      Class<T> type) {
    this.calls = calls;
    this.waiters = waiters;
    this.messages = messages;
    this.name = name;
    this.type = type;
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

  /// As [#put(Object, JobOptions)], and says whether the job was added.
  public CompletableFuture<QueueAnswer.Added> add(T job, JobOptions options) {
    byte[] body;
    try {
      body = messages.encode(job);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          new GroupFailed("the job cannot be put: " + e.getMessage(), false));
    }
    return calls.submit(
        new QueueCommand.Put(name, options.id(), body, nanos(options.delay()), options.attempts()),
        QueueAnswer.Added.class);
  }

  /// Does jobs, one at a time, until this is closed or the node stops. A job is done when the
  /// handler returns, however long that takes; one that fails is logged, and given back with a
  /// delay ([Job#delayAfter]). Call it once for each worker that there shall be.
  ///
  /// Closing the worker lets a running job finish, and [Node#close] waits for that. A job that the
  /// node's stop interrupts is given back, and the attempt is not counted. A handler is also
  /// interrupted when its job is deleted, and before another worker can get the job because this
  /// one cannot reach the store.
  ///
  /// @throws IllegalStateException when the node is stopping or stopped
  public Subscription work(JobHandler<T> handler) {
    return work(handler, Insistence.TIME);
  }

  /// As [#work(JobHandler)].
  ///
  /// @param time after which others get the job of a worker that has died, unless given 30 s. While
  ///   a job is done, this costs six writes in each such time. An outage of the store that lasts
  ///   more than two thirds of it can interrupt the handler
  public Subscription work(JobHandler<T> handler, Duration time) {
    if (time.compareTo(Worker.TIME_MIN) < 0) {
      throw new IllegalArgumentException("a worker needs at least a second, not " + time);
    }
    return new JobWorker<>(this, handler, time, waiters.handled, calls.group().orderlyStop())
        .start();
  }

  /// Takes jobs, those first that have waited for the longest.
  ///
  /// @param max how many at most, up to 100
  /// @param time for which they are this worker's; others get those that are not acknowledged by
  ///   then
  /// @param wait how long to wait when there is no job
  /// @return none when the wait is over, or the node begins to stop. Cancelling it, or completing
  ///   it as `orTimeout` does, ends the wait; jobs that arrive all the same are given back
  public CompletableFuture<List<Job<T>>> take(int max, Duration time, Duration wait) {
    QueueCommand.Take take = new QueueCommand.Take(name, max, nanos(time));
    CompletableFuture<List<Job<T>>> wanted = new CompletableFuture<>();
    Scheduler.SYSTEM.execute(() -> take(take, wait, wanted));
    return wanted;
  }

  /// The node's stop waits for this, so that it leaves no job taken that nobody has.
  private void take(QueueCommand.Take take, Duration wait, CompletableFuture<List<Job<T>>> wanted) {
    Thread taker = Thread.currentThread();
    CompletableFuture<Void> withdrawn = new CompletableFuture<>();
    var _ = withdrawn.thenRun(taker::interrupt);
    var _ = wanted.whenComplete((_, _) -> withdrawn.complete(null));
    OrderlyStop stop = calls.group().orderlyStop();
    try (OrderlyStop.Work _ = stop.track()) {
      stop.requireRunning();
      QueueAnswer.Taken taken =
          waiters.take(name, () -> calls.submit(take, QueueAnswer.Taken.class), wait);
      withdrawn.cancel(false); // From here on the caller's own code may run on this thread.
      List<Job<T>> jobs = taken.jobs().stream().map(job -> new Job<>(this, job)).toList();
      if (!wanted.complete(jobs)) {
        jobs.stream().map(Job::giveBack).toList().forEach(CompletableFuture::join);
      }
    } catch (RuntimeException e) {
      withdrawn.cancel(false);
      wanted.completeExceptionally(Failures.causeOf(e));
    }
  }

  /// Says that a job is done: no worker gets it again.
  ///
  /// @param receipt of the attempt ([Job#receipt])
  /// @return false when another worker has the job since, or it is gone
  public CompletableFuture<Boolean> ack(String receipt) {
    return end(receipt, (number, taken) -> changed(new QueueCommand.Ack(name, number, taken)));
  }

  /// Gives a job back, for its next attempt.
  ///
  /// @param delay time before a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> release(String receipt, Duration delay) {
    return end(
        receipt,
        (number, taken) -> changed(new QueueCommand.Release(name, number, taken, nanos(delay))));
  }

  /// Gives a job back without counting the attempt, for a reason of the worker: it stops, or cannot
  /// run any job. While replicas of release 0.2 remain, the attempt does count. If it was the last,
  /// the job gets all its attempts again, or with a delay is dead after that.
  ///
  /// @param delay time before a worker may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> giveBack(String receipt, Duration delay) {
    return end(
        receipt,
        (number, taken) ->
            cancel(new QueueCancellation.GiveBack(name, number, taken, nanos(delay)))
                .exceptionallyCompose(
                    failure ->
                        isUnsupported(failure)
                            ? releaseAlive(
                                new QueueCommand.Release(name, number, taken, nanos(delay)))
                            : CompletableFuture.failedFuture(failure)));
  }

  private static boolean isUnsupported(Throwable failure) {
    return Failures.causeOf(failure) instanceof GroupFailed refused
        && QueueMachine.isUnsupported(String.valueOf(refused.getMessage()));
  }

  private CompletableFuture<Integer> releaseAlive(QueueCommand.Release release) {
    return changed(release)
        .thenCompose(
            jobs ->
                jobs == 0
                    ? CompletableFuture.completedFuture(0)
                    : retry(release.number()).thenApply(_ -> jobs));
  }

  /// Keeps a job for longer.
  ///
  /// @param time from now on after which others may take it
  /// @return as for [#ack]
  public CompletableFuture<Boolean> extend(String receipt, Duration time) {
    return ofReceipt(
        receipt,
        (number, taken) -> changed(new QueueCommand.Extend(name, number, taken, nanos(time))));
  }

  /// Jobs in the order in which workers get them, with their bodies as bytes.
  ///
  /// @param dead only those that have no attempt left
  /// @param after [QueueAnswer.Jobs#last] of the page before, or empty
  /// @param limit how many at most, up to 1,000
  public CompletableFuture<QueueAnswer.Jobs> list(boolean dead, byte[] after, int limit) {
    return calls.askLeader(
        new QueueQuestion.Jobs(name, dead, after.clone(), limit), QueueAnswer.Jobs.class);
  }

  /// Gives a dead job all its attempts again.
  ///
  /// @return false when it is not dead
  public CompletableFuture<Boolean> retry(long job) {
    return changed(new QueueCommand.Retry(name, job)).thenApply(jobs -> jobs > 0);
  }

  /// As [#retry], for all that are dead.
  ///
  /// @return how many there were
  public CompletableFuture<Long> retryDead() {
    return all(() -> changed(new QueueCommand.Retry(name, 0)), 0);
  }

  /// Deletes a job, whatever its state.
  ///
  /// @return false when there is none of this number
  public CompletableFuture<Boolean> delete(long job) {
    return changed(new QueueCommand.Delete(name, job)).thenApply(jobs -> jobs > 0);
  }

  /// Deletes all dead jobs.
  ///
  /// @return how many there were
  public CompletableFuture<Long> deleteDead() {
    return all(() -> changed(new QueueCommand.Delete(name, 0)), 0);
  }

  /// Deletes all jobs that were put before this call, whatever their state. It fails while replicas
  /// of release 0.2 remain.
  ///
  /// @return how many there were
  public CompletableFuture<Long> deleteAll() {
    String tooNew = "a queue can be emptied only when all agents of the store are upgraded";
    return now()
        .thenCompose(now -> all(() -> cancel(new QueueCancellation.Clear(name, now)), 0))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    isUnsupported(failure) ? new GroupFailed(tooNew, false) : failure));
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

  /// Queues of this store.
  static MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> calls(Group group) {
    return new MachineCalls<>(
        group,
        QueueMachine.NAME,
        QueueMessages.COMMANDS,
        QueueMessages.QUESTIONS,
        QueueMessages.ANSWERS);
  }

  /// The counts of all queues in this node's replica, page by page.
  ///
  /// @param before those of the earlier pages
  static CompletableFuture<QueueAnswer.Queues> counts(
      MachineCalls<?, QueueQuestion, QueueAnswer> calls, List<QueueAnswer.Counts> before) {
    String after = before.isEmpty() ? "" : before.getLast().queue();
    return calls
        .ask(
            new QueueQuestion.Queues(after, Integer.MAX_VALUE),
            ReadLevel.LOCAL,
            QueueAnswer.Queues.class)
        .thenCompose(
            page -> {
              List<QueueAnswer.Counts> all =
                  Stream.concat(before.stream(), page.queues().stream()).toList();
              return page.more()
                  ? counts(calls, all)
                  : CompletableFuture.completedFuture(new QueueAnswer.Queues(all, false));
            });
  }

  String name() {
    return name;
  }

  T decode(byte[] body) throws IOException {
    return messages.decode(body, type);
  }

  /// Ends an attempt. A handler that does so has not lost its job.
  private CompletableFuture<Boolean> end(
      String receipt, BiFunction<Long, Long, CompletableFuture<Integer>> change) {
    waiters.handled.remove(receipt);
    return ofReceipt(receipt, change);
  }

  private CompletableFuture<Boolean> ofReceipt(
      String receipt, BiFunction<Long, Long, CompletableFuture<Integer>> change) {
    int dash = receipt.indexOf('-');
    try {
      long number = Long.parseLong(receipt, 0, Math.max(0, dash), 10);
      long taken = Long.parseLong(receipt, dash + 1, receipt.length(), 10);
      return change.apply(number, taken).thenApply(jobs -> jobs > 0);
    } catch (NumberFormatException _) {
      return CompletableFuture.failedFuture(
          new GroupFailed("\"" + receipt + "\" is not the receipt of a job", false));
    }
  }

  private CompletableFuture<Integer> changed(QueueCommand command) {
    return calls.submit(command, QueueAnswer.Changed.class).thenApply(QueueAnswer.Changed::jobs);
  }

  private CompletableFuture<Integer> cancel(QueueCancellation command) {
    return new MachineCalls<>(
            calls.group(),
            calls.machine(),
            QueueMessages.CANCELLATIONS,
            calls.questions(),
            calls.answers())
        .submit(command, QueueAnswer.Changed.class)
        .thenApply(QueueAnswer.Changed::jobs);
  }

  /// Longer times than a number has are refused as too long.
  static long nanos(Duration time) {
    try {
      return time.toNanos();
    } catch (ArithmeticException _) {
      return Long.MAX_VALUE;
    }
  }
}
