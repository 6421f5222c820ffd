package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.races.ThreadClock;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hooks in JDK methods that put all threads of a simulated run under the simulator's control.
///
/// Every thread becomes a virtual thread whose timers use virtual time. All of them execute on the
/// run's *carrier*, a single real thread. When the program starts a platform thread, a virtual
/// thread called its *stand-in* runs instead.
///
/// A hook returns null to let the JDK method run as usual. Any other result, including
/// `Patch.DONE`, replaces the method. See [Patch].
// Hooks are called only by generated code, which passes arguments by position. A hook must
// therefore declare unused parameters if they precede one that it needs.
@SuppressWarnings({"ReferenceEquality", "UnusedVariable", "DoNotCallSuggester"})
final class ThreadHooks {
  private static final String TREE_BIN = "java/util/concurrent/ConcurrentHashMap$TreeBin";
  static final Field THREAD_OF_TIMER = Privates.field("java.util.Timer", "thread");

  /// The thread pools that have started a worker in any run, identified by their `ThreadContainer`.
  private static final List<WeakReference<Object>> USED_POOLS = new ArrayList<>();

  private ThreadHooks() {}

  @Patch(
      "java/lang/ThreadBuilders.newVirtualThread(Ljava/util/concurrent/Executor;Ljava/lang/String;ILjava/lang/Runnable;)")
  static Thread newVirtualThread(
      Carrier carrier,
      @Nullable Executor scheduler,
      @Nullable String name,
      int characteristics,
      Runnable task) {
    return SharedState.isSimulated(carrier)
        ? new SimThread(carrier, null, null, name, characteristics, task).virtual
        : Internals.newThread(Internals.DEFAULT_SCHEDULER, name, characteristics, task);
  }

  @Patch("java/lang/VirtualThread.schedule(Ljava/lang/Runnable;JLjava/util/concurrent/TimeUnit;)")
  static @Nullable Future<?> schedule(
      Carrier carrier, Thread thread, Runnable action, long delay, TimeUnit unit) {
    SimThread simulated = Internals.simulated(thread);
    if (simulated == null) {
      return null;
    }
    return carrier.isOver()
        ? new CompletableFuture<>()
        : simulated.home.schedule(unit.toNanos(delay), action);
  }

  @Patch(
      value = {
        "java/lang/VirtualThread.park()",
        "java/lang/VirtualThread.parkNanos(J)",
        "java/lang/VirtualThread.tryYield()"
      },
      alsoAtEnd = true)
  static void block(Carrier carrier) {
    ThreadClock clock = carrier.runningClock();
    if (clock != null) {
      clock.releaseLeftMonitors();
    }
    // If the run is over, end the calling thread.
    carrier.unwindIfOver();
  }

  /// Called by `Object.wait` when it is interrupted.
  @Patch("java/lang/VirtualThread.getAndClearInterrupt()")
  static void interrupted(Carrier carrier) {
    carrier.unwindIfWaitIsOver();
  }

  /// Handles a thread that parks while a native frame pins it to the carrier. If a preempted thread
  /// holds the awaited lock, that thread is resumed early. Otherwise another real thread takes over
  /// the simulation, or the run fails if that is not safe.
  @Patch("java/lang/VirtualThread.parkOnCarrierThread(ZJ)")
  static Object blockPinned(Carrier carrier, Thread thread, boolean timed, long nanos) {
    SimThread owner = Deadlocks.ownerOf(LockSupport.getBlocker(thread), carrier);
    if (owner != null && owner.isPreempted() && !owner.frozen && !carrier.isOver()) {
      carrier.preempted.boost(owner);
      return Patch.DONE;
    } else if (OwnJvm.current(carrier) == null
        && (!carrier.loads.includes(carrier.running()) || SharedState.initializesClass())) {
      throw carrier.refusePinned();
    }
    carrier.parkPinned(timed ? Math.max(1, nanos) : 0);
    return Patch.DONE;
  }

  @Patch("java/lang/VirtualThread.unpark(Z)" + Patch.OR + "java/lang/VirtualThread.unpark()")
  static void unparkPinned(Carrier carrier, Thread thread) {
    SimThread simulated = Internals.simulated(thread);
    if (simulated != null && simulated.carrier == carrier) {
      carrier.unparkPinned(simulated);
    }
  }

