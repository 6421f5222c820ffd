package dev.dcore.node.internal.messaging.queue;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a job reserved for a worker during one attempt. A background task, the *keeper*,
/// periodically extends the job's visibility timeout. If extensions fail, the keeper stops the
/// attempt at a local deadline, before another worker can take the job. Thread-safe.
///
/// The store frees a job only when its visibility timeout expires, whatever happens to the worker
/// or its node. The store starts the timeout when it receives the request that takes or extends the
/// job. The local deadline is measured from when that request was sent, so it always expires first,
/// however late the reply is.
final class JobLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JobLease.class);

  /// The visibility timeout is divided into this many periods, and the job is extended once per
  /// period. The local deadline is five periods after the last successful request. The next
  /// extension is due after one period, so it can keep failing for four before the attempt is
  /// stopped.
  private static final int PERIODS_PER_TIMEOUT = 6;

  /// The number of ticks per extension period. At each tick, the keeper checks the deadline and
  /// retries a failed extension.
  private static final int TICKS_PER_PERIOD = 5;

  /// Caps the tick, so that a long visibility timeout does not delay retries.
  private static final long TICK_NANOS_MAX = 1_000_000_000;

  private final Supplier<CompletableFuture<Boolean>> extension;
  private final Predicate<String> stop;
  private final BooleanSupplier ending;
  private final Scheduler scheduler;
  private final long periodNanos;
  private final AtomicBoolean stopped = new AtomicBoolean();

  // The send time of the latest request that successfully took or extended the job. This field and
  // the following ones are guarded by `this`.
  private long confirmedNanos;

  /// The send time of the latest request, successful or not.
  private long sentNanos;

  private int inFlight;
  private long replyCount;
  private boolean retryDue;

  /// Whether the store has replied that this worker no longer holds the job.
  private boolean lost;

  private boolean closed;

  /// @param extension a call that restarts the visibility timeout, and returns whether the worker
  ///   still holds the job
  /// @param stop a callback that asks the work to stop for the given reason, and returns false if
  ///   the job is not running; see [Worker.Runner#stop]
  /// @param ending a test of whether the handler is currently acknowledging or releasing the job;
  ///   see [Worker.Runner#isEnding]
  /// @param requestSentNanos the time just before the request that took the job was sent
  JobLease(
      Supplier<CompletableFuture<Boolean>> extension,
      Predicate<String> stop,
      BooleanSupplier ending,
      Duration visibility,
      Scheduler scheduler,
      long requestSentNanos) {
    this.extension = extension;
    this.stop = stop;
    this.ending = ending;
    this.scheduler = scheduler;
    this.periodNanos = TimeUnit.NANOSECONDS.convert(visibility) / PERIODS_PER_TIMEOUT;
    this.confirmedNanos = requestSentNanos;
    this.sentNanos = requestSentNanos;
  }

  /// Returns how long the work may take to end after it is asked to stop. This is half the time
  /// between the local deadline and the visibility timeout. The other half allows for clock drift.
  static Duration grace(Duration visibility) {
    return visibility.dividedBy(2 * PERIODS_PER_TIMEOUT);
  }

  /// Returns the time until the next extension is due.
  synchronized long untilDueNanos() {
    return periodNanos - (scheduler.nanoTime() - sentNanos);
  }

  /// Starts to extend the job and to watch its deadline. The [LeaseTimer] calls this when the first
  /// extension is due.
  synchronized void startKeeper() {
    if (!closed) {
      scheduler.upkeep().execute(this::tick);
    }
  }

  /// Waits until at least half of the visibility timeout is certain to remain. If the job came from
  /// a long poll, the timeout may have started as early as the poll did. In that case, this waits
  /// for an extension to succeed.
  ///
  /// @return whether the attempt may begin
  synchronized boolean begin(BooleanSupplier cancelled) throws InterruptedException {
    while (!lost && !cancelled.getAsBoolean()) {
      if (!isUnconfirmedFor(PERIODS_PER_TIMEOUT / 2)) {
        return true;
      }
      awaitTick();
    }
    return false;
  }

  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }

  /// One tick of the keeper, which never blocks on the store. It keeps extending the job even after
  /// it has asked the work to stop, until the work has ended.
  private void tick() {
    if (extendIfDue()) {
      var _ = scheduler.upkeep().after(Duration.ofNanos(tickNanos()), this::tick);
      stopIfLost();
    }
  }

  private void stopIfLost() {
    Refusal reason = reasonToStop();
    if (!reason.isEmpty() && stopped.compareAndSet(false, true)) {
      stopped.set(stop.test(reason.sentence()));
    }
  }

  private long tickNanos() {
    return Math.clamp(periodNanos / TICKS_PER_PERIOD, 1, TICK_NANOS_MAX);
  }

  /// Returns why the attempt must stop, or [Refusal#NONE]. A refused extension is ignored while the
  /// handler is acknowledging or releasing the job, because that call may have caused the refusal.
  /// The deadline always applies.
  private synchronized Refusal reasonToStop() {
    if (closed) {
      return Refusal.NONE;
    }
    if (lost && !ending.getAsBoolean()) {
      return new Refusal(
          ErrorCode.CONFLICT, "was deleted or went to another worker, or the store was restored");
    }
    return isUnconfirmedFor(PERIODS_PER_TIMEOUT - 1)
        ? new Refusal(ErrorCode.TIMEOUT, "could not be extended within its visibility timeout")
        : Refusal.NONE;
  }

  private synchronized boolean isUnconfirmedFor(int periods) {
    return scheduler.nanoTime() - confirmedNanos >= periods * periodNanos;
  }

  private synchronized void awaitTick() throws InterruptedException {
    long repliesBefore = replyCount;
    boolean _ = scheduler.await(this, tickNanos(), () -> closed || replyCount != repliesBefore);
  }

  /// Sends an extension if one is due. Each runs on its own thread, so that a hanging extension
  /// does not block the next, which may reach another agent.
  ///
  /// @return false when the attempt is over
  private synchronized boolean extendIfDue() {
    long now = scheduler.nanoTime();
    if (!closed
        && !lost
        && inFlight < PERIODS_PER_TIMEOUT
        && (retryDue || now - sentNanos >= periodNanos)) {
      retryDue = false;
      sentNanos = now;
      inFlight++;
      scheduler.upkeep().execute(() -> extend(now));
    }
    return !closed;
  }

  private void extend(long requestSentNanos) {
    try {
      var _ =
          Upkeep.prioritized(extension::get)
              .whenComplete(
                  (held, failure) -> {
                    if (failure == null) {
                      onReply(requestSentNanos, held);
                      stopIfLost();
                    } else {
                      onFailure(failure);
                    }
                  });
    } catch (RuntimeException e) {
      onFailure(e);
    }
  }

  private synchronized void onReply(long requestSentNanos, boolean held) {
    inFlight--;
    replyCount++;
    lost |= !held;
    if (held && requestSentNanos - confirmedNanos > 0) {
      confirmedNanos = requestSentNanos;
    }
    notifyAll();
  }

  private synchronized void onFailure(Throwable failure) {
    LOG.debug("Failed to extend a job's visibility timeout", failure);
    inFlight--;
    retryDue = true;
  }
}
