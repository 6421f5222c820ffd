package dev.dcore.node;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueQuestion;
import dev.dcore.kernel.queue.QueuedJob;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Workers of this node that wait for jobs. Of those at one queue the first watches it, and asks
/// for a job when there may be one; the others wait for their turn. So a job that arrives wakes one
/// worker of each node, and workers that wait write nothing to the log.
final class JobWaiters {
  private static final QueueAnswer.Taken NONE = new QueueAnswer.Taken(0, List.of(), 0);

  private final MachineCalls<?, QueueQuestion, QueueAnswer> calls;
  private final Map<String, Turn> turns = new ConcurrentHashMap<>();

  /// Receipts of the jobs whose handlers run, until this node ends the attempt itself.
  final Set<String> handled = ConcurrentHashMap.newKeySet();

  JobWaiters(MachineCalls<?, QueueQuestion, QueueAnswer> calls) {
    this.calls = calls;
  }

  private static final class Turn {
    final ReentrantLock lock = new ReentrantLock(true);
    int waiting;
  }

  /// Takes jobs, and waits for them if there are none. An interrupt ends the wait, but never a
  /// request in flight, whose jobs would be lost.
  ///
  /// @param take asks for jobs
  /// @return without jobs when the time is over
  QueueAnswer.Taken take(
      String queue, Supplier<CompletableFuture<QueueAnswer.Taken>> take, Duration wait) {
    QueueAnswer.Taken first = take.get().join();
    if (!first.jobs().isEmpty() || !wait.isPositive()) {
      return first;
    }
    Turn turn =
        turns.compute(
            queue,
            (_, found) -> {
              Turn one = found == null ? new Turn() : found;
              one.waiting++;
              return one;
            });
    try {
      return take(queue, turn.lock, take, wait);
    } catch (InterruptedException _) {
      return NONE;
    } finally {
      turns.computeIfPresent(queue, (_, one) -> --one.waiting == 0 ? null : one);
    }
  }

  private QueueAnswer.Taken take(
      String queue,
      ReentrantLock turn,
      Supplier<CompletableFuture<QueueAnswer.Taken>> take,
      Duration wait)
      throws InterruptedException {
    long begun = System.nanoTime();
    if (!turn.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
      return NONE;
    }
    try {
      if (calls.group().orderlyStop().hasBegun()) {
        return NONE;
      }
      return StoreWaiter.await(
          calls.group(),
          QueueMachine.NAME,
          queue,
          () -> take.get().thenApply(JobWaiters::answer),
          () -> isDue(queue),
          wait.minusNanos(System.nanoTime() - begun));
    } finally {
      turn.unlock();
    }
  }

  private static StoreWaiter.Answer<QueueAnswer.Taken> answer(QueueAnswer.Taken taken) {
    boolean found = !taken.jobs().isEmpty();
    return new StoreWaiter.Answer<>(taken, found, taken.nowNanos(), taken.nextNanos());
  }

  private boolean isDue(String queue) {
    QueueQuestion first = new QueueQuestion.Jobs(queue, false, new byte[0], 1);
    QueueAnswer.Jobs jobs = calls.askLeader(first, QueueAnswer.Jobs.class).join();
    return jobs.jobs().stream()
        .anyMatch(job -> job.state(jobs.nowNanos()) == QueuedJob.State.WAITING);
  }
}
