package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Locking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps a simulated run from hanging when a thread blocks inside one of the program's own class
/// loaders. To do so, it tracks the class loads in progress.
///
/// All threads of a run are virtual, and share one real thread, the *carrier*. When the JVM calls a
/// loader, the virtual thread is *pinned*: it cannot leave the real thread. If it blocked on a
/// monitor, the whole run would stop. Instead, this class parks the thread until the monitor is
/// free. While it is parked, the simulator can continue the run on another real thread ([Relief]).
/// If the monitor's owner was [preempted][PreemptedThreads], the simulator can also resume that
/// owner early.
///
/// `carrier.delay` returns false for a pinned thread, so this class calls it to detect pinning.
@SuppressWarnings("ReferenceEquality") // Monitors and threads have identity.
public final class Loads {
  private static final long PAUSE_NANOS_MIN = 50_000;
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

  /// Other threads are postponed during a class load, but only for this long. A load that takes
  /// longer may be waiting for one of those threads.
  private static final long HOLD_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /// A loader that passes this many preemption points without a thread switch may be spinning on a
  /// lock, so it is paused to let other threads run. A preemption point is a place where the
  /// simulator may switch threads.
  private static final int SPINS_MAX = 100_000;

  /// The maximum number of such pauses in a run. After that, a spinning loader is no longer paused,
  /// and is reported as an endless loop.
  private static final int SPIN_PAUSES_MAX = 2_000;

  private static final long SPIN_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  /// A call to `loadClass` that is in progress.
  ///
  /// @param receiver the object on which it was called. This need not be a class loader, because
  ///   any class may have a method of that name
  record Load(SimThread thread, Object receiver, long startNanos) {}

  /// The blocker of a thread that is parked until a monitor is free.
  @SuppressWarnings("serial") // Never serialized.
  static final class Wait extends AbstractOwnableSynchronizer {
    private final SimThread thread;
    final Object monitor;

    private Wait(SimThread thread, Object monitor) {
      this.thread = thread;
      this.monitor = monitor;
    }

    static @Nullable Wait of(SimThread thread) {
      return LockSupport.getBlocker(thread.virtual) instanceof Wait it ? it : null;
    }

    @Nullable SimThread owner() {
      SimThread owner = thread.carrier.loads.ownerOf(monitor, thread);
      setExclusiveOwnerThread(owner == null ? null : owner.virtual);
      return owner;
    }
  }

  private final Carrier carrier;
  private final List<Load> loads = new ArrayList<>();
  private long spinStep;
  private int spins;
  private int spinPauses;

  Loads(Carrier carrier) {
    this.carrier = carrier;
  }

  public void enter(SimThread thread, Object receiver) {
    if (Lineage.isSerial(receiver)) {
      await(thread, receiver, false);
    }
    spins = 0;
    loads.add(new Load(thread, receiver, thread.home.nanoTime()));
  }

  public void exit(SimThread thread) {
    for (int i = loads.size() - 1; i >= 0; i--) {
      if (loads.get(i).thread == thread) {
        loads.remove(i);
        return;
      }
    }
  }

  /// Whether the thread is inside a class loader.
  boolean includes(@Nullable SimThread thread) {
    for (int i = 0; i < loads.size(); i++) {
      if (loads.get(i).thread == thread && loads.get(i).receiver instanceof ClassLoader) {
        return true;
      }
    }
    return false;
  }

  /// Handles a preemption point if the thread is inside a class loader, and returns whether it did.
  /// Normal preemption is disabled there, and the thread is paused only if it seems to be spinning.
  boolean handlePreemptionPoint(SimThread thread) {
    if (!includes(thread)) {
      return false;
    }
    spins = spinStep == carrier.steps() ? spins + 1 : 1;
    spinStep = carrier.steps();
    if (spins == SPINS_MAX && spinPauses++ < SPIN_PAUSES_MAX && !SharedState.initializesClass()) {
      pause(thread, this, SPIN_PAUSE_NANOS);
    }
    return true;
  }

  /// Returns when the calling thread can enter the monitor, or can safely block at it.
  public void awaitMonitor(@Nullable Object monitor) {
    SimThread thread = loads.isEmpty() ? null : carrier.running();
    if (thread != null && monitor != null) {
      boolean isLoaderLocked = loaderLockOwner(monitor, thread) != null;
      if (isLoaderLocked || includes(thread)) {
        await(thread, monitor, isLoaderLocked);
      }
    }
  }

  /// Fails the run if a pinned thread calls `Object.wait` without a timeout in a class loader. The
  /// wait would block the real thread, so no other thread could run and notify it.
  void beforeEndlessWait(SimThread thread, Object monitor) {
    if (includes(thread)
        && carrier.where() == Where.THREAD
        && Thread.holdsLock(monitor)
        && !thread.virtual.isInterrupted()
        && !carrier.delay(1, false)) {
      throw carrier.refuse(
          "calls Object.wait in a class loader that the JVM has called, where the simulator cannot"
              + " switch threads: use a Condition, or load the class beforehand");
    }
  }

