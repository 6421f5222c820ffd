package dev.dcore.node.internal.context;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Upkeep;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The [Scheduler] that uses the JDK's virtual threads, timer and clocks.
final class SystemScheduler implements Scheduler {
  private final Supplier<Platform> platform;

  SystemScheduler(Supplier<Platform> platform) {
    this.platform = platform;
  }

  @Override
  public long nanoTime() {
    return platform.get().nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long currentMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public Thread thread(String name, Runnable task) {
    return platform.get().within(() -> Thread.ofVirtual().name(name).unstarted(task));
  }

  @Override
  public Upkeep upkeep() {
    return platform.get().upkeep();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  @Override
  public Executor after(Duration delay) {
    return CompletableFuture.delayedExecutor(
        TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS, this);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> timeout(
      CompletableFuture<T> future, Duration time) {
    return future.orTimeout(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
  }
}
