package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.node.internal.coordination.schedules.RunHistory;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/// A scheduler for a single method. The test controls its clock and triggers its tasks, which run
/// on the test's thread.
@SuppressWarnings("serial") // It is never serialized.
final class SteppedScheduler extends SimpleAsyncTaskScheduler {
  private record Alarm(Runnable task, Instant at, ScheduledFuture<?> future) {}

  private final BlockingQueue<Alarm> alarms = new LinkedBlockingQueue<>();
  private volatile Instant now;
  private volatile Runnable regular = () -> {};

  SteppedScheduler(String now) {
    this.now = Instant.parse(now);
  }

  /// Sets the clock to `time` and runs the method's periodic task.
  void callAt(String time) {
    now = Instant.parse(time);
    regular.run();
  }

  /// Waits for the next one-shot task, advances the clock to its due time and runs it. Every
  /// leadership term begins with such a task.
  Instant step() throws InterruptedException {
    while (true) {
      Alarm next =
          Objects.requireNonNull(
              alarms.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "nothing was scheduled");
      if (!next.future().isCancelled()) {
        now = RunHistory.later(now, next.at());
        next.task().run();
        return now;
      }
    }
  }

  boolean isIdle() {
    return alarms.stream().allMatch(each -> each.future().isCancelled());
  }

  @Override
  public Clock getClock() {
    return new Clock() {
      @Override
      public Instant instant() {
        return now;
      }

      @Override
      public ZoneOffset getZone() {
        return ZoneOffset.UTC;
      }

      @Override
      public Clock withZone(ZoneId zone) {
        return Clock.fixed(now, zone);
      }
    };
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, Instant at) {
    ScheduledFuture<?> future = never();
    alarms.add(new Alarm(task, at, future));
    return future;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
    return keep(task);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
    return keep(task);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant first, Duration delay) {
    return keep(task);
  }

  private ScheduledFuture<?> keep(Runnable task) {
    regular = task;
    return never();
  }

  private ScheduledFuture<?> never() {
    return super.schedule(() -> {}, Instant.now().plus(Duration.ofDays(1)));
  }
}
