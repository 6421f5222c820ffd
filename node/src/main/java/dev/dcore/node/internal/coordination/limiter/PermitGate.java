package dev.dcore.node.internal.coordination.limiter;

import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Peek;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Take;
import dev.dcore.kernel.internal.store.limiter.Rate;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.MachineSteps;
import dev.dcore.node.internal.store.Utf8KeyValues;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one program knows of one limiter, and its callers that wait for a permit. Thread-safe.
///
/// - One request is in flight at a time. The first waiter sends it, for all who wait by then.
/// - A request also asks for *spare* permits, in proportion to the recent use. They expire by this
///   program's clock, counted from the sending of the request, which precedes the grant.
/// - After an answer that leaves the bucket empty, callers are refused without a request.
///
/// Dropping a gate, or having two for one limiter, costs requests but never exceeds the limit.
final class PermitGate {
  /// How long a refusal is repeated before a query checks whether the rate has changed.
  private static final long REFUSAL_NANOS_MAX = 1_000_000_000;

  /// A request asks for the recent use divided by this, which also bounds the share that is wasted.
  private static final int SPARE_DIVISOR = 8;

  /// Requests to an empty bucket are delayed at random, by up to the hold time divided by this.
  /// Otherwise the program nearest to the leader would get every permit.
  private static final int JITTER_DIVISOR = 8;

  /// Spare permits expire early by their hold time divided by this, in case this clock is slow.
  private static final int DRIFT_DIVISOR = 8;

  /// The store's answer to a transaction whose permits others have taken.
  private static final KvAnswer.Decided LOSS = new KvAnswer.Decided(0, false, List.of());

  private static final KvAnswer.Decided CONFLICT = new KvAnswer.Decided(-1, false, List.of());

  private final class Waiter {
    final Condition wake = lock.newCondition();
    final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    final long arrivedNanos = scheduler.nanoTime();

    /// The number of requests that were sent before this caller arrived.
    final long requestsBefore = requests;

    final long waitNanos;

    Waiter(long waitNanos) {
      this.waitNanos = waitNanos;
    }

    long leftNanos(long nowNanos) {
      return waitNanos - (nowNanos - arrivedNanos);
    }

    /// Whether the latest request was sent for this caller too.
    boolean wasWaiting() {
      return requestsBefore < requests;
    }

    void end(boolean granted) {
      outcome.complete(granted);
      leave();
    }

    void fail(Throwable failure) {
      outcome.completeExceptionally(failure);
      leave();
    }

    void leave() {
      waiters.remove(this);
      wake.signal();
    }
  }

  private final Limiters limiters;
  private final Scheduler scheduler;
  private final String name;

  /// Guards all that follows.
  private final ReentrantLock lock = new ReentrantLock();

  private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();
  private long requests;
  private boolean inFlight;
  private long usedNanos;

  private int spare;
  private long spareUntilNanos;

  /// The share of [#recentUse] to ask for. It is 0 if spare permits would expire on their way.
  private double spareShare;

  /// The permits used lately. The number halves once in each [Rate#HOLD_NANOS_MAX].
  private long recentUse;

  private long halvedNanos;

  /// When the bucket is expected to have a permit again.
  private long emptyUntilNanos;

  private long refuseUntilNanos;

  /// Extends [#refuseUntilNanos] once the demand exceeds the supply. A caller that keeps to the
  /// rate is never delayed.
  private long jitterNanos;

  /// The permits that the store last reported, less those that transactions have taken since.
  private int available;

  /// The permits that the commits in flight need.
  private int committing;