  /// Explains how a loader may have blocked the running thread, or returns an empty string. Called
  /// from outside a stalled run.
  String explainStall(SimThread running) {
    for (Load load : new ArrayList<>(loads)) {
      if (load != null && load.thread.pin != null && load.thread.home == running.home) {
        return "It may need a class that the JVM is verifying on the thread \""
            + load.thread.name()
            + "\", whose class loader is blocked. The simulator cannot switch threads there:"
            + " initialize that class beforehand.";
      }
    }
    return "";
  }

  /// Calls [#awaitMonitor] for each monitor that another thread holds and that matches `needed`.
  public void awaitMonitors(Predicate<@Nullable Object> needed) {
    for (SimThread other : carrier.threads()) {
      if (other != carrier.running()) {
        for (Object monitor : other.locking().held()) {
          if (needed.test(monitor)) {
            awaitMonitor(monitor);
          }
        }
      }
    }
  }

  /// Parks until the monitor is free.
  ///
  /// @param always whether to park even if the thread is not pinned
  private void await(SimThread thread, Object monitor, boolean always) {
    if (carrier.where() != Where.THREAD
        || ownerOf(monitor, thread) == null
        || (!always && carrier.delay(1, false))) {
      return;
    }
    Wait wait = new Wait(thread, monitor);
    long startNanos = thread.home.nanoTime();
    while (wait.owner() != null) {
      pause(thread, wait, pauseNanos(thread.home.nanoTime() - startNanos));
    }
  }

  private static void pause(SimThread thread, Object blocker, long nanos) {
    boolean interrupted = Thread.interrupted();
    boolean _ = Internals.takePermit(thread.virtual);
    thread.blocked = null;
    LockSupport.parkNanos(blocker, nanos);
    LockSupport.unpark(thread.virtual); // Restore any park permit that the wait consumed.
    if (interrupted) {
      thread.virtual.interrupt();
    }
  }

  private static long pauseNanos(long waitedNanos) {
    return Math.clamp(waitedNanos / 4, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
  }

  private @Nullable SimThread ownerOf(Object monitor, SimThread waiter) {
    if (Locking.mayBeHeld(monitor)) {
      if (waiter == carrier.running() && Thread.holdsLock(monitor)) {
        return null;
      }
      for (SimThread other : carrier.threads()) {
        if (other != waiter && other.locking().holds(monitor) && !waitsOn(other, monitor)) {
          return other;
        }
      }
    }
    return loaderLockOwner(monitor, waiter);
  }

  private static boolean waitsOn(SimThread thread, Object monitor) {
    return thread.lastWait == monitor && thread.locking().isInWait();
  }

  /// Returns another thread that is pinned inside this loader, if the loader is [not parallel
  /// capable][Lineage]. In a real JVM, that thread would hold the loader's lock.
  private @Nullable SimThread loaderLockOwner(Object loader, SimThread waiter) {
    for (int i = 0; i < loads.size(); i++) {
      Load load = loads.get(i);
      if (load.receiver == loader
          && load.thread != waiter
          && load.thread.pin != null
          && Lineage.isSerial(loader)) {
        return load.thread;
      }
    }
    return null;
  }

  /// Postpones the thread if another thread of its process is pinned in a class loader, and returns
  /// whether it did so. The JVM may be verifying a class on the pinned thread, and then holds an
  /// internal lock. If this thread blocked on that lock, the simulator could not intercept the
  /// wait, and the run would hang. The thread is not postponed if the loader may be waiting for it.
  boolean postponeIfLoading(SimThread thread) {
    long waitedNanos = -1;
    for (int i = 0; i < loads.size() && !thread.boosted && !carrier.isOver(); i++) {
      Load load = loads.get(i);
      if (load.thread.pin != null && load.thread.home == thread.home) {
        waitedNanos = thread.home.nanoTime() - load.startNanos;
        if (waitedNanos > HOLD_NANOS_MAX || mayAwait(load.thread, thread)) {
          return false;
        }
      }
    }
    if (waitedNanos >= 0) {
      thread.delay = new SimThread.Delay(pauseNanos(waitedNanos), false);
      thread.home.ready(thread, true);
    }
    return waitedNanos >= 0;
  }

  /// Returns whether `first` may be waiting for `other`, directly or through a chain of lock
  /// owners.
  private boolean mayAwait(SimThread first, SimThread other) {
    List<SimThread> path = new ArrayList<>();
    for (SimThread next = first; next != null && !path.contains(next); ) {
      path.add(next);
      Wait wait = Wait.of(next);
      Object blocker = LockSupport.getBlocker(next.virtual);
      next = wait != null ? wait.owner() : Deadlocks.ownerOf(blocker, carrier);
    }
    // If the chain ends in a wait that has no known owner, any thread may be needed to end it.
    SimThread last = path.getLast();
    Object blocker = LockSupport.getBlocker(last.virtual);
    boolean isWoken = last.pin != null ? last.pin.woken : last.continuation != null;
    boolean waitsForUnknownThread =
        blocker == this
            || (blocker != null && blocker.getClass().getName().startsWith("java.util.concurrent."))
            || (last.pin == null && (last.blocked != null || last.locking().isInWait()));
    return path.contains(other) || (waitsForUnknownThread && !isWoken);
  }
}