  /// If the simulator aborted a class's initializer in an earlier run, fails this run with the same
  /// message. The JVM never retries an initializer, and would only throw `NoClassDefFoundError`.
  @Patch("java/lang/Throwable.initCause(Ljava/lang/Throwable;)")
  static void uninitialized(Carrier carrier, Throwable thrown, @Nullable Throwable cause) {
    if (thrown instanceof NoClassDefFoundError
        && cause instanceof ExceptionInInitializerError saved) {
      String why = RunOver.whyIn(saved);
      if (why != null) {
        throw carrier.unwindFor(why);
      }
    }
  }

  /// Drops the JVM's nondeterministic wake-up of a thread that is blocked on a monitor. See
  /// [Monitors].
  @Patch("java/lang/VirtualThread.unblock()")
  static @Nullable Object unblock(Thread carrier, Thread thread) {
    SimThread simulated = Internals.simulated(thread);
    return simulated != null && simulated.carrier != Carrier.of(carrier) ? Patch.DONE : null;
  }

  /// If a thread outside this run holds the lock, waits for it in real time. This can happen with a
  /// logger's lock, for example. See [Monitors#step].
  @Patch("java/util/concurrent/locks/ReentrantLock.lock()")
  static @Nullable Object lock(Carrier carrier, ReentrantLock lock) {
    if (lock.getClass() != ReentrantLock.class
        || lock.isFair()
        || carrier.where() == Where.EVENT_LOOP) {
      return null;
    }
    for (int tries = 0; !lock.tryLock(); tries++) {
      Thread owner = Internals.owner(lock);
      if (owner != null && belongsToRun(carrier, SimThread.actual(owner))) {
        return null;
      }
      if (tries == Monitors.TRIES_MAX) {
        throw carrier.refuse(Monitors.HELD_OUTSIDE);
      }
      Internals.parkCarrier(Monitors.TRY_PAUSE_NANOS);
    }
    return Patch.DONE;
  }

  /// Fails the run if it wakes a thread outside the run, other than by releasing a lock.
  @Patch("java/util/concurrent/locks/LockSupport.unpark(Ljava/lang/Thread;)")
  static @Nullable Object unpark(Carrier carrier, @Nullable Thread thread) {
    if (thread == null || belongsToRun(carrier, SimThread.actual(thread))) {
      return null;
    }
    if (SharedState.isSimulated(carrier) && thread.isAlive()) {
      StackTraceElement[] stack = Thread.currentThread().getStackTrace();
      boolean submitsWork =
          LockSupport.getBlocker(thread) instanceof Condition
              || Stream.of(stack).noneMatch(ThreadHooks::releasesLock);
      // Waking an asynchronous log appender is allowed, because it cannot affect the run.
      if (submitsWork && !Stacks.isLogging(stack)) {
        carrier.fail(
            Stacks.line(stack)
                + " hands work to the thread \""
                + thread.getName()
                + "\", which is outside the run: create that thread, or its pool, inside the run");
      }
    }
    return null;
  }

  /// Makes a writer to a `ConcurrentHashMap` tree bin poll in real time instead of parking. The
  /// writer waits for readers, which may belong to other runs.
  ///
  /// A tree bin is a bucket with many hash collisions. Such buckets occur in the JDK's tables of
  /// classes, because each run loads its own copy of a class, and all copies have the same hash.
  @Patch(
      value = "java/util/concurrent/locks/LockSupport.park(Ljava/lang/Object;)",
      callsIn = TREE_BIN)
  static Object awaitReaders(Carrier carrier) {
    Internals.parkCarrier(Monitors.TRY_PAUSE_NANOS);
    return Patch.DONE;
  }

  /// Waits in real time while another run initializes a shared map. A yield would advance virtual
  /// time.
  @Patch(value = "java/lang/Thread.yield()", callsIn = "java/util/concurrent/ConcurrentHashMap")
  static Object awaitTable(Carrier carrier) {
    return awaitReaders(carrier);
  }

  /// Wakes a thread that is waiting to write to a tree bin. A simulated thread needs no wake-up,
  /// because it polls; see [#awaitReaders].
  ///
  /// Neither of these two hooks may cause the JVM to link a call site, as a lambda would. Linking
  /// uses the JDK's table of method types, in which the writer may be holding a lock. See
  /// [Internals#link].
  @Patch(
      value = "java/util/concurrent/locks/LockSupport.unpark(Ljava/lang/Thread;)",
      callsIn = TREE_BIN)
  static @Nullable Object wakeWriter(Thread carrier, Thread writer) {
    if (Internals.simulated(writer) != null) {
      return Patch.DONE;
    }
    Carrier run = Carrier.of(carrier);
    if (run == null) {
      return null;
    }
    run.unparkOutside(writer);
    return Patch.DONE;
  }

  private static boolean releasesLock(StackTraceElement frame) {
    return frame.getMethodName().equals("unlock")
        && frame.getClassName().startsWith(ReentrantLock.class.getPackageName());
  }

