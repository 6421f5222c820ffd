package dev.dcore.sim.machines;

import dev.dcore.sim.runtime.SimAlarm;
import dev.dcore.sim.runtime.SimClock;
import dev.dcore.sim.time.EventQueue;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The timers of one simulated process. Their deadlines are measured on its machine's clock.
final class Timers {
  /// About 30 years. Longer delays are clamped, so that a deadline cannot overflow.
  private static final long DELAY_NANOS_MAX = 1L << 60;

  private final SimClock clock;
  private final SimAlarm alarm;
  private final BooleanSupplier paused;
  private final Consumer<Throwable> onFailure;
  private final TreeSet<Timer> pending =
      new TreeSet<>(
          Comparator.<Timer>comparingLong(timer -> timer.deadlineNanos)
              .thenComparingLong(timer -> timer.number));

  private long nextNumber;
  private boolean stopped;
  private long alarmNanos = Long.MAX_VALUE;

  /// @param onFailure a handler for the exceptions that timer actions throw
  Timers(EventQueue queue, SimClock clock, BooleanSupplier paused, Consumer<Throwable> onFailure) {
    this.clock = clock;
    this.alarm = new SimAlarm(queue, clock, this::fireDue);
    this.paused = paused;
    this.onFailure = onFailure;
  }

  /// Schedules an action, which is passed to `executor` once the delay has elapsed.
  Future<?> schedule(long delayNanos, Runnable action, Executor executor) {
    long deadline = clock.nowNanos() + Math.clamp(delayNanos, 0, DELAY_NANOS_MAX);
    Timer timer = new Timer(deadline, action, executor);
    pending.add(timer);
    if (deadline < alarmNanos) {
      setAlarm(deadline);
    }
    return timer;
  }

  /// Lets no timer fire from now on.
  void stop() {
    stopped = true;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /// Fires the timers that are due. Must also be called when the process resumes or its clock
  /// changes.
  void fireDue() {
    if (stopped || paused.getAsBoolean()) {
      return;
    }
    while (!pending.isEmpty() && pending.first().deadlineNanos <= clock.nowNanos()) {
      Timer due = pending.removeFirst();
      due.executor.execute(due);
    }
    setAlarm(pending.isEmpty() ? Long.MAX_VALUE : pending.first().deadlineNanos);
  }

  private void setAlarm(long deadlineNanos) {
    alarmNanos = deadlineNanos;
    alarm.wakeAt(deadlineNanos);
  }

  private final class Timer extends FutureTask<@Nullable Void> {
    final long number = nextNumber++;
    final long deadlineNanos;
    final Executor executor;

    Timer(long deadlineNanos, Runnable action, Executor executor) {
      super(action, null);
      this.deadlineNanos = deadlineNanos;
      this.executor = executor;
    }

    @Override
    public boolean cancel(boolean interrupts) {
      pending.remove(this);
      return super.cancel(false);
    }

    @Override
    protected void setException(Throwable thrown) {
      onFailure.accept(thrown);
      super.setException(thrown);
    }
  }
}
