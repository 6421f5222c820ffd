package dev.dcore.sim.machines;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.RunOver;
import dev.dcore.sim.threads.SimThread;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/// A node's event loop, running on a simulated thread.
final class SimLoop implements Loop {
  private static final Duration STOP_MAX = Duration.ofSeconds(6);

  /// The loop yields after this many tasks, so that virtual time passes even if it never goes idle.
  private static final int TASKS_MAX = 1_000;

  /// Less work is waited for later, together with more, which makes the simulation faster.
  private static final long WAIT_NANOS_MIN = 500_000;

  /// The current lifetime of the simulated process that owns this loop.
  private final Incarnation incarnation;

  private final Thread thread;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private int paidTasks;
  private boolean idle;
  private boolean stopping;
  private boolean stopped;

  SimLoop(Incarnation incarnation, String name) {
    this.incarnation = incarnation;
    SimThread spawned = incarnation.spawn(name, this::run);
    this.thread = spawned.thread();
    // Any task may depend on another node's, through a message.
    spawned.clock.attach(Order.MACHINES);
  }

  @SuppressWarnings("ThreadPriorityCheck")
  private void run() {
    int tasksSinceIdle = 0;
    while (!stopping || !tasks.isEmpty()) {
      Runnable task = tasks.poll();
      if (task == null) {
        idle = true;
        // Clear the interrupt status, or `park` would return at once.
        boolean _ = Thread.interrupted();
        LockSupport.park(this);
        idle = false;
        tasksSinceIdle = 0;
      } else {
        awaitCpu();
        run(task);
        if (++tasksSinceIdle % TASKS_MAX == 0) {
          Thread.yield();
        }
      }
    }
    stopped = true;
  }

  /// Under a CPU limit, waits for the work that has been charged, which pays for all queued tasks.
  private void awaitCpu() {
    if (paidTasks > 0) {
      paidTasks--;
      return;
    }
    long nanos = incarnation.starvedNanos();
    if (nanos >= WAIT_NANOS_MIN) {
      paidTasks = tasks.size();
      LockSupport.parkNanos(this, nanos);
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RunOver over) {
      throw over;
    } catch (RuntimeException | Error e) {
      incarnation.failed(e);
    }
  }

  private void wake() {
    if (idle) {
      idle = false;
      LockSupport.unpark(thread);
    }
  }

  /// Queues a task. Returns false if the loop has stopped or the simulation has ended.
  @Override
  public boolean later(Runnable task, boolean wakes) {
    if (stopped || incarnation.world.carrier().isOver()) {
      return false;
    }
    Order.release(Order.MACHINES);
    tasks.add(task);
    wake();
    return true;
  }

  @Override
  public Future<?> schedule(long delayNanos, Runnable task) {
    if (stopped) {
      throw new RejectedExecutionException("the loop has ended");
    }
    Order.release(Order.MACHINES);
    return incarnation.timers.schedule(delayNanos, task, this::later);
  }

  @Override
  public long nanoTime() {
    return incarnation.nanoTime();
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread().equals(thread);
  }

  @Override
  public void stop() {
    Order.release(Order.MACHINES);
    stopping = true;
    wake();
  }

  @Override
  public boolean awaitStopped() throws InterruptedException {
    return thread.join(STOP_MAX);
  }
}
