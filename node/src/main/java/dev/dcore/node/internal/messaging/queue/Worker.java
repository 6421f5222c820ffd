package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.node.Job;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.Retry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Processes a queue's jobs one at a time, until closed. While a job runs, the worker extends its
/// visibility timeout, and stops the job if extensions fail ([JobLease]). An attempt counts towards
/// the job's limit only if the work itself fails. Thread-safe.
///
/// Each acknowledgement also requests the next job, so a busy worker waits for one commit per job.
/// If a transaction acknowledges the job, the request follows that commit ([EarlyTake]). The next
/// job starts only after the store has answered the acknowledgement.
///
/// @param <X> an exception that the runner may throw to end the worker
public final class Worker<X extends Exception> {
  /// The duration of an idle worker's long poll: half of the longest wait that an agent allows.
  private static final Duration WAIT = Duration.ofSeconds(10);

  /// The minimum visibility timeout. With a shorter one, normal latency would make extensions late,
  /// and every attempt would be stopped.
  public static final Duration VISIBILITY_MIN = Duration.ofSeconds(1);

  /// How an attempt ended.
  public sealed interface Outcome {
    Outcome DONE = new Done();
    Outcome SETTLED = new Settled();
    Outcome CUT_SHORT = new CutShort();

    record Done() implements Outcome {}

    /// The job's own code has acknowledged or released it, and the store has confirmed that.
    record Settled() implements Outcome {}

    /// The work failed, and the attempt counts.
    ///
    /// @param failure the text to store as the job's last failure
    record Failed(String failure) implements Outcome {}

    /// This program cannot decode the job's body, though a newer version of the program might.
    record Unreadable(String failure) implements Outcome {}

    /// The work was stopped through no fault of the job, so the attempt does not count.
    record CutShort() implements Outcome {}
  }

  /// Does the actual work for a [Worker].
  public interface Runner<X extends Exception> {
    /// Processes a job, and returns only when all work on it has ended.
    Outcome run(TakenJob job) throws X, InterruptedException;

    /// Stops a running job. [#run] must then return within [Worker#grace], and its result must be
    /// [Outcome#CUT_SHORT] unless the job is done. This method is called on another thread.
    ///
    /// @param reason the reason, worded so that it can follow the job's name in a message
    /// @return false if the job is not running. The worker may then call this method again
    boolean stop(TakenJob job, String reason);

    /// Returns whether the job's own code is in the middle of ending the attempt, for example by
    /// acknowledging the job. Must not block.
    default boolean isEnding(TakenJob job) {
      return false;
    }

    /// Hands over the request for the next job, if the last call of [#run] has sent one.
    default @Nullable Prefetch prefetched() {
      return null;
    }

    /// Returns whether the runner is shutting down, in which case the worker starts no more jobs.
    default boolean isStopping() {
      return false;
    }
  }

  /// A prefetch request for the next job. It is sent together with the previous job's
  /// acknowledgement.
  ///
  /// @param sentNanos the time just before the request was sent
  /// @param jobs the prefetched jobs. A failed request yields an empty list, and the worker then
  ///   falls back on an ordinary take
  public record Prefetch(long sentNanos, CompletableFuture<List<TakenJob>> jobs) {}

  private final JobPort port;
  private final String queue;
  private final Duration visibility;
  private final Runner<X> runner;
  private final Retry retry;
  private final Scheduler scheduler;
  private final LeaseTimer timer;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable TakenJob running;
  private volatile @Nullable TakenJob unsettled;

  // This field and `prefetch` are confined to the worker's thread.
  private final UnreadableBackoff unreadable = new UnreadableBackoff();
  private @Nullable Prefetch prefetch;

  // This field and `pollingThread` are guarded by `this`. Only wasClosed() reads without the lock.
  private volatile boolean closed;
  private @Nullable Thread pollingThread;

  /// Creates a worker without starting it.
  ///
  /// @param visibility the visibility timeout with which jobs are taken
  public Worker(JobPort port, String queue, Duration visibility, Runner<X> runner, Retry retry) {
    this.port = port;
    this.queue = queue;
    this.visibility = visibility;
    this.runner = runner;
    this.retry = retry;
    this.scheduler = retry.scheduler();
    this.timer = new LeaseTimer(scheduler);
  }

  /// Returns how much time a job has to wind down after it is told to stop. After that, another
  /// worker may get the job.
  public static Duration grace(Duration visibility) {
    return JobLease.grace(visibility);
  }

  /// Runs the worker on the calling thread. Call this only once.
  ///
  /// @param idle how long to wait for a job before returning, or null to run until closed
  /// @throws DcoreException if the queue refuses the worker's requests as invalid
  public void run(@Nullable Duration idle) throws X, DcoreException, InterruptedException {
    try (timer) {
      long idleSinceNanos = scheduler.nanoTime();
      while (!isClosed()) {
        long remainingMillis =
            idle == null ? WAIT.toMillis() : idle.toMillis() - millisSince(idleSinceNanos);
        long requestNanos = scheduler.nanoTime();
        List<TakenJob> taken =
            take(Duration.ofMillis(Math.clamp(remainingMillis, 1, WAIT.toMillis())));
        // Exit only if a request that began after the idle limit found no job. The clock alone is
        // not enough, because jobs may have arrived while this process was paused.
        if (taken.isEmpty() && remainingMillis <= 0) {
          return;
        }
        for (TakenJob job : taken) {
          work(job, requestNanos);
          workOnPrefetched();
          idleSinceNanos = scheduler.nanoTime();
        }
      }
    } finally {
      giveBackPrefetched();
      ended.countDown();
    }
  }

