package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.patching.Patch;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// When a program starts a platform thread, the simulator runs a virtual thread in its place,
/// called its *stand-in*. The hooks in this class make the two look like one thread. A hook runs at
/// the start of the JDK method that its [Patch] annotation names, and returns null to let that
/// method continue.
///
/// Programs and `java.util.concurrent` see only the platform thread (see
/// [dev.dcore.sim.threads.patching.Redirects]), which is stored in `SimThread.known`. Parking,
/// thread-locals and I/O see only the stand-in.
// Only generated code calls hooks. A hook must declare all parameters up to the last that it uses.
@SuppressWarnings({"ReferenceEquality", "UnusedVariable"})
final class StandInHooks {
  private static final String PARKING = "java/util/concurrent/locks/LockSupport";

  private static final Memory MEMORY = Memory.raw();
  private static final long ID = offset("tid");
  private static final long NAME = offset("name");
  private static final long LOCALS = offset("threadLocals");
  private static final long INHERITED_LOCALS = offset("inheritableThreadLocals");

  private StandInHooks() {}

  private static long offset(String field) {
    return MEMORY.objectFieldOffset(Thread.class, field);
  }

  /// Forwards an unpark to the stand-in. It does so even if the caller is a thread outside the
  /// simulation. Such a call is an error, and forwarding it lets the simulator fail the run and
  /// report the caller's source line.
  @Patch(
      value = "jdk/internal/misc/Unsafe.unpark(Ljava/lang/Object;)",
      callsIn = {PARKING, ForkJoinHooks.POOL, ForkJoinHooks.DELAYS})
  static @Nullable Object wakeStandIn(Thread carrier, Object unsafe, @Nullable Object parked) {
    Thread actual = parked instanceof Thread thread ? SimThread.actual(thread) : null;
    if (actual == parked) {
      return null;
    }
    LockSupport.unpark(actual);
    return Patch.DONE;
  }

  @Patch(PARKING + ".getBlocker(Ljava/lang/Thread;)")
  static @Nullable Object blockerOfStandIn(Carrier carrier, Thread thread) {
    Thread actual = SimThread.actual(Objects.requireNonNull(thread));
    return actual == thread ? null : LockSupport.getBlocker(actual);
  }

  @Patch("java/lang/Thread.setName(Ljava/lang/String;)")
  static @Nullable Object renameStandIn(Thread carrier, Thread thread, @Nullable String name) {
    SimThread simulated = Internals.simulated(SimThread.actual(thread));
    if (simulated == null || name == null) {
      return null;
    }
    simulated.plainName = name;
    MEMORY.putReference(simulated.virtual, NAME, simulated.nameForDebugger());
    return thread == simulated.virtual ? Patch.DONE : null;
  }

  /// Returns the name that the program gave the thread. The real name has the machine's name as a
  /// prefix, for the benefit of debuggers.
  @Patch("java/lang/Thread.getName()")
  static @Nullable String nameWithoutMachine(Thread carrier, Thread thread) {
    SimThread simulated = Internals.simulated(thread);
    return simulated == null ? null : Objects.requireNonNullElse(simulated.plainName, "");
  }

  /// Makes an interrupted `sleep` throw with the same message as on a platform thread. Nothing else
  /// is affected, because `sleep` is the only method of `VirtualThread` that calls
  /// `getAndClearInterrupt`.
  @Patch(
      value = "java/lang/VirtualThread.getAndClearInterrupt()",
      callsIn = "java/lang/VirtualThread")
  static @Nullable Boolean interruptSleep(Carrier carrier, Thread thread)
      throws InterruptedException {
    SimThread simulated = thread.isInterrupted() ? Internals.simulated(thread) : null;
    if (simulated != null && simulated.isStandIn() && Thread.interrupted()) {
      throw new InterruptedException("sleep interrupted");
    }
    return null;
  }

  static void clearThreadLocals() {
    MEMORY.putReference(Thread.currentThread(), LOCALS, null);
    MEMORY.putReference(Thread.currentThread(), INHERITED_LOCALS, null);
  }

  /// Returns the thread's ID within its simulated process. This hook handles the calls that
  /// [dev.dcore.sim.threads.patching.Redirects] misses: calls inside the JDK, and calls on a
  /// subclass of `Thread`.
  @Patch("java/lang/Thread.threadId()")
  static @Nullable Long idInProcess(Carrier carrier, Thread thread) {
    OwnJvm jvm = thread.isVirtual() || Carrier.of(thread) != null ? null : OwnJvm.current(carrier);
    return jvm == null ? null : jvm.idOf(thread);
  }

  /// Returns the real thread ID. Read locks identify their holders by ID, and per-process IDs could
  /// collide.
  @Patch(PARKING + ".getThreadId(Ljava/lang/Thread;)")
  static Long idOfReader(Carrier carrier, Thread thread) {
    return MEMORY.getLong(thread, ID);
  }

  // -------------------------------------------------------------------- what a new thread inherits

  @Patch("java/lang/Thread.getPriority()")
  static @Nullable Integer priorityOfStandIn(Carrier carrier, Thread thread) {
    SimThread simulated = carrier.where() == Where.VISIT ? null : Internals.simulated(thread);
    return simulated != null && simulated.isStandIn() ? simulated.known.getPriority() : null;
  }

  /// Returns the thread's group within its simulated process. While the simulator is *visiting* a
  /// process, that is, running code on its behalf, the caller is in that process's main group.
  @Patch("java/lang/Thread.getThreadGroup()")
  static @Nullable ThreadGroup groupInProcess(Carrier carrier, Thread thread) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    } else if (carrier.where() == Where.VISIT && thread == Thread.currentThread()) {
      return PlatformThreads.of(carrier).main;
    }
    SimThread simulated = Internals.simulated(thread);
    if (simulated == null || Internals.state(thread) == Internals.TERMINATED) {
      return null;
    } else if (simulated.isStandIn()) {
      return simulated.known.getThreadGroup();
    }
    PlatformThreads threads = carrier.platformThreads(simulated.home);
    return simulated.isListed() ? threads.main : threads.ofVirtualThreads;
  }

  /// Supplies the context class loader for a thread that does not inherit one. The thread gets the
  /// simulated program's loader instead of the real system class loader.
  @Patch(
      value = "java/lang/ClassLoader.getSystemClassLoader()",
      callsIn = {
        "java/lang/Thread",
        ForkJoinHooks.POOL,
        ForkJoinHooks.WORKER,
        ForkJoinHooks.COMMON_WORKER
      })
  static @Nullable ClassLoader loaderOfProgram(Carrier carrier) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    OwnJvm jvm = carrier.home().jvm();
    if (jvm != null) {
      return jvm.loader();
    }
    List<SimThread> testThreads = PlatformThreads.of(carrier).live;
    return testThreads.isEmpty() ? null : testThreads.getFirst().known.getContextClassLoader();
  }

  /// Treats an exception that reaches the root thread group as unhandled.
  @Patch("java/lang/ThreadGroup.uncaughtException(Ljava/lang/Thread;Ljava/lang/Throwable;)")
  static @Nullable Object uncaughtInGroup(
      Carrier carrier, ThreadGroup group, Thread thread, Throwable thrown) {
    SimThread running = carrier.running();
    if (running == null || !running.dying || group.getParent() != null) {
      return null;
    }
    running.onUnhandled(thrown);
    return Patch.DONE;
  }
}
