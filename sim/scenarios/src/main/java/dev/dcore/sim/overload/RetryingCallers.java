package dev.dcore.sim.overload;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An open loop: callers arrive at a fixed rate, whatever became of the earlier ones. Each cancels
/// its call after a timeout, and retries with backoff. For simulated threads only.
public final class RetryingCallers {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(100).toNanos(), Duration.ofSeconds(1).toNanos());

  private final Supplier<CompletableFuture<?>> call;
  private final Duration timeout;
  private final int triesMax;
  private final Choice jitter;

  // Guarded by this. The timeouts and retries, by the tick at which they are due.
  private final TreeMap<Long, List<Runnable>> agenda = new TreeMap<>();
  private final Map<ErrorCode, Long> failures = new EnumMap<>(ErrorCode.class);
  private long tick;
  private long successes;

  public RetryingCallers(
      Supplier<CompletableFuture<?>> call, Duration timeout, int triesMax, Choice jitter) {
    this.call = call;
    this.timeout = timeout;
    this.triesMax = triesMax;
    this.jitter = jitter;
  }

  /// Lets this many callers arrive each second, and returns after the given time.
  public void offer(double perSecond, Duration time) throws InterruptedException {
    long arrived = 0;
    for (long ticks = 1; ticks <= time.dividedBy(TICK); ticks++) {
      nextTick().forEach(Runnable::run);
      for (; arrived < perSecond * ticks * TICK.toNanos() / 1e9; arrived++) {
        attempt(1);
      }
      Thread.sleep(TICK);
    }
  }

  public synchronized long successes() {
    return successes;
  }

  /// Returns how many tries have failed with each code. A cancelled one counts as `TIMEOUT`.
  public synchronized Map<ErrorCode, Long> failures() {
    return new EnumMap<>(failures);
  }

  private void attempt(int number) {
    CompletableFuture<?> answer = call.get();
    after(timeout.toNanos(), () -> answer.cancel(false));
    var _ = answer.whenComplete((_, failure) -> onEnded(number, failure));
  }

  private synchronized void onEnded(int number, @Nullable Throwable failure) {
    if (failure == null) {
      successes++;
      return;
    }
    failures.merge(
        failure instanceof CancellationException ? ErrorCode.TIMEOUT : ErrorCode.of(failure),
        1L,
        Long::sum);
    if (number < triesMax) {
      after(BACKOFF.pauseNanos(number, jitter::between), () -> attempt(number + 1));
    }
  }

  private synchronized void after(long nanos, Runnable action) {
    agenda
        .computeIfAbsent(tick + Math.max(1, nanos / TICK.toNanos()), _ -> new ArrayList<>())
        .add(action);
  }

  private synchronized List<Runnable> nextTick() {
    List<Runnable> due = agenda.remove(++tick);
    return due == null ? List.of() : due;
  }
}
