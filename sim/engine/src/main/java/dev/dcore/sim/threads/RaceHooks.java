package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.races.Access;
import dev.dcore.sim.threads.races.ThreadClock;
import java.lang.invoke.MutableCallSite;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// Passes the running thread's synchronization and accesses to the run's race detector. The hooks
/// without a [Patch] are called by the code that `loading.RaceProbes` inserts.
@SuppressWarnings("ReferenceEquality")
public final class RaceHooks {
  private static final String VIRTUAL = "java/lang/VirtualThread.";
  private static final String CALL_SITE = "java/lang/invoke/CallSite.";
  private static final String MUTABLE_SITE = "java/lang/invoke/MutableCallSite.";
  private static final String STAMPED = "java/util/concurrent/locks/StampedLock.";

  /// Stands for all memory outside the heap, which `Unsafe` addresses without an object.
  static final Object OFF_HEAP = new Object();

  static {
    // Load what this call needs now. A class loader enters monitors, so it would recurse in a hook.
    Object _ = ProcessMonitors.objectOf(OFF_HEAP);
  }

  private RaceHooks() {}

  static void raceAcquire(Carrier carrier, @Nullable Object object) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.acquire(object == null ? OFF_HEAP : object);
    }
  }

  static void raceRelease(Carrier carrier, @Nullable Object object) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.release(object == null ? OFF_HEAP : object);
    }
  }

  static void raceAcquireField(Carrier carrier, Object owner, String field) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.acquire(owner, field);
    }
  }

  static void raceReleaseField(Carrier carrier, Object owner, String field) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.release(owner, field);
    }
  }

  static void raceUpdate(Carrier carrier, @Nullable Object object) {
    raceAcquire(carrier, object);
    raceRelease(carrier, object);
  }

  /// Printing is not treated as synchronization, or adding a `printf` would hide a race. A program
  /// that locks a standard stream itself locks a substitute.
  public static void raceEnter(Carrier carrier, @Nullable Object monitor) {
    ThreadClock thread = carrier.runningClock();
    if (monitor != null && monitor != System.out && monitor != System.err && thread != null) {
      thread.enter(monitor, ProcessMonitors.objectOf(monitor));
    }
  }

  static void raceClassUsed(Carrier carrier, Object type) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.onClassUsed(type);
    }
  }

  static void raceLocked(Carrier carrier, boolean succeeded, Object lock) {
    ThreadClock thread = carrier.runningClock();
    if (succeeded && lock instanceof Lock && thread != null) {
      thread.onLocked(lock);
    }
  }

  static void raceUnlocked(Carrier carrier, Object lock) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.onUnlocked(lock);
    }
  }

  @Patch({VIRTUAL + "alive()", VIRTUAL + "isTerminated()", VIRTUAL + "threadState()"})
  static void followIfEnded(Carrier carrier, Thread other) {
    ThreadClock thread = carrier.runningClock();
    SimThread ended = Internals.simulated(other);
    if (thread != null && ended != null && ended.hasEndedIn(carrier)) {
      thread.follow(ended.clock);
    }
  }

  @Patch(VIRTUAL + "interrupt()")
  static void orderInterrupt(Carrier carrier, Thread other) {
    ThreadClock thread = carrier.runningClock();
    SimThread target = Internals.simulated(other);
    if (thread != null && target != null && target.carrier == carrier) {
      target.clock.follow(thread);
      thread.release(other);
    }
  }

  @Patch(VIRTUAL + "isInterrupted()")
  static void seeInterrupt(Carrier carrier, Thread other) {
    raceAcquire(carrier, other);
  }

  @Patch({CALL_SITE + "getTargetVolatile()", MUTABLE_SITE + "getTarget()"})
  static void raceGetTarget(Carrier carrier, Object site) {
    raceAcquire(carrier, site);
  }

  @Patch(CALL_SITE + "setTargetVolatile(Ljava/lang/invoke/MethodHandle;)")
  static void raceSetTarget(Carrier carrier, Object site) {
    raceRelease(carrier, site);
  }

  @Patch(MUTABLE_SITE + "syncAll([Ljava/lang/invoke/MutableCallSite;)")
  static void raceSyncTargets(Carrier carrier, MutableCallSite @Nullable [] sites) {
    for (int i = 0; sites != null && i < sites.length; i++) {
      raceRelease(carrier, sites[i]);
    }
  }

  @Patch("java/lang/ref/Reference.enqueue()")
  static void orderEnqueue(Carrier carrier, Object reference) {
    raceRelease(carrier, reference);
  }

  @Patch(STAMPED + "tryOptimisticRead()")
  static void beginOptimisticRead(Carrier carrier) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.beginOptimisticRead();
    }
  }

  @Patch({
    STAMPED + "validate(J)",
    STAMPED + "readLock()",
    STAMPED + "readLockInterruptibly()",
    STAMPED + "tryReadLock()",
    STAMPED + "tryReadLock(JLjava/util/concurrent/TimeUnit;)",
    STAMPED + "writeLock()",
    STAMPED + "writeLockInterruptibly()",
    STAMPED + "tryWriteLock()",
    STAMPED + "tryWriteLock(JLjava/util/concurrent/TimeUnit;)",
    STAMPED + "tryConvertToOptimisticRead(J)",
    STAMPED + "tryConvertToReadLock(J)",
    STAMPED + "tryConvertToWriteLock(J)"
  })
  static void endOptimisticRead(Carrier carrier) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.endOptimisticRead();
    }
  }

  // -------------------------------------------------------------------------------------- accesses

  static void raceField(
      Carrier carrier, @Nullable Object owner, String name, String site, int flags) {
    ThreadClock thread = checked(carrier, flags);
    if (owner != null && thread != null) {
      carrier.detector().onField(thread, owner, name, site, flags);
    }
  }

  static void raceElement(
      Carrier carrier, @Nullable Object array, int index, String site, int flags) {
    ThreadClock thread = checked(carrier, flags);
    if (array != null && thread != null && array.getClass().isArray()) {
      carrier.detector().onElement(thread, array, index, site, flags);
    }
  }

  static @Nullable Object raceCall(
      Carrier carrier, @Nullable Object receiver, @Nullable Object key, String site, int flags) {
    ThreadClock thread = checked(carrier, flags);
    return receiver != null && thread != null
        ? carrier.detector().beforeCall(thread, receiver, key, site, flags)
        : null;
  }

  static void raceReturn(Carrier carrier, @Nullable Object call) {
    ThreadClock thread = carrier.runningClock();
    if (call != null && thread != null) {
      carrier.detector().afterCall(thread, call);
    }
  }

  /// Returns the running thread's clock, or null inside a static initializer. An initializer
  /// happens before every use of its class, and most uses have no hook.
  static @Nullable ThreadClock checked(Carrier carrier, int flags) {
    SimThread thread = carrier.running();
    boolean writes = (flags & Access.WRITE) != 0;
    return thread == null || thread.isInitializing() || (writes && SharedState.initializesClass())
        ? null
        : carrier.runningClock();
  }
}
