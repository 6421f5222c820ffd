package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.MachineSteps.Commit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Requests a worker's next job right behind the transaction that acknowledges its current one, so
/// that the worker waits for both together. Thread-safe.
///
/// The handler may keep running after its transaction, and may even wait for that next job. The job
/// therefore returns to its place unless the handler ends within [#HOLD_MAX]. A worker takes early
/// only if its previous handler did end that soon, and the store can return a job to its place.
final class EarlyTake {
  /// How long after the answer to its first commit a handler may keep the next job from other
  /// workers. A handler that runs longer would gain little from saving one commit.
  private static final Duration HOLD_MAX = Duration.ofMillis(50);

  /// One call of the handler. Its fields are guarded by the [EarlyTake].
  private static final class Call {
    final String queue;
    boolean answered;
    long answeredNanos;
    Worker.@Nullable Prefetch prefetch;

    Call(String queue) {
      this.queue = queue;
    }
  }

  private final Queues queues;
  private final Scheduler scheduler;
  private final Duration visibility;
  private final BooleanSupplier closed;

  // The following fields are guarded by `this`.
  private @Nullable Call running;
  private boolean previousWasPrompt;

  /// One timer serves many calls, because a timer for each would slow down a busy worker.
  private boolean timerSet;

  EarlyTake(Queues queues, Duration visibility, BooleanSupplier closed) {
    this.queues = queues;
    this.scheduler = queues.scheduler;
    this.visibility = visibility;
    this.closed = closed;
  }

  /// Notes that the handler starts, and returns the wrapper for commits that end its attempt.
  synchronized UnaryOperator<Commit> begin(TakenJob job) {
    Call call = new Call(job.receipt().queue());
    running = call;
    return commit -> () -> commitAndTake(call, commit);
  }

  /// Notes that the handler has ended, and returns the request for the next job, if it sent one.
  synchronized Worker.@Nullable Prefetch end() {
    Call call = running;
    running = null;
    previousWasPrompt = call != null && call.answered && timeLeft(call).isPositive();
    return call == null ? null : call.prefetch;
  }

  private CompletableFuture<KvAnswer.Decided> commitAndTake(Call call, Commit commit) {
    CompletableFuture<KvAnswer.Decided> decided = commit.get();
    CompletableFuture<List<TakenJob>> jobs = new CompletableFuture<>();
    if (queues.keepsPlaces && !closed.getAsBoolean() && reserve(call, jobs)) {
      // After a failure, the worker falls back on an ordinary take.
      var _ =
          CompletableFuture.completedFuture(call.queue)
              .thenCompose(queue -> queues.takeEarly(queue, visibility))
              .exceptionally(_ -> List.of())
              .thenAccept(jobs::complete);
    }
    return decided.whenComplete((_, _) -> onAnswer(call)).copy();
  }

  /// Returns whether to take the next job into `jobs`, which happens at most once in a call.
  private synchronized boolean reserve(Call call, CompletableFuture<List<TakenJob>> jobs) {
    boolean takes = call.equals(running) && previousWasPrompt && call.prefetch == null;
    if (takes) {
      call.prefetch = new Worker.Prefetch(scheduler.nanoTime(), jobs);
    }
    return takes;
  }

  private synchronized void onAnswer(Call call) {
    if (!call.answered) {
      call.answered = true;
      call.answeredNanos = scheduler.nanoTime();
      if (call.prefetch != null && !timerSet) {
        setTimer(HOLD_MAX);
      }
    }
  }

  private Duration timeLeft(Call call) {
    return HOLD_MAX.minusNanos(scheduler.nanoTime() - call.answeredNanos);
  }

  private void setTimer(Duration delay) {
    timerSet = true;
    var _ = scheduler.upkeep().after(delay, this::onTimer);
  }

  private synchronized void onTimer() {
    timerSet = false;
    Call call = running;
    Worker.Prefetch held = call == null ? null : call.prefetch;
    if (call == null || held == null || !call.answered) {
      return;
    }
    Duration left = timeLeft(call);
    if (left.isPositive()) {
      setTimer(left);
    } else {
      // The worker waits for the job's return, so that its next take cannot overtake it.
      call.prefetch =
          new Worker.Prefetch(
              held.sentNanos(), scheduler.supply(() -> putBack(held.jobs().join())));
    }
  }

  /// Returns the jobs to their queue, and yields the jobs that the worker then has: none.
  private List<TakenJob> putBack(List<TakenJob> jobs) {
    new LateTakes(queues, scheduler).requeue(jobs, visibility);
    return List.of();
  }
}
