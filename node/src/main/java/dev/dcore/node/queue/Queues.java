package dev.dcore.node.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.base.Failures;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Pass;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.store.StorePort;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Creates the [JobQueue] handles and workers of one node or client, and holds their shared state.
/// Thread-safe.
public final class Queues {
  /// The default visibility timeout, which is how long a taken job stays hidden from other workers.
  /// Most other queue systems have the same default.
  public static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(30);

  private final JobPort port;
  private final QueueCalls calls;
  private final OrderlyStop stop;
  private final Scheduler scheduler;
  private final Attempts attempts = new Attempts();

  public Queues(JobPort port, StorePort store, OrderlyStop stop, Scheduler scheduler) {
    this.port = port;
    this.calls = new QueueCalls(store);
    this.stop = stop;
    this.scheduler = scheduler;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /// Processes one job.
  @FunctionalInterface
  public interface Handler {
    /// Decodes and runs the job.
    ///
    /// @param closed tells whether the worker has been closed. The handler must check it after
    ///   decoding the job
    /// @return false if the job was not started because the worker was closed
    boolean handle(TakenJob job, BooleanSupplier closed) throws Exception;
  }

  public <T> JobQueue<T> queue(String name, Class<T> type, Payloads payloads) {
    return new StoredQueue<>(this, name, type, payloads);
  }

  public JobPort port() {
    return port;
  }

  public QueueCalls calls() {
    return calls;
  }

  public Attempts attempts() {
    return attempts;
  }

  public static QueueCommand.Put put(String queue, byte[] body, JobOptions options) {
    long delay = TimeUnit.NANOSECONDS.convert(options.delay());
    return new QueueCommand.Put(queue, options.id(), body, delay, options.attempts());
  }

  /// Starts a worker, which a graceful shutdown waits for.
  ///
  /// @throws IllegalStateException if the shutdown has begun
  public Subscription work(String queue, Duration visibility, Handler handler) {
    return WorkerGroup.open(
        () ->
            new HandlerWorker(port, queue, visibility, handler, attempts, stop, scheduler).start());
  }

  /// Runs [JobPort#take] on another thread. The caller can stop waiting for jobs by completing or
  /// cancelling the returned future. A graceful shutdown also ends the wait. Jobs that arrive after
  /// the future is complete are returned to the queue.
  public <J> CompletableFuture<List<J>> take(
      String queue, int max, Duration visibility, Duration wait, Function<TakenJob, J> wrap) {
    CompletableFuture<List<J>> result = new CompletableFuture<>();
    // Carry the caller's access rights over to the other thread.
    var takeCall = Pass.carried(() -> port.take(queue, max, visibility, wait));
    scheduler.execute(
        () -> {
          // Completing this future interrupts the wait. Cancelling it prevents a later interrupt.
          CompletableFuture<Void> interruptSignal = new CompletableFuture<>();
          var _ = interruptSignal.thenRun(Thread.currentThread()::interrupt);
          var _ = result.whenComplete((_, _) -> interruptSignal.complete(null));
          // A shutdown waits for this block, so that no job stays taken without a worker.
          try (OrderlyStop.Work _ = stop.track();
              Subscription _ =
                  stop.add(OrderlyStop.Stage.WORK, () -> interruptSignal.complete(null))) {
            List<TakenJob> jobs = takeCall.call();
            interruptSignal.cancel(false); // Do not interrupt the caller's callbacks below.
            if (!result.complete(jobs.stream().map(wrap).toList())) {
              giveBack(port, queue, jobs).join();
            }
          } catch (DcoreException | RuntimeException e) {
            interruptSignal.cancel(false);
            result.completeExceptionally(Failures.causeOf(e));
          }
        });
    return result;
  }

  /// Returns jobs to the queue that were taken but never reached a worker. If this fails, they
  /// become available again when their visibility timeout expires.
  static CompletableFuture<Void> giveBack(JobPort port, String queue, List<TakenJob> jobs) {
    return CompletableFuture.allOf(
        jobs.stream()
            .map(job -> port.giveBack(queue, job.receipt(), Duration.ZERO))
            .toArray(CompletableFuture<?>[]::new));
  }
}