  private CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);

  PermitGate(Limiters limiters, String name) {
    this.limiters = limiters;
    this.scheduler = limiters.scheduler;
    this.name = name;
    long now = scheduler.nanoTime();
    usedNanos = now;
    halvedNanos = now;
    emptyUntilNanos = now;
    refuseUntilNanos = now;
  }

  boolean acquire(Rate declared, long waitNanos) throws GroupFailed, InterruptedException {
    Waiter waiter;
    lock.lock();
    try {
      usedNanos = scheduler.nanoTime();
      if (takeSpare(usedNanos)) {
        return true;
      } else if (waitNanos == 0 && refusedNanos(usedNanos) > 0) {
        return false;
      }
      waiter = new Waiter(waitNanos);
      waiters.add(waiter);
      try {
        await(waiter, declared);
      } finally {
        waiter.leave();
        wakeFirst();
      }
    } finally {
      lock.unlock();
    }
    return Utf8KeyValues.await(waiter.outcome);
  }

  private boolean takeSpare(long nowNanos) {
    if (spare == 0 || nowNanos - spareUntilNanos >= 0) {
      return false;
    }
    spare--;
    recentUse++;
    return true;
  }

  /// Returns for how long callers are still refused, if the result is positive.
  private long refusedNanos(long nowNanos) {
    if (nowNanos - refuseUntilNanos < 0) {
      addJitter();
    }
    return refuseUntilNanos - nowNanos;
  }

  private void addJitter() {
    refuseUntilNanos += jitterNanos;
    jitterNanos = 0;
  }

  /// Waits for the outcome. A waiter whose time is up stays until the bucket is known to be empty.
  private void await(Waiter waiter, Rate declared) throws InterruptedException {
    while (!waiter.outcome.isDone()) {
      long now = scheduler.nanoTime();
      long leftNanos = waiter.leftNanos(now);
      long refusedNanos = refusedNanos(now);
      boolean sends = !inFlight && waiter.equals(waiters.getFirst());
      if (leftNanos <= 0 && refusedNanos > 0) {
        waiter.end(false);
      } else if (sends && refusedNanos <= 0) {
        send(declared, now);
      } else if (leftNanos > 0) {
        long _ = waiter.wake.awaitNanos(sends ? Math.min(leftNanos, refusedNanos) : leftNanos);
      } else {
        waiter.wake.await();
      }
    }
  }

  private void wakeFirst() {
    if (!inFlight && !waiters.isEmpty()) {
      waiters.getFirst().wake.signal();
    }
  }

  private void send(Rate declared, long nowNanos) {
    long halvings = (nowNanos - halvedNanos) / Rate.HOLD_NANOS_MAX;
    recentUse >>= Math.min(halvings, Long.SIZE - 1);
    halvedNanos += halvings * Rate.HOLD_NANOS_MAX;
    Take take = new Take(name, declared, waiters.size(), (int) (recentUse * spareShare));
    boolean peeks = nowNanos - emptyUntilNanos < 0;
    inFlight = true;
    requests++;
    lock.unlock();
    try {
      var _ =
          (peeks ? limiters.peek(new Peek(name, declared)) : limiters.take(take))
              .whenComplete((status, failure) -> onAnswer(take, nowNanos, status, failure));
    } finally {
      lock.lock();
    }
  }

  private void onAnswer(
      Take take, long sentNanos, @Nullable Status status, @Nullable Throwable failure) {
    lock.lock();
    try {
      inFlight = false;
      if (status == null) {
        List.copyOf(waiters).stream()
            .filter(Waiter::wasWaiting)
            .forEach(waiter -> waiter.fail(Objects.requireNonNull(failure)));
      } else {
        serve(take, sentNanos, status);
      }
      wakeFirst();
    } finally {
      lock.unlock();
    }
  }

  private void serve(Take take, long sentNanos, Status status) {
    long now = scheduler.nanoTime();
    long holdNanos = status.rate().holdNanos();
    learn(sentNanos, (long) take.permits() + take.spare(), status);
    spare = status.spare();
    spareUntilNanos = sentNanos + holdNanos - holdNanos / DRIFT_DIVISOR;
    boolean isNear = now - sentNanos < holdNanos / 2;
    spareShare = isNear ? (double) holdNanos / Rate.HOLD_NANOS_MAX / SPARE_DIVISOR : 0;
    int granted = status.granted();
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.wasWaiting() && granted > 0) {
        granted--;
        recentUse++;
        waiter.end(true);
      } else if (takeSpare(now)) {
        waiter.end(true);
      } else if (waiter.leftNanos(now) <= 0
          && (waiter.wasWaiting() ? status.available() == 0 : refusedNanos(now) > 0)) {
        waiter.end(false);
      }
    }
  }

  /// Notes how long the bucket stays empty. Counted from the sending, the next request arrives just
  /// as a permit does, however far away the leader is.
  private void learn(long sentNanos, long wanted, Status status) {
    available = status.available();
    long jitterNanosMax = available > 0 ? 0 : status.rate().holdNanos() / JITTER_DIVISOR;
    jitterNanos = scheduler.random().nextLong(jitterNanosMax + 1);
    emptyUntilNanos = sentNanos + status.waitNanos();
    refuseUntilNanos = sentNanos + Math.min(status.waitNanos(), REFUSAL_NANOS_MAX);
    if (status.granted() + status.spare() < wanted) {
      addJitter();
    }
  }

  /// Returns whether the bucket has this many permits now, without taking any.
  boolean has(Rate declared, int permits) throws GroupFailed, InterruptedException {
    long now = scheduler.nanoTime();
    if (locked(() -> refusedNanos(now) > 0)) {
      return false;
    }
    Status status = Utf8KeyValues.await(limiters.peek(new Peek(name, declared)));
    return locked(
        () -> {
          usedNanos = now;
          learn(now, permits, status);
          return available >= permits;
        });
  }

  /// Commits a transaction that needs permits. If this program's commits in flight need all that
  /// are left, it conflicts without a write, once the latest of them has ended.
  CompletableFuture<KvAnswer.Decided> commit(int permits, MachineSteps.Commit commit) {
    CompletableFuture<?> ended = new CompletableFuture<>();
    lock.lock();
    try {
      if (committing + permits > available) {
        return lastCommit.thenApply(_ -> locked(() -> permits > available ? LOSS : CONFLICT));
      }
      committing += permits;
      lastCommit = ended;
    } finally {
      lock.unlock();
    }
    CompletableFuture<KvAnswer.Decided> result = Limiters.attempt(commit);
    var _ =
        result.whenComplete(
            (decided, _) -> {
              onCommitEnded(permits, decided != null && decided.succeeded());
              ended.complete(null);
            });
    return result;
  }

  private void onCommitEnded(int permits, boolean succeeded) {
    lock.lock();
    try {
      committing -= permits;
      available -= succeeded ? permits : 0;
    } finally {
      lock.unlock();
    }
  }

  /// Forgets what the old rate implied.
  void onRateChanged() {
    lock.lock();
    try {
      spare = 0;
      emptyUntilNanos = scheduler.nanoTime();
      refuseUntilNanos = emptyUntilNanos;
      wakeFirst();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the time until a permit is expected, or 0.
  long waitNanos() {
    long now = scheduler.nanoTime();
    return locked(() -> Math.max(0, Math.max(emptyUntilNanos - now, refuseUntilNanos - now)));
  }

  boolean isIdleSince(long nanos) {
    return locked(() -> waiters.isEmpty() && committing == 0 && usedNanos - nanos < 0);
  }

  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }
}
