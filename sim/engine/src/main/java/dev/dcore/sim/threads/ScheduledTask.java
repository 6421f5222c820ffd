package dev.dcore.sim.threads;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A task that `main` has handed to one of the JDK's schedulers.
///
/// Its state is read from the JDK's fields, because the public methods take locks or read the
/// clock, which would change the run.
///
/// @param caller the call that scheduled the task
/// @param deadlineNanos when it is first due, on the clock of `main`
/// @param isPending whether the task still waits for its first execution
public record ScheduledTask(
    StackWalker.StackFrame caller, long deadlineNanos, BooleanSupplier isPending) {
  private static final String POOL_TASK =
      "java.util.concurrent.ScheduledThreadPoolExecutor$ScheduledFutureTask";
  private static final Field POOL_DEADLINE = Privates.field(POOL_TASK, "time");

  /// Negative once the task has left its pool's queue.
  private static final Field POOL_POSITION = Privates.field(POOL_TASK, "heapIndex");

  private static final Field TIMER_DEADLINE =
      Privates.field("java.util.TimerTask", "nextExecutionTime");
  private static final Field TIMER_STATE = Privates.field("java.util.TimerTask", "state");
  private static final int TIMER_STATE_SCHEDULED = 1;
  private static final Field TIMER_IS_OPEN =
      Privates.field("java.util.TimerThread", "newTasksMayBeScheduled");

  /// What a `ForkJoinPool` adds to the clock's reading in its deadlines.
  private static final Field FORK_JOIN_OFFSET =
      Privates.field("java.util.concurrent.DelayScheduler", "nanoTimeOffset");

  /// Tasks that have run are forgotten whenever the list reaches a multiple of this size.
  private static final int PRUNING_SIZE = 1_024;

  static void onPool(Carrier carrier, Object task) {
    if (task.getClass() == POOL_DEADLINE.getDeclaringClass()) {
      Object deadline = Privates.get(POOL_DEADLINE, task);
      add(
          carrier,
          _ -> (Long) Objects.requireNonNull(deadline),
          () ->
              !((Future<?>) task).isDone()
                  && has(task, POOL_DEADLINE, deadline)
                  && !has(task, POOL_POSITION, -1));
    }
  }

  static void onForkJoinPool(Carrier carrier, Future<?> task) {
    Object deadline = Privates.get(ForkJoinHooks.DEADLINE, task);
    add(
        carrier,
        _ ->
            (Long) Objects.requireNonNull(deadline)
                - (Long) Objects.requireNonNull(Privates.get(FORK_JOIN_OFFSET, null)),
        () -> !task.isDone() && has(task, ForkJoinHooks.DEADLINE, deadline));
  }

  static void onTimer(Carrier carrier, Timer timer, @Nullable TimerTask task, long deadline) {
    if (task != null && Privates.get(ThreadHooks.THREAD_OF_TIMER, timer) instanceof Thread thread) {
      add(
          carrier,
          home -> home.nanoTime() + MILLISECONDS.toNanos(deadline - home.now().toEpochMilli()),
          () ->
              has(task, TIMER_STATE, TIMER_STATE_SCHEDULED)
                  && has(task, TIMER_DEADLINE, deadline)
                  && has(thread, TIMER_IS_OPEN, true));
    }
  }

  private static boolean has(Object owner, Field field, @Nullable Object value) {
    return Objects.equals(Privates.get(field, owner), value);
  }

  private static void add(
      Carrier carrier, ToLongFunction<Home> deadline, BooleanSupplier isPending) {
    if (carrier.where() != Where.THREAD || !carrier.home().equals(carrier.mainHome())) {
      return;
    }
    List<ScheduledTask> tasks = carrier.scheduledTasks;
    if (tasks.size() % PRUNING_SIZE == 0) {
      var _ = carrier.really(() -> tasks.removeIf(each -> !each.isPending.getAsBoolean()));
    }
    StackWalker.StackFrame caller = carrier.really(Stacks::callerOfJdk);
    if (caller != null) {
      long nanos = carrier.really(() -> deadline.applyAsLong(carrier.home()));
      tasks.add(new ScheduledTask(caller, nanos, isPending));
    }
  }
}
