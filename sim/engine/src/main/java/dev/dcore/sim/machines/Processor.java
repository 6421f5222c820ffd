package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.time.Event;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The thread scheduler of one simulated process. It runs ready threads in a random order that the
/// seed determines. Each thread runs until it blocks or is preempted, which is called a *turn*.
/// Every turn costs a little virtual time. Otherwise threads that keep waking each other would stop
/// the clock.
final class Processor extends Event {
  static final long TURN_NANOS = 5_000;

  /// The delay after a yield, which usually means that the thread is polling.
  private static final long YIELD_NANOS = 100_000;

  private final World world;

  /// Executes all simulated threads, one at a time, on a single real thread.
  private final Carrier carrier;

  private final EventQueue queue;

  /// Picks the next of the ready threads.
  Choice order;

  /// Called when a timer or an input wakes a thread while no other can run.
  Runnable onIdleWakeUp = () -> {};

  /// Called after a turn that leaves no thread ready.
  Runnable onIdle = () -> {};

  /// Returns how long to postpone the turn of a thread, or 0.
  ToLongFunction<SimThread> beforeTurn = _ -> 0;

  Consumer<SimThread> afterTurn = _ -> {};

  private final BooleanSupplier paused;
  private final LongSupplier extraTurnNanos;
  private final List<SimThread> ready = new ArrayList<>();

  /// The threads that are waiting out a delay after a yield, by thread number. Each value is a
  /// token that identifies the scheduled wake-up. Removing the entry cancels that wake-up.
  private final Map<Integer, Object> delayed = new TreeMap<>();

  /// The preempted threads that resume early if no thread is ready, with their deadlines.
  private final Map<SimThread, Long> overtaken =
      new TreeMap<>(Comparator.comparingInt(SimThread::number));

  /// The thread that must run next, as when it is in a system call that stops the whole process.
  private @Nullable SimThread exclusiveThread;

  private long lastTurnNanos;
  private boolean isInTurn;

  /// The number of the last turn in which a thread was interrupted, or -1 if there was none.
  private long interruptStep = -1;

  /// @param extraTurnNanos the extra cost of a turn, in nanoseconds
  Processor(World world, Choice order, BooleanSupplier paused, LongSupplier extraTurnNanos) {
    this.world = world;
    this.carrier = world.carrier();
    this.queue = world.simulation().queue();
    this.order = order;
    this.paused = paused;
    this.extraTurnNanos = extraTurnNanos;
  }

  void ready(SimThread thread, boolean yielded) {
    if (yielded) {
      SimThread.Delay delay = thread.takeDelay();
      if (delay != null && delay.nanos() == SimThread.Delay.UNTIL_READY) {
        return;
      }
      exclusiveThread = delay != null && delay.exclusive() ? thread : exclusiveThread;
      enqueueAfter(delay == null ? YIELD_NANOS : delay.nanos(), thread);
    } else {
      if (!isInTurn && !hasRunnableThread()) {
        onIdleWakeUp.run();
      }
      enqueue(thread);
    }
  }

  private void enqueueAfter(long nanos, SimThread thread) {
    Object token = new Object();
    delayed.put(thread.number(), token);
    queue.in(
        nanos,
        () -> {
          if (delayed.remove(thread.number(), token)) {
            enqueue(thread);
          }
        });
  }

  private void enqueue(SimThread thread) {
    overtaken.remove(thread);
    ready.add(thread);
    if (thread.thread().isInterrupted()) {
      onInterrupt();
    }
    wake();
  }

  /// Ends a preemption after this time, or before it if no other thread is ready.
  void resumeSoon(SimThread thread, long nanos) {
    if (delayed.containsKey(thread.number())) {
      enqueueAfter(nanos, thread);
      resumeWhenIdle(thread, queue.nowNanos() + nanos);
    }
  }

  /// Gives the next turn to a thread that is waiting out a delay.
  void runNext(SimThread thread) {
    if (delayed.remove(thread.number()) != null) {
      exclusiveThread = thread;
      enqueue(thread);
    }
  }

  /// Cancels the next turn of a thread that has yielded.
  void withdraw(SimThread thread) {
    delayed.remove(thread.number());
    overtaken.remove(thread);
    ready.remove(thread);
  }

  /// Lets the running thread, which is about to be preempted, resume before its deadline if no
  /// other thread is ready.
  void resumeWhenIdle(SimThread thread, long deadlineNanos) {
    overtaken.put(thread, deadlineNanos);
    world.grantTurns(1);
  }

  /// Whether a thread other than the running one could run now.
  boolean hasRunnableThread() {
    return !ready.isEmpty() || !overtaken.isEmpty();
  }

  /// How many threads are waiting out a delay.
  int delayedCount() {
    return delayed.size();
  }

  /// Whether a fault makes each turn take longer. Extra turns would then intensify that fault.
  boolean isSlow() {
    return extraTurnNanos.getAsLong() > 0;
  }

  /// Resumes the overtaken threads that have the earliest deadline.
  private void resumeOvertaken() {
    Long earliest = Collections.min(overtaken.values());
    for (SimThread thread : List.copyOf(overtaken.keySet())) {
      if (overtaken.remove(thread, earliest) && delayed.remove(thread.number()) != null) {
        ready.add(thread);
      }
    }
  }

  /// Sorts the ready threads if several were interrupted in one turn. A thread pool interrupts its
  /// workers in identity hash order, which differs between runs and must not affect the schedule.
  private void onInterrupt() {
    if (interruptStep == carrier.steps()) {
      ready.sort(Comparator.comparingInt(SimThread::number));
    }
    interruptStep = carrier.steps();
  }

  /// Schedules the next turn if a thread is ready. Must also be called when a paused process
  /// resumes.
  void wake() {
    if (!scheduled() && !ready.isEmpty()) {
      queue.in(TURN_NANOS + extraTurnNanos.getAsLong(), this);
    }
  }

  /// Whether any thread can continue without being woken.
  boolean hasWork() {
    return !ready.isEmpty() || !delayed.isEmpty();
  }

  /// Returns how long the process has had no ready thread.
  long idleNanos() {
    return ready.isEmpty() ? queue.nowNanos() - lastTurnNanos : 0;
  }

  @Override
  protected void run() {
    if (paused.getAsBoolean() || ready.isEmpty()) {
      return;
    }
    SimThread next = exclusiveThread;
    if (next == null || next.isFrozen()) {
      next = ready.remove(ready.size() == 1 ? 0 : order.below(ready.size()));
    } else if (!ready.remove(next)) {
      return;
    }
    exclusiveThread = null;
    long postponedNanos = beforeTurn.applyAsLong(next);
    if (postponedNanos > 0) {
      enqueueAfter(postponedNanos, next);
      wake();
      return;
    }
    lastTurnNanos = queue.nowNanos();
    world.onTurn(next);
    isInTurn = true;
    carrier.step(next);
    isInTurn = false;
    world.programFaults().afterTurn(next);
    afterTurn.accept(next);
    if (ready.isEmpty() && !overtaken.isEmpty()) {
      resumeOvertaken();
    }
    if (ready.isEmpty()) {
      onIdle.run();
    }
    wake();
  }
}
