package dev.dcore.node.queue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.base.Names;
import dev.dcore.node.base.Texts;
import dev.dcore.node.evolution.UnknownFields;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.store.OptimisticTransaction;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements the public [JobQueue] handle, on a member or a client.
public final class StoredQueue<T> extends JobQueue<T> {
  private static final Logger LOG = LoggerFactory.getLogger(StoredQueue.class);

  /// The job whose handler runs on this thread.
  private static final ThreadLocal<@Nullable HeldJob<?>> CURRENT_JOB = new ThreadLocal<>();

  private final AtomicBoolean warned = new AtomicBoolean();
  private final Queues queues;
  private final String name;
  private final Class<T> type;
  private final Payloads payloads;

  StoredQueue(Queues queues, String name, Class<T> type, Payloads payloads) {
    this.queues = queues;
    this.name = Texts.requireEncodable(name);
    this.type = type;
    this.payloads = payloads;
  }

  @Override
  public <U> JobQueue<U> as(Type generic) {
    return new StoredQueue<>(queues, name, Payloads.<U>classOf(generic), payloads.forType(generic));
  }

  @Override
  public void putIn(TextTransaction transaction, T job, JobOptions options) throws GroupFailed {
    warnIfSameIdAsCurrentJob(options);
    byte[] command = QueueMessages.COMMANDS.encode(Queues.put(name, encode(job), options));
    OptimisticTransaction.stepsOf(transaction).add(QueueMachine.NAME, command);
  }

  @Override
  public CompletableFuture<QueueAnswer.Added> add(T job, JobOptions options) {
    warnIfSameIdAsCurrentJob(options);
    try {
      return queues.port().put(name, encode(job), options);
    } catch (GroupFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Warns once if a handler enqueues a job with the same ID as the job that it is handling. The
  /// new job is dropped as a duplicate. This is not an error, because it may be intended: a crawler
  /// may find a page that links to itself.
  private void warnIfSameIdAsCurrentJob(JobOptions options) {
    HeldJob<?> currentJob = CURRENT_JOB.get();
    if (currentJob != null && currentJob.hasSameId(name, options.id()) && !warned.getAndSet(true)) {
      LOG.warn(
          "{} enqueues a job with its own ID, which is skipped as a duplicate; use Job.continueIn"
              + " to enqueue a successor",
          currentJob);
    }
  }

  @Override
  public Subscription work(JobHandler<T> handler) {
    return work(handler, Queues.VISIBILITY_TIMEOUT);
  }

  @Override
  public Subscription work(JobHandler<T> handler, Duration time) {
    if (time.compareTo(Worker.VISIBILITY_MIN) < 0) {
      throw new IllegalArgumentException(
          "the visibility timeout must be at least a second, not " + time);
    }
    return queues.work(
        Names.require("a queue's name", name),
        time,
        (taken, closed) -> handle(handler, taken, closed));
  }

  private boolean handle(JobHandler<T> handler, TakenJob taken, BooleanSupplier closed)
      throws Exception {
    T body;
    try {
      body = decode(taken.body());
    } catch (IOException | RuntimeException e) {
      throw new UnreadableJob(e);
    }
    HeldJob<T> job = new HeldJob<>(this, taken);
    CURRENT_JOB.set(job);
    try {
      if (closed.getAsBoolean()) {
        return false;
      }
      handler.handle(body, job);
      return true;
    } finally {
      CURRENT_JOB.remove();
    }
  }

  @Override
  public CompletableFuture<List<Job<T>>> take(int max, Duration time, Duration wait) {
    return queues.take(name, max, time, wait, taken -> new HeldJob<>(this, taken));
  }

  @Override
  public CompletableFuture<Boolean> ack(String receipt) {
    return end(
        receipt, attempt -> changeOne(new QueueCommand.Ack(name, attempt.job(), attempt.taken())));
  }

  @Override
  public CompletableFuture<Boolean> release(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.port().release(name, attempt, delay, null));
  }

  @Override
  public CompletableFuture<Boolean> release(String receipt, Duration delay, String failure) {
    return end(receipt, attempt -> queues.port().release(name, attempt, delay, failure));
  }

  @Override
  public CompletableFuture<Boolean> giveBack(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.port().giveBack(name, attempt, delay));
  }