  /// Stops taking jobs. A job in progress runs to completion.
  public synchronized void close() {
    closed = true;
    if (pollingThread != null) {
      pollingThread.interrupt();
    }
  }

  /// Whether [#close] was called. A runner checks this immediately before it calls a user's
  /// handler.
  boolean wasClosed() {
    return closed;
  }

  /// Waits until [#run] has returned.
  ///
  /// @return false if the timeout expired
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return ended.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  /// The job that this worker has taken, and has neither acknowledged nor given back yet.
  public @Nullable TakenJob unsettled() {
    return unsettled;
  }

  /// Gives up the running job when its code does not stop. The next worker gets the job after the
  /// visibility timeout, as if this worker had died, but the attempt is not counted.
  public void abandon() throws DcoreException, InterruptedException {
    TakenJob job = running;
    if (job != null) {
      endAttempt(job.receipt().giveBack(visibility));
    }
  }

  synchronized boolean isClosed() {
    return closed || runner.isStopping();
  }

  private long millisSince(long nanos) {
    return (scheduler.nanoTime() - nanos) / 1_000_000;
  }

  private List<TakenJob> take(Duration wait) throws DcoreException, InterruptedException {
    synchronized (this) {
      if (closed) {
        return List.of();
      }
      pollingThread = Thread.currentThread();
    }
    try {
      List<TakenJob> taken = retry.run(() -> port.take(queue, 1, visibility, wait));
      // Null means that the node or client has been closed.
      if (taken == null) {
        close();
        return List.of();
      }
      return taken;
    } catch (InterruptedException e) {
      if (isClosed()) {
        return List.of();
      }
      throw e;
    } finally {
      synchronized (this) {
        pollingThread = null;
        if (closed) {
          boolean _ = Thread.interrupted();
        }
      }
    }
  }

  /// Runs one job, and reports its outcome to the queue.
  ///
  /// @param sentNanos the time just before the job was requested
  private void work(TakenJob job, long sentNanos) throws X, DcoreException, InterruptedException {
    unsettled = job;
    Receipt receipt = job.receipt();
    Outcome outcome = Outcome.CUT_SHORT;
    boolean begun = false;
    try (JobLease lease =
        new JobLease(
            () -> port.submit(receipt.extend(visibility)),
            reason -> runner.stop(job, reason),
            () -> runner.isEnding(job),
            visibility,
            scheduler,
            sentNanos)) {
      timer.watch(lease);
      begun = lease.begin(this::isClosed);
      if (begun) {
        running = job;
        outcome = runner.run(job);
      }
    } finally {
      running = null;
      prefetch = runner.prefetched();
      switch (outcome) {
        case Outcome.Done _ -> endAttempt(() -> ackAndPoll(receipt));
        case Outcome.Settled _ -> {}
        case Outcome.Failed(String failure) ->
            endAttempt(receipt.release(Job.delayAfter(job.attempt()), failure));
        case Outcome.Unreadable(String failure) -> endUnreadable(job, failure);
        case Outcome.CutShort _ ->
            endAttempt(begun ? receipt.giveBack(Duration.ZERO) : receipt.putBack());
      }
    }
    unsettled = null;
  }

  private void endUnreadable(TakenJob job, String failure)
      throws DcoreException, InterruptedException {
    // For a while, an unreadable job's last attempt is not counted, so that the job survives until
    // an upgraded worker can take it.
    endAttempt(
        unreadable.shouldWaiveAttempt(job, scheduler.nanoTime())
            ? job.receipt().giveBack(UnreadableBackoff.DELAY_MIN)
            : job.receipt().release(UnreadableBackoff.delayAfter(job), failure));
  }

  /// Acknowledges a job and prefetches the next. If the acknowledgement is retried, it does not
  /// prefetch again, so a worker holds at most one extra job.
  private CompletableFuture<Boolean> ackAndPoll(Receipt receipt) {
    if (prefetch != null || isClosed()) {
      return port.submit(receipt.ack());
    }
    long requestNanos = scheduler.nanoTime();
    JobPort.Polled polled = port.ackAndPoll(receipt.ack(), visibility);
    prefetch = new Prefetch(requestNanos, polled.jobs().exceptionally(_ -> List.of()));
    return polled.acked().thenApply(_ -> true);
  }

  /// Processes prefetched jobs. This runs even after [#close], so that [#work] gives them back.
  private void workOnPrefetched() throws X, DcoreException, InterruptedException {
    for (Prefetch pending = prefetch; pending != null; pending = prefetch) {
      prefetch = null;
      for (TakenJob job : pending.jobs().join()) {
        work(job, pending.sentNanos());
      }
    }
  }

  /// Returns a prefetched job to the queue, without waiting for the reply. Such a job is left over
  /// if the worker exits because an acknowledgement failed. If this call fails too, the visibility
  /// timeout frees the job.
  private void giveBackPrefetched() {
    if (prefetch != null) {
      var _ = prefetch.jobs().thenCompose(port::giveBack);
    }
  }

  private void endAttempt(QueueCommand.ByWorker command)
      throws DcoreException, InterruptedException {
    endAttempt(() -> port.submit(command));
  }

  /// Sends the call that ends an attempt, with retries. The call has no effect if the job's own
  /// code has already acknowledged or released the job.
  private void endAttempt(Supplier<CompletableFuture<Boolean>> call)
      throws DcoreException, InterruptedException {
    var _ = retry.run(() -> Failures.join(call.get()));
  }
}