  private static boolean belongsToRun(Carrier carrier, Thread thread) {
    SimThread simulated = Internals.simulated(thread);
    return simulated != null && simulated.carrier == carrier;
  }

  // ------------------------------------------------------------------------------ platform threads

  @Patch({"java/lang/Thread.start()", "java/lang/Thread.start(Ljdk/internal/vm/ThreadContainer;)"})
  static @Nullable Object start(Carrier carrier, Thread thread) {
    return startInPool(carrier, null, thread);
  }

  @Patch("java/lang/Thread.daemon(Z)" + Patch.OR + "java/lang/Thread.setDaemon(Z)")
  static void noteDaemon(Carrier carrier, Thread thread, boolean isDaemon) {
    if (isDaemon && carrier.where() == Where.THREAD && carrier.home().jvm() == null) {
      carrier.daemons.add(thread);
    }
  }

  @Patch("jdk/internal/vm/ThreadContainers.registerContainer(Ljdk/internal/vm/ThreadContainer;)")
  static void newPool(Carrier carrier, Object pool) {
    if (SharedState.isSimulated(carrier)) {
      carrier.notePool(pool);
    }
  }

  @Patch("jdk/internal/vm/SharedThreadContainer.start(Ljava/lang/Thread;)")
  static @Nullable Object startInPool(Carrier carrier, @Nullable Object pool, Thread thread) {
    if (servesTheJvm(thread) || !(SharedState.isSimulated(carrier) || isInCallersPool(thread))) {
      return null;
    }
    if (carrier.isOver() && carrier.home().jvm() != null) {
      return Patch.DONE; // The run is over, so do not let a pool replace its terminated workers.
    }
    if (pool != null && carrier.poolsWithWorkers.add(pool) && carrier.home().jvm() == null) {
      synchronized (USED_POOLS) {
        USED_POOLS.removeIf(each -> each.refersTo(null));
        USED_POOLS.add(new WeakReference<>(pool));
      }
    }
    if (thread.isVirtual()) {
      thread.start(); // It is simulated already, and a stand-in could not reach its task.
    } else {
      carrier.startStandIn(thread, pool);
    }
    return Patch.DONE;
  }

  /// Whether the new thread is a worker of the caller's own `ForkJoinPool`. Such a worker is
  /// simulated even if the initializer of a shared class starts it.
  private static boolean isInCallersPool(Thread thread) {
    return thread instanceof ForkJoinWorkerThread worker
        && worker.getPool() == ForkJoinTask.getPool();
  }

  /// Returns whether the thread serves the whole JVM, as a cleaner thread does. The threads of the
  /// JDK's HTTP clients do not count, because they belong to the program that uses the client.
  private static boolean servesTheJvm(Thread thread) {
    String type = thread.getClass().getName();
    return type.startsWith("jdk.")
        && !type.startsWith("jdk.internal.net.http.")
        && !thread.getName().equals("Keep-Alive-Timer");
  }

  /// Fails the run if a task is submitted to a pool whose workers belong to another run. The pool
  /// still counts those workers and would start no new ones, so the task would never execute.
  @Patch({
    "java/util/concurrent/ThreadPoolExecutor.execute(Ljava/lang/Runnable;)",
    "java/util/concurrent/ScheduledThreadPoolExecutor.delayedExecute(Ljava/util/concurrent/RunnableScheduledFuture;)"
  })
  static void execute(Carrier carrier, ThreadPoolExecutor pool, Object task) {
    if (pool instanceof ScheduledThreadPoolExecutor) {
      ScheduledTask.onPool(carrier, task);
    } else {
      carrier.observer.onSubmit(task);
    }
    Object workers = Internals.workers(pool);
    if (carrier.poolsWithWorkers.contains(workers)
        || pool.getQueue() instanceof SynchronousQueue
        || !SharedState.isSimulated(carrier)
        || pool.getPoolSize() < Math.max(1, pool.getCorePoolSize())) {
      return;
    }
    synchronized (USED_POOLS) {
      if (USED_POOLS.stream().noneMatch(each -> each.refersTo(workers))) {
        return;
      }
    }
    throw carrier.refuse(
        "hands work to a static %s, whose threads belong to another run: create it inside the run, or start the code as a process with Simulated.machine"
            .formatted(pool instanceof ScheduledThreadPoolExecutor ? "scheduled pool" : "pool"));
  }

