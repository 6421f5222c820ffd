package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.internal.base.CallFuture;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.store.MachineSteps.Commit;
import dev.dcore.node.internal.store.OptimisticTransaction;
import dev.dcore.node.internal.store.StorePort;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements the public [JobQueue] handle, on a member or a client.
public final class StoredQueue<T> extends JobQueue<T> {
  private static final Logger LOG = LoggerFactory.getLogger(StoredQueue.class);

  /// The default visibility timeout, which is how long a taken job stays hidden from other workers.
  /// Most other queue systems have the same default.
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(30);

  private final AtomicBoolean warned = new AtomicBoolean();
  final Queues queues;
  final String name;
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
    byte[] command = QueueMessages.COMMANDS.encode(putCommand(encode(job), options, 0));
    OptimisticTransaction.stepsOf(transaction).add(QueueMachine.NAME, command);
  }

  @Override
  public CompletableFuture<QueueAnswer.Added> add(T job, JobOptions options) {
    warnIfSameIdAsCurrentJob(options);
    try {
      QueueCommand put = putCommand(encode(job), options, 0);
      return CallFuture.handedOut(
          write(port -> queues.machine.through(port).submit(put, QueueAnswer.Added.class)));
    } catch (GroupFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// @param predecessor the number of the job that this one continues, or 0
  QueueCommand putCommand(byte[] body, JobOptions options, long predecessor) {
    long delay = TimeUnit.NANOSECONDS.convert(options.delay());
    var put = new QueueCommand.Put(name, options.id(), body, delay, options.attempts());
    return options.key().isEmpty()
        ? put
        : new QueueCommand.KeyedPut(put, options.key(), predecessor);
  }

  /// Warns once if a handler enqueues a job with the same ID as the job that it is handling. The
  /// new job is dropped as a duplicate. This is not an error, because it may be intended: a crawler
  /// may find a page that links to itself.
  private void warnIfSameIdAsCurrentJob(JobOptions options) {
    HeldJob<?> currentJob = HeldJob.CURRENT.get();
    if (currentJob != null && currentJob.hasSameId(name, options.id()) && !warned.getAndSet(true)) {
      LOG.warn(
          "{} enqueues a job with its own ID, which is skipped as a duplicate; use Job.continueIn"
              + " to enqueue a successor",
          currentJob);
    }
  }

  @Override
  public Subscription work(JobHandler<T> handler) {
    return work(handler, VISIBILITY_TIMEOUT);
  }

  @Override
  public Subscription work(JobHandler<T> handler, Duration time) {
    if (time.compareTo(Worker.VISIBILITY_MIN) < 0) {
      throw new IllegalArgumentException(
          "the visibility timeout must be at least a second, not " + time);
    }
    var _ = Names.require("a queue's name", name);
    return WorkerGroup.open(() -> new HandlerWorker<>(this, handler, time).start());
  }

  /// Runs one attempt at a job. The simulator's timeline shows the calls of this method.
  ///
  /// @param aroundCommit wraps the commit of each transaction that ends the attempt
  /// @return false if the worker was closed before the handler could start
  boolean handle(
      JobHandler<T> handler,
      TakenJob taken,
      BooleanSupplier closed,
      UnaryOperator<Commit> aroundCommit)
      throws Exception {
    T body;
    try {
      body = decode(taken.body());
    } catch (IOException | RuntimeException e) {
      throw new UnreadableJob(e);
    }
    HeldJob<T> job = new HeldJob<>(this, taken, aroundCommit);
    HeldJob.CURRENT.set(job);
    try {
      if (closed.getAsBoolean()) {
        return false;
      }
      handler.handle(body, job);
      job.awaitReturn();
      return true;
    } finally {
      HeldJob.CURRENT.remove();
    }
  }

  /// The codec has rejected a job's body.
  static final class UnreadableJob extends Exception {
    private static final long serialVersionUID = 1;

    UnreadableJob(Exception cause) {
      super(cause);
    }
  }

  /// Runs [JobPort#take] on another thread.
  @Override
  public CompletableFuture<List<Job<T>>> take(int max, Duration time, Duration wait) {
    CompletableFuture<List<Job<T>>> result = new CompletableFuture<>();
    // Carry the caller's access rights over to the other thread.
    var takeCall = Pass.carried(() -> queues.take(name, max, time, wait));
    queues.scheduler.execute(
        () -> {
          // Completing this future interrupts the wait. Cancelling it prevents a later interrupt.
          CompletableFuture<Void> interruptSignal = new CompletableFuture<>();
          var _ = interruptSignal.thenRun(Thread.currentThread()::interrupt);
          var _ = result.whenComplete((_, _) -> interruptSignal.complete(null));
          // A shutdown waits for this block, so that no job stays taken without a worker.
          try (OrderlyStop.Work _ = queues.stop.track();
              Subscription _ =
                  queues.stop.add(OrderlyStop.Stage.WORK, () -> interruptSignal.complete(null))) {
            List<TakenJob> jobs = takeCall.call();
            interruptSignal.cancel(false); // Do not interrupt the caller's callbacks below.
            if (!result.complete(
                jobs.stream()
                    .<Job<T>>map(job -> new HeldJob<>(this, job, commit -> commit))
                    .toList())) {
              queues.giveBack(jobs).join();
            }
          } catch (DcoreException | RuntimeException e) {
            interruptSignal.cancel(false);
            result.completeExceptionally(Failures.causeOf(e));
          }
        });
    return result;
  }

  @Override
  public CompletableFuture<Boolean> ack(String receipt) {
    return end(receipt, attempt -> changeOne(attempt.ack()));
  }

  @Override
  public CompletableFuture<Boolean> release(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.submit(attempt.release(delay, null)));
  }

  @Override
  public CompletableFuture<Boolean> release(String receipt, Duration delay, String failure) {
    return end(receipt, attempt -> queues.submit(attempt.release(delay, failure)));
  }

  @Override
  public CompletableFuture<Boolean> giveBack(String receipt, Duration delay) {
    return end(receipt, attempt -> queues.submit(attempt.giveBack(delay)));
  }

  @Override
  public CompletableFuture<Boolean> extend(String receipt, Duration time) {
    return withParsedReceipt(receipt, attempt -> queues.submit(attempt.extend(time)));
  }

  @Override
  public CompletableFuture<QueueAnswer.Jobs> list(boolean dead, byte[] after, int limit) {
    return queues.list(name, dead, after.clone(), limit);
  }

  @Override
  public CompletableFuture<Optional<String>> lastFailure(long job) {
    return queues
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
    return changeOne(new QueueCommand.Delete(name, job, true));
  }

  @Override
  public CompletableFuture<Long> deleteDead() {
    // The job number 0 selects the dead jobs.
    return changeAll(new QueueCommand.Delete(name, 0));
  }

  @Override
  public CompletableFuture<Long> deleteAll() {
    // Every listing has the store's time, so this requests a minimal one.
    return write(
        port ->
            list(true, new byte[0], 1)
                .thenCompose(
                    page -> repeat(port, new QueueCommand.Clear(name, page.nowNanos()), 0)));
  }

  private CompletableFuture<Boolean> changeOne(QueueCommand command) {
    return write(port -> queues.change(port, command)).thenApply(jobs -> jobs > 0);
  }

  private CompletableFuture<Long> changeAll(QueueCommand command) {
    return write(port -> repeat(port, command, 0));
  }

  /// Repeats a command until it changes no more jobs, and returns the total.
  private CompletableFuture<Long> repeat(StorePort port, QueueCommand command, long totalSoFar) {
    return queues
        .change(port, command)
        .thenCompose(
            jobs ->
                jobs == 0
                    ? CompletableFuture.completedFuture(totalSoFar)
                    : repeat(port, command, totalSoFar + jobs));
  }

  /// Makes a user's write; see [StorePort#write].
  private <R> CompletableFuture<R> write(Function<StorePort, CompletableFuture<R>> commands) {
    return queues.machine.store().write(commands);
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

  /// Runs an acknowledge or release call. The call is tracked, so that the worker does not mistake
  /// the ended attempt for a lost job.
  private CompletableFuture<Boolean> end(
      String receipt, Function<Receipt, CompletableFuture<Boolean>> call) {
    return withParsedReceipt(
        receipt, attempt -> queues.attempts.end(attempt, () -> call.apply(attempt), held -> held));
  }

  private CompletableFuture<Boolean> withParsedReceipt(
      String receipt, Function<Receipt, CompletableFuture<Boolean>> call) {
    return Receipt.parse(name, receipt)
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
