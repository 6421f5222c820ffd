package dev.dcore.node.internal.messaging.queue;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.stream.Collectors.toMap;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueueAnswer.Failures.Failure;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.node.JobQueue;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.store.MachineCalls;
import dev.dcore.node.internal.store.StorePort;
import dev.dcore.node.internal.store.StoreWaiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The job queues of one node or client. It creates their handles, and submits the commands of
/// handles and workers to the store's [QueueMachine]. Thread-safe.
///
/// When several local workers wait on the same queue, they line up behind a fair lock. Only the
/// first one watches the queue, and it tries to take a job only when one may be due. A new job
/// therefore wakes just one worker per node or client, and waiting writes nothing to the store's
/// log.
public final class Queues implements JobPort {
  final MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> machine;
  final OrderlyStop stop;
  final Scheduler scheduler;
  final Attempts attempts = new Attempts();

  /// A client's way to its agents' HTTP API; null on a member.
  private final @Nullable JobPort agent;

  private final Watcher watcher;
  private final Map<String, WaitQueue> waitQueues = new ConcurrentHashMap<>();

  /// [QueueAnswer.Taken#keepsPlaces] of the latest take.
  volatile boolean keepsPlaces;

  /// The line of local workers that wait on one queue. The worker that holds the lock watches the
  /// queue.
  private static final class WaitQueue {
    final ReentrantLock lock = new ReentrantLock(true);
    int waiting;
  }

  /// Waits for jobs on behalf of the first worker in line.
  @FunctionalInterface
  private interface Watcher {
    List<TakenJob> take(QueueCommand.Take take, Duration wait)
        throws DcoreException, InterruptedException;
  }

  /// Creates the queues of a cluster member, which waits for jobs by watching its own replica.
  Queues(StorePort store, StoreWaiter waiter) {
    this.machine = machineOf(store);
    this.stop = waiter.stop();
    this.scheduler = waiter.scheduler();
    this.agent = null;
    this.watcher =
        (take, wait) ->
            waiter.await(take.queue(), () -> tryTake(take), () -> isDue(take.queue()), wait);
  }

  /// Creates the queues of a client. Its commands go to `store`, in order and in batches. It waits
  /// for jobs at `agent`, on a separate connection for each queue.
  public Queues(StorePort store, JobPort agent, OrderlyStop stop, Scheduler scheduler) {
    this.machine = machineOf(store);
    this.stop = stop;
    this.scheduler = scheduler;
    this.agent = agent;
    this.watcher =
        (take, wait) -> agent.take(take.queue(), take.max(), Duration.ofNanos(take.nanos()), wait);
  }

  private static MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> machineOf(StorePort store) {
    return new MachineCalls<>(
        store,
        QueueMachine.NAME,
        QueueMessages.COMMANDS,
        QueueMessages.QUESTIONS,
        QueueMessages.ANSWERS);
  }

  public <T> JobQueue<T> queue(String name, Class<T> type, Payloads payloads) {
    return new StoredQueue<>(this, name, type, payloads);
  }

  /// See [QueueCommand.PutAll].
  public void putAll(String queue, List<byte[]> bodies, Duration delay, int attempts, String key)
      throws DcoreException {
    var all = new QueueCommand.PutAll(queue, bodies, NANOSECONDS.convert(delay), attempts, key);
    int _ = Failures.join(machine.store().write(port -> change(port, all)));
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException {
    QueueCommand.Take take =
        new QueueCommand.Take(
            queue, max, NANOSECONDS.convert(visibility), 0, 0, agent != null, false);
    List<TakenJob> first = TakenJob.allOf(queue, Failures.join(submitTake(take)));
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

  private CompletableFuture<StoreWaiter.Answer<List<TakenJob>>> tryTake(QueueCommand.Take take) {
    return submitTake(take)
        .thenApply(
            taken ->
                new StoreWaiter.Answer<>(
                    TakenJob.allOf(take.queue(), taken),
                    !taken.jobs().isEmpty(),
                    taken.nowNanos(),
                    taken.nextNanos()));
  }

  private CompletableFuture<QueueAnswer.Taken> submitTake(QueueCommand.Take take) {
    return machine
        .submit(take, QueueAnswer.Taken.class)
        .thenApply(
            taken -> {
              keepsPlaces = taken.keepsPlaces();
              return taken;
            });
  }

  private CompletableFuture<Boolean> isDue(String queue) {
    return list(queue, false, new byte[0], 1)
        .thenApply(
            first ->
                first.jobs().stream()
                    .anyMatch(job -> job.state(first.nowNanos()) == QueuedJob.State.WAITING));
  }

  /// Takes the next job if one is due, and has more than one attempt left.
  CompletableFuture<List<TakenJob>> takeEarly(String queue, Duration visibility) {
    var take = new QueueCommand.Take(queue, 1, NANOSECONDS.convert(visibility), 0, 0, false, true);
    return submitTake(take).thenApply(taken -> TakenJob.allOf(queue, taken));
  }

  @Override
  public Polled ackAndPoll(QueueCommand.Ack ack, Duration visibility) {
    long nanos = NANOSECONDS.convert(visibility);
    var take =
        new QueueCommand.Take(
            ack.queue(), 1, nanos, ack.number(), ack.taken(), agent != null, false);
    var reply = submitTake(take);
    // A store that was just restored may execute only the take.
    return new Polled(
        reply.thenCompose(
            taken -> taken.combines() ? CompletableFuture.completedFuture(true) : submit(ack)),
        reply.thenApply(taken -> TakenJob.allOf(ack.queue(), taken)));
  }

  @Override
  public CompletableFuture<Boolean> submit(QueueCommand.ByWorker command) {
    // An extension is as urgent as a lease's keep-alive. A client therefore does not queue it
    // behind other calls, and quickly fails over to another agent.
    return agent != null && command instanceof QueueCommand.Extend
        ? agent.submit(command)
        : change(machine.store(), command).thenApply(jobs -> jobs > 0);
  }

  /// Submits a command, and returns the number of jobs that it changed.
  ///
  /// @param port the store, or the fenced port of [StorePort#write]
  CompletableFuture<Integer> change(StorePort port, QueueCommand command) {
    return machine
        .through(port)
        .submit(command, QueueAnswer.Changed.class)
        .thenApply(QueueAnswer.Changed::jobs);
  }

  CompletableFuture<QueueAnswer.Jobs> list(String queue, boolean dead, byte[] after, int limit) {
    return machine.askLeader(
        new QueueQuestion.Jobs(queue, dead, after, limit), QueueAnswer.Jobs.class);
  }

  /// Returns the last failures of up to 1,000 jobs, by job number.
  CompletableFuture<Map<Long, String>> failures(String queue, List<Long> jobs) {
    if (jobs.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return machine
        .askLeader(new QueueQuestion.Failures(queue, jobs), QueueAnswer.Failures.class)
        .thenApply(found -> found.failures().stream().collect(toMap(Failure::job, Failure::text)));
  }
}
