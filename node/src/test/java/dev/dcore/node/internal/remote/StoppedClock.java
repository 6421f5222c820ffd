package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Real threads, and a monotonic clock that only the test moves: no deadline passes by itself.
final class StoppedClock implements Scheduler {
  private final AtomicLong nanos = new AtomicLong();

  void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  @Override
  public long nanoTime() {
    return nanos.get();
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plusNanos(nanoTime());
  }

  @Override
  public RandomGenerator random() {
    return SYSTEM.random();
  }

  @Override
  public Thread thread(String name, Runnable task) {
    return SYSTEM.thread(name, task);
  }

  @Override
  public Upkeep upkeep() {
    return SYSTEM.upkeep();
  }

  @Override
  public void sleep(Duration time) {
    advance(time);
  }

  @Override
  public Executor after(Duration delay) {
    return SYSTEM.after(Duration.ofMillis(5));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> timeout(
      CompletableFuture<T> future, Duration time) {
    return SYSTEM.timeout(future, PATIENCE);
  }
}