  /// Fails the run if it uses a timer from another run. That timer's thread has either ended or
  /// uses a different clock.
  @Patch("java/util/Timer.sched(Ljava/util/TimerTask;JJ)")
  static void scheduleOnTimer(Carrier carrier, Timer timer, TimerTask task, long time) {
    ScheduledTask.onTimer(carrier, timer, task, time);
    if (!carrier.isOver()
        && SharedState.isSimulated(carrier)
        && carrier.home().jvm() == null
        && Privates.get(THREAD_OF_TIMER, timer) instanceof Thread thread
        && carrier.standIn(thread) == null
        && !thread.isAlive()) {
      throw carrier.refuse(
          "hands work to a static Timer, whose thread belongs to another run: create it inside the run, or start the code as a process with Simulated.machine");
    }
  }

  /// Replaces calls of `Thread.currentThread` in simulated programs. On a stand-in, it returns the
  /// platform thread that the program created.
  static Thread currentThread(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    SimThread running = run == null ? null : run.running();
    Thread current = Thread.currentThread();
    return running != null && running.virtual == current ? running.known : current;
  }

  /// Replaces calls of `Thread.onSpinWait` in programs, because a spinning thread would starve the
  /// others.
  @SuppressWarnings("ThreadPriorityCheck")
  static void onSpinWait(Thread carrier) {
    if (Carrier.of(carrier) != null) {
      Thread.yield();
    } else {
      Thread.onSpinWait();
    }
  }

  @Patch("java/lang/Thread.join(J)")
  static @Nullable Object join(Carrier carrier, Thread thread, long millis)
      throws InterruptedException {
    SimThread standIn = carrier.standIn(thread);
    if (standIn == null) {
      if (!belongsToRun(carrier, thread) && thread.isAlive() && carrier.where().isInProcess()) {
        throw carrier.refuse(
            "joins the thread \"" + thread.getName() + "\", which is outside the run");
      }
      return null;
    }
    if (Thread.holdsLock(thread)) {
      // Let the JDK's own `join` run, because it releases the thread's monitor while it waits.
      standIn.notifiesAtEnd = true;
      return null;
    }
    standIn.virtual.join(millis);
    return Patch.DONE;
  }

  @Patch("java/lang/Thread.interrupt()")
  static @Nullable Object interrupt(Carrier carrier, Thread thread) {
    SimThread standIn = carrier.standIn(thread);
    if (standIn == null) {
      return null;
    }
    standIn.virtual.interrupt();
    return Patch.DONE;
  }

  @Patch("java/lang/Thread.isInterrupted()")
  static @Nullable Boolean isInterrupted(Carrier carrier, Thread thread) {
    SimThread standIn = thread == carrier ? null : carrier.standIn(thread);
    return standIn == null ? null : standIn.virtual.isInterrupted();
  }

  @Patch("java/lang/Thread.alive()")
  static @Nullable Boolean isAlive(Carrier carrier, Thread thread) {
    SimThread standIn = carrier.standIn(thread);
    return standIn == null ? null : standIn.virtual.isAlive();
  }

  /// Makes a stand-in report the daemon flag of the platform thread that it replaces. A virtual
  /// thread is always a daemon, so new threads would otherwise inherit the wrong flag.
  @Patch("java/lang/Thread.isDaemon()")
  static @Nullable Boolean isDaemon(Carrier carrier, Thread thread) {
    SimThread simulated = Internals.simulated(thread);
    return (simulated == null || simulated.known == thread) ? null : simulated.known.isDaemon();
  }

  @Patch("java/lang/Thread.setContextClassLoader(Ljava/lang/ClassLoader;)")
  static void setContextClassLoader(Carrier carrier, Thread thread, @Nullable ClassLoader loader) {
    SimThread standIn = thread.isVirtual() ? null : carrier.standIn(thread);
    if (standIn != null) {
      standIn.virtual.setContextClassLoader(loader);
    }
  }

  /// Returns the stand-in's stack without the hook's frames, because callers index into the result.
  @Patch("java/lang/Thread.getStackTrace()")
  static StackTraceElement @Nullable [] stackOf(Carrier carrier, Thread thread) {
    SimThread standIn = thread.isVirtual() ? null : carrier.standIn(thread);
    if (standIn == null) {
      return null;
    }
    return Stream.of(standIn.stack())
        .skip(standIn == carrier.running() ? 1 : 0)
        .dropWhile(Stacks::isOfHook)
        .toArray(StackTraceElement[]::new);
  }

  @Patch("java/lang/Thread.threadState()")
  static Thread.@Nullable State state(Carrier carrier, Thread thread) {
    SimThread standIn = carrier.standIn(thread);
    return standIn == null ? null : standIn.state();
  }
}
