package dev.dcore.sim.machines;

import dev.dcore.sim.machines.TestCalls.Call;
import dev.dcore.sim.threads.ScheduledTask;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Watches the timeouts of the code under test: the timed waits, parks and sleeps inside its calls,
/// and the tasks that it schedules. Those of the test itself are left out. It only reads, and must
/// be called outside the simulation, so that it cannot change a run.
final class PendingTimeouts {
  /// Each timeout costs a stack walk, so only a run's first ones are examined.
  private static final int EXAMINED_MAX = 200;

  /// A long run is not slowed down for longer than this many reads of a timeout's state.
  private static final int POLLS_MAX = 200_000;

  /// Periodic tasks would make the wait for a later deadline expensive.
  private static final long NANOS_MAX = Duration.ofMinutes(10).toNanos();

  /// @param number the timeout's position among those of the run
  /// @param waiter null for a scheduled task, which any thread may run
  /// @param call the call that handles its expiry
  record Timeout(
      int number,
      long deadlineNanos,
      @Nullable SimThread waiter,
      Call call,
      String name,
      BooleanSupplier isPending) {}

  private final Incarnation process;
  private final TestCalls calls;
  private final List<Timeout> pending = new ArrayList<>();
  private @Nullable ScheduledTask lastTask;
  private int examined;
  private int count;
  private int polls;

  PendingTimeouts(Incarnation process, TestCalls calls) {
    this.process = process;
    this.calls = calls;
  }

  Optional<Timeout> find(int number) {
    return pending.stream().filter(each -> each.number == number).findFirst();
  }

  /// Called after a turn in which the thread has set a timer.
  void onTimer(SimThread thread, long delayNanos) {
    BooleanSupplier waits = () -> thread.thread().getState() == Thread.State.TIMED_WAITING;
    if (waits.getAsBoolean() && examines(delayNanos)) {
      long deadline = process.nanoTime() + delayNanos;
      Optional<Call> call = calls.of(thread);
      if (call.isPresent()) {
        String name = "the wait at " + Stacks.line(thread.stack()) + " times out";
        pending.add(new Timeout(count++, deadline, thread, call.get(), name, waits));
      }
    }
  }

  /// Whether a poll would find nothing. It is cheap enough for every preemption point.
  boolean isIdle() {
    return pending.isEmpty() && !hasNewTask();
  }

  @SuppressWarnings("ReferenceEquality") // A record's equality would compare stack frames.
  private boolean hasNewTask() {
    List<ScheduledTask> tasks = process.world.carrier().scheduledTasks;
    return !tasks.isEmpty() && tasks.getLast() != lastTask;
  }

  /// Returns the timeouts that were cancelled or cut short since the last call.
  List<Timeout> poll() {
    if (hasNewTask()) {
      lastTask = process.world.carrier().scheduledTasks.getLast();
      onTask(lastTask);
    }
    polls += pending.size();
    List<Timeout> ended = new ArrayList<>();
    for (int i = pending.size() - 1; i >= 0; i--) {
      Timeout timeout = pending.get(i);
      if (polls > POLLS_MAX || timeout.deadlineNanos <= process.nanoTime()) {
        pending.remove(i);
      } else if (!timeout.isPending.getAsBoolean()) {
        ended.add(pending.remove(i));
      }
    }
    return ended;
  }

  private void onTask(ScheduledTask task) {
    if (examines(task.deadlineNanos() - process.nanoTime())) {
      StackTraceElement caller = task.caller().toStackTraceElement();
      if (calls.isUnderTest(caller)) {
        String name = "the task scheduled at " + Stacks.lineOf(caller) + " is due";
        pending.add(
            new Timeout(
                count++, task.deadlineNanos(), null, Call.BACKGROUND, name, task.isPending()));
      }
    }
  }

  private boolean examines(long delayNanos) {
    return delayNanos > 0 && delayNanos <= NANOS_MAX && examined++ < EXAMINED_MAX;
  }
}
