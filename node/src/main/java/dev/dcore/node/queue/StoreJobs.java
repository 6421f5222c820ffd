package dev.dcore.node.queue;

import static dev.dcore.node.base.CallFuture.handedOut;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueuedJob;
import dev.dcore.node.JobOptions;
import dev.dcore.node.base.Failures;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.store.StoreWaiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Implements the job queue operations of [JobPort] by submitting commands to the store.
///
/// When several local workers wait on the same queue, they line up behind a fair lock. Only the
/// first one watches the queue, and it tries to take a job only when one may be due. A new job
/// therefore wakes just one worker per node or client, and waiting writes nothing to the store's
/// log.
final class StoreJobs implements JobPort {
  private final QueueCalls calls;
  private final OrderlyStop stop;
  private final Scheduler scheduler;
  private final boolean needsAudit;
  private final Watcher watcher;
  private final Map<String, WaitQueue> waitQueues = new ConcurrentHashMap<>();

  /// The line of local workers that wait on one queue. The worker that holds the lock watches the
  /// queue.
  private static final class WaitQueue {
    final ReentrantLock lock = new ReentrantLock(true);
    int waiting;
  }

  /// Waits for jobs on behalf of the first worker in line.
  @FunctionalInterface
  interface Watcher {
    List<TakenJob> take(QueueCommand.Take take, Duration wait)
        throws DcoreException, InterruptedException;
  }

  /// Creates an instance with a custom way of waiting for jobs.
  ///
  /// @param needsAudit true if the calls go through an agent, which must record acknowledgements in
  ///   its audit log; see [QueueCommand.Take#needsAudit]
  StoreJobs(
      QueueCalls calls,
      OrderlyStop stop,
      Scheduler scheduler,
      boolean needsAudit,
      Watcher watcher) {
    this.calls = calls;
    this.stop = stop;
    this.scheduler = scheduler;
    this.needsAudit = needsAudit;
    this.watcher = watcher;
  }

  /// Creates an instance for a cluster member, which waits for jobs by watching its own replica.
  StoreJobs(QueueCalls calls, StoreWaiter waiter) {
    this(
        calls,
        waiter.stop(),
        waiter.scheduler(),
        /* needsAudit= */ false,
        (take, wait) ->
            waiter.await(
                take.queue(), () -> tryTake(calls, take), () -> isDue(calls, take.queue()), wait));
  }

  @Override
  public CompletableFuture<QueueAnswer.Added> put(String queue, byte[] body, JobOptions options) {
    QueueCommand put = Queues.put(queue, body, options);
    return handedOut(calls.write(fenced -> fenced.machine().submit(put, QueueAnswer.Added.class)));
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException {
    QueueCommand.Take take =
        new QueueCommand.Take(queue, max, NANOSECONDS.convert(visibility), 0, 0, needsAudit);
    List<TakenJob> first =
        jobs(Failures.join(calls.machine().submit(take, QueueAnswer.Taken.class)));
    if (!first.isEmpty() || !wait.isPositive()) {
      return first;
    }
    WaitQueue waitQueue =
        waitQueues.compute(
            queue,
            (_, found) -> {
              WaitQueue line = found == null ? new WaitQueue() : found;
              line.waiting++;
              return line;
            });
    try {
      return takeInTurn(waitQueue.lock, take, wait);
    } catch (InterruptedException _) {
      return List.of();
    } finally {
      waitQueues.computeIfPresent(queue, (_, line) -> --line.waiting == 0 ? null : line);
    }
  }

  private List<TakenJob> takeInTurn(ReentrantLock lock, QueueCommand.Take take, Duration wait)
      throws DcoreException, InterruptedException {
    long startNanos = scheduler.nanoTime();
    if (!lock.tryLock(NANOSECONDS.convert(wait), NANOSECONDS)) {
      return List.of();
    }
    try {
      if (stop.hasBegun()) {
        return List.of();
      }
      Duration left = wait.minusNanos(scheduler.nanoTime() - startNanos);
      return watcher.take(take, left);
    } finally {
      lock.unlock();
    }
  }

  private static CompletableFuture<StoreWaiter.Answer<List<TakenJob>>> tryTake(
      QueueCalls calls, QueueCommand.Take take) {
    return calls
        .machine()
        .submit(take, QueueAnswer.Taken.class)
        .thenApply(
            taken ->
                new StoreWaiter.Answer<>(
                    jobs(taken), !taken.jobs().isEmpty(), taken.nowNanos(), taken.nextNanos()));
  }

  private static List<TakenJob> jobs(QueueAnswer.Taken taken) {
    return taken.jobs().stream().map(StoreJobs::toTakenJob).toList();
  }

  static TakenJob toTakenJob(QueuedJob job) {
    Receipt receipt = new Receipt(job.number(), job.taken());
    return new TakenJob(receipt, job.id(), job.attempts(), job.attemptsMax(), job.body());
  }

  private static CompletableFuture<Boolean> isDue(QueueCalls calls, String queue) {
    return calls
        .list(queue, false, new byte[0], 1)
        .thenApply(
            first ->
                first.jobs().stream()
                    .anyMatch(job -> job.state(first.nowNanos()) == QueuedJob.State.WAITING));
  }

  @Override
  public Polled ackAndPoll(String queue, Receipt receipt, Duration visibility) {
    long nanos = NANOSECONDS.convert(visibility);
    var take = new QueueCommand.Take(queue, 1, nanos, receipt.job(), receipt.taken(), needsAudit);
    var reply = calls.machine().submit(take, QueueAnswer.Taken.class);
    // A store that was just restored may execute only the take.
    return new Polled(
        reply.thenCompose(
            answer ->
                answer.combines() ? CompletableFuture.completedFuture(true) : ack(queue, receipt)),
        reply.thenApply(StoreJobs::jobs));
  }

  @Override
  public CompletableFuture<Boolean> ack(String queue, Receipt receipt) {
    return held(calls.change(new QueueCommand.Ack(queue, receipt.job(), receipt.taken())));
  }

  @Override
  public CompletableFuture<Boolean> release(
      String queue, Receipt receipt, Duration delay, @Nullable String failure) {
    long nanos = NANOSECONDS.convert(delay);
    if (failure == null || failure.isBlank()) {
      return held(
          calls.change(new QueueCommand.Release(queue, receipt.job(), receipt.taken(), nanos)));
    }
    String text = FailureText.bounded(failure);
    var fail = new QueueCommand.Fail(queue, receipt.job(), receipt.taken(), nanos, text);
    return held(calls.change(fail));
  }

  @Override
  public CompletableFuture<Boolean> giveBack(String queue, Receipt receipt, Duration delay) {
    long nanos = NANOSECONDS.convert(delay);
    return held(
        calls.change(new QueueCommand.GiveBack(queue, receipt.job(), receipt.taken(), nanos)));
  }

  @Override
  public CompletableFuture<Boolean> extend(String queue, Receipt receipt, Duration visibility) {
    long nanos = NANOSECONDS.convert(visibility);
    return held(
        calls.change(new QueueCommand.Extend(queue, receipt.job(), receipt.taken(), nanos)));
  }

  /// Converts the number of changed jobs to whether the worker still held the job.
  private static CompletableFuture<Boolean> held(CompletableFuture<Integer> changed) {
    return changed.thenApply(jobs -> jobs > 0);
  }
}