  @Override
  public CompletableFuture<Boolean> extend(String receipt, Duration time) {
    return withParsedReceipt(receipt, attempt -> queues.port().extend(name, attempt, time));
  }

  @Override
  public CompletableFuture<QueueAnswer.Jobs> list(boolean dead, byte[] after, int limit) {
    return queues.calls().list(name, dead, after.clone(), limit);
  }

  @Override
  public CompletableFuture<Optional<String>> lastFailure(long job) {
    return queues
        .calls()
        .failures(name, List.of(job))
        .thenApply(failures -> Optional.ofNullable(failures.get(job)));
  }

  @Override
  public CompletableFuture<Boolean> retry(long job) {
    return changeOne(new QueueCommand.Retry(name, job));
  }

  @Override
  public CompletableFuture<Long> retryDead() {
    // The job number 0 selects the dead jobs, which have no attempts left.
    return changeAll(new QueueCommand.Retry(name, 0));
  }

  @Override
  public CompletableFuture<Boolean> delete(long job) {
    return changeOne(new QueueCommand.Delete(name, job));
  }

  @Override
  public CompletableFuture<Long> deleteDead() {
    // The job number 0 selects the dead jobs.
    return changeAll(new QueueCommand.Delete(name, 0));
  }

  private CompletableFuture<Boolean> changeOne(QueueCommand command) {
    return queues.calls().write(calls -> calls.change(command)).thenApply(jobs -> jobs > 0);
  }

  private CompletableFuture<Long> changeAll(QueueCommand command) {
    return queues.calls().write(calls -> repeatUntilDone(() -> calls.change(command), 0));
  }

  @Override
  public CompletableFuture<Long> deleteAll() {
    return queues
        .calls()
        .write(
            calls ->
                now()
                    .thenCompose(
                        now ->
                            repeatUntilDone(
                                () -> calls.change(new QueueCommand.Clear(name, now)), 0)));
  }

  /// Returns the current time according to the replicated store. Every job listing includes that
  /// time, so this requests a minimal one.
  private CompletableFuture<Long> now() {
    return list(true, new byte[0], 1).thenApply(QueueAnswer.Jobs::nowNanos);
  }

  /// Repeats a command until it changes no more jobs, and returns the total.
  private CompletableFuture<Long> repeatUntilDone(
      Supplier<CompletableFuture<Integer>> command, long totalSoFar) {
    return command
        .get()
        .thenCompose(
            jobs ->
                jobs == 0
                    ? CompletableFuture.completedFuture(totalSoFar)
                    : repeatUntilDone(command, totalSoFar + jobs));
  }

  String name() {
    return name;
  }

  byte[] encode(T job) throws GroupFailed {
    byte[] body;
    try {
      body = payloads.encodeFor(job, type, QueueMachine.BODY_BYTES_MAX);
    } catch (IOException e) {
      throw new GroupFailed(ErrorCode.INVALID_ARGUMENT, "cannot encode the job: " + e.getMessage());
    }
    return requireFits(body);
  }

  /// Encodes a job's successor, with those fields of the job that this program's class lacks.
  byte[] encodeSuccessor(byte[] job, T successor) throws GroupFailed {
    try {
      return requireFits(
          UnknownFields.carry(List.of(job), encode(successor), payloads.reencoding(type)));
    } catch (UnknownFields.WouldBeLost e) {
      throw new GroupFailed(
          ErrorCode.FAILED_PRECONDITION, "cannot continue the job: " + e.getMessage());
    }
  }

  private static byte[] requireFits(byte[] body) throws GroupFailed {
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

  Attempts attempts() {
    return queues.attempts();
  }

  /// Runs an acknowledge or release call. The call is tracked, so that the worker does not mistake
  /// the ended attempt for a lost job.
  private CompletableFuture<Boolean> end(
      String receipt, Function<Receipt, CompletableFuture<Boolean>> call) {
    return withParsedReceipt(
        receipt, attempt -> attempts().end(attempt, () -> call.apply(attempt), held -> held));
  }

  private static CompletableFuture<Boolean> withParsedReceipt(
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

  @Override
  public String toString() {
    return "the queue \"" + name + '"';
  }
}
