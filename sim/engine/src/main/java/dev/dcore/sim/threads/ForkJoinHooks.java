package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.JdkMethods;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.Delayed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Hooks that let the JDK's own `ForkJoinPool` run on simulated threads. Each hook receives the
/// `Carrier`, the real thread that runs the simulation, and returns null to let the JDK's method
/// run as usual. See [Patch].
///
/// Each simulated process (`Home`) has its own common pool; see `JdkStatics`. A pool that was
/// created outside the run cannot have simulated workers. Its tasks and shutdown calls are
/// therefore redirected to a *substitute* pool inside the run.
// Hooks are called only by generated code, which passes arguments by position. Some hooks therefore
// declare parameters that they do not use.
@SuppressWarnings({"ReferenceEquality", "UnusedVariable", "FutureReturnValueIgnored"})
public final class ForkJoinHooks {
  public static final String POOL = "java/util/concurrent/ForkJoinPool";
  public static final String TASK = "java/util/concurrent/ForkJoinTask";
  static final String WORKER = "java/util/concurrent/ForkJoinWorkerThread";
  public static final String COMMON_WORKER = WORKER + "$InnocuousForkJoinWorkerThread";
  static final String DELAYS = "java/util/concurrent/DelayScheduler";

  private static final String TYPE = ForkJoinPool.class.getName();
  private static final String DELAYED = "java.util.concurrent.DelayScheduler$ScheduledForkJoinTask";

  /// The JDK's increment between the probes of successive threads. A probe is the per-thread hash
  /// that selects a work queue.
  private static final int PROBE_INCREMENT = 0x9e3779b9;

  /// The largest parallelism that the JDK allows.
  private static final int UNLIMITED = 0x7fff;

  /// Maximum number of regular workers in the test's common pool. Each idle worker scans all other
  /// workers' queues, so the cost is quadratic.
  private static final int QUEUES_MAX = 512;

  private static final Field PARALLELISM = Privates.field(TYPE, "parallelism");
  private static final Constructor<?> COMMON = Privates.constructor(ForkJoinPool.class, byte.class);
  private static final Field CONTAINER = Privates.field(TYPE, "container");

  /// This field is null only in a common pool, which is how such a pool is recognized.
  private static final Field NAME_PREFIX = Privates.field(TYPE, "workerNamePrefix");

  private static final Method ASYNC = Privates.method(TYPE, "asyncCommonPool", 0);
  private static final Method SUBMIT = Privates.method(TYPE, "poolSubmit", 2);
  private static final Method SCHEDULE = Privates.method(TYPE, "scheduleDelayedTask", 1);
  private static final Method TERMINATE = Privates.method(TYPE, "tryTerminate", 2);
  private static final Method POLL = Privates.method(TYPE, "pollScan", 1);

  /// Null on a JDK whose method has parameters. All workers are then regular ones.
  private static final @Nullable Method SIGNAL =
      JdkMethods.exists(POOL + ".signalWork()") ? Privates.method(TYPE, "signalWork", 0) : null;

  private static final Method DEREGISTER = Privates.method(TYPE, "deregisterWorker", 2);
  private static final Method EXECUTE = Privates.method(ForkJoinTask.class.getName(), "doExec", 0);
  private static final Field POOL_OF_DELAYED = Privates.field(DELAYED, "pool");
  static final Field DEADLINE = Privates.field(DELAYED, "when");

  /// A field of a delayed task that is true if the task is a `CompletableFuture` timer.
  private static final Field IMMEDIATE = Privates.field(DELAYED, "isImmediate");

  private ForkJoinHooks() {}

  // ------------------------------------------------------------------------------- the common pool

  /// Creates a process's common pool, configured by that process's system properties or else by the
  /// seed. The test's own pool gets unlimited parallelism, because its tasks represent independent
  /// clients.
  public static Object newCommonPool(Home home) {
    Object pool = Privates.create(COMMON, (byte) 0);
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    carrier.pools.put(containerOf(pool), home);
    if (carrier.home().equals(carrier.mainHome())) {
      Privates.set(PARALLELISM, pool, UNLIMITED);
    } else if (System.getProperty(TYPE + ".common.parallelism") == null) {
      Privates.set(PARALLELISM, pool, Home.PROCESSORS - 1 + home.extraPoolWorkers());
    }
    return pool;
  }

  /// Starts a plain thread instead of a regular worker once the test's pool has more than
  /// [#QUEUES_MAX] workers. Such a thread counts as an active worker, but has no queue, and exits
  /// when it finds no task.
  @Patch(POOL + ".createWorker()")
  static @Nullable Boolean startExtraWorker(Carrier carrier, ForkJoinPool pool) {
    if (SIGNAL == null
        || pool.getPoolSize() <= QUEUES_MAX
        || !isTestPool(pool)
        || !SharedState.isSimulated(carrier)) {
      return null;
    }
    String name = "ForkJoinPool.commonPool-worker-" + pool.getPoolSize();
    Thread worker = new Thread(null, () -> drain(pool), name, 0, false);
    worker.setDaemon(true);
    carrier.startStandIn(worker, containerOf(pool));
    return true;
  }

  private static void drain(ForkJoinPool pool) {
    Object task = Privates.call(POLL, pool, false);
    if (task != null) {
      // Wake another worker, in case this task blocks.
      var _ = Privates.call(Objects.requireNonNull(SIGNAL), pool);
    }
    for (; task != null; task = Privates.call(POLL, pool, false)) {
      var _ = Privates.call(EXECUTE, task);
      boolean _ = Thread.interrupted();
    }
    var _ = Privates.call(DEREGISTER, pool, null, null);
  }

  private static boolean isTestPool(ForkJoinPool pool) {
    return isCommon(pool) && Objects.equals(Privates.get(PARALLELISM, pool), UNLIMITED);
  }

  public static Object newCommonGroup() {
    ThreadGroup root = PlatformThreads.of(Objects.requireNonNull(Carrier.current())).system;
    return new ThreadGroup(root, "InnocuousForkJoinWorkerThreadGroup");
  }

  public static @Nullable Object asyncCommonPool() {
    return Privates.call(ASYNC, null);
  }

  /// Computes how many parts a parallel stream is split into, from the simulated pool's
  /// parallelism. The JDK would use a value cached from the real common pool. The next hook does
  /// the same for `BigInteger`'s parallel multiplication.
  @Patch("java/util/stream/AbstractTask.getLeafTarget()")
  static @Nullable Integer partsOfStream(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? parallelism() << 2 : null;
  }

  @Patch("java/math/BigInteger$RecursiveOp.getParallelForkDepthThreshold()")
  static @Nullable Integer depthOfProduct(Carrier carrier) {
    return SharedState.isSimulated(carrier)
        ? Integer.SIZE - Integer.numberOfLeadingZeros(parallelism())
        : null;
  }

  private static int parallelism() {
    ForkJoinPool pool = ForkJoinTask.getPool();
    return pool != null ? pool.getParallelism() : ForkJoinPool.getCommonPoolParallelism();
  }

  // --------------------------------------------------------------------------------------- workers

  @Patch(POOL + ".getAndAddPoolIds(I)")
  static @Nullable Integer numberOfPool(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? PlatformThreads.of(carrier).forkJoinPools++ : null;
  }

  @Patch(value = "jdk/internal/access/JavaLangAccess.currentCarrierThread()", callsIn = POOL)
  static Thread submitter(Carrier carrier) {
    return ThreadHooks.currentThread(carrier);
  }

  /// Derives the numbers that select a work queue from the simulated thread's number. The JDK would
  /// take them from counters that all runs share.
  @Patch(
      value = {
        "java/util/concurrent/ThreadLocalRandom.getProbe()",
        "java/util/concurrent/ThreadLocalRandom.nextSecondarySeed()"
      },
      callsIn = POOL)
  static Integer queueProbe(Carrier carrier) {
    SimThread thread = carrier.running();
    return (thread == null ? 1 : thread.number) * PROBE_INCREMENT;
  }

  /// Replaces the thread id from which a terminating pool picks the first queue to cancel.
  @Patch(value = "java/lang/Thread.threadId()", callsIn = POOL)
  static Long firstQueueToCancel(Carrier carrier) {
    return queueProbe(carrier).longValue();
  }

  /// Parks only the simulated worker. The original `Unsafe.park` would park the carrier, and so
  /// stop the whole simulation. [StandInHooks#wakeStandIn] handles the matching unpark.
  @Patch(
      value = "jdk/internal/misc/Unsafe.park(ZJ)",
      callsIn = {POOL, DELAYS})
  static Object parkWorker(Carrier carrier, Object unsafe, boolean absolute, long time) {
    if (absolute) {
      LockSupport.parkUntil(time);
    } else if (time == 0) {
      LockSupport.park();
    } else {
      LockSupport.parkNanos(time);
    }
    return Patch.DONE;
  }

  @Patch(WORKER + ".resetThreadLocals()")
  static void resetThreadLocals(Carrier carrier) {
    StandInHooks.clearThreadLocals();
  }

  /// Terminates a worker after the run has ended, by throwing [RunOver] again. That error is meant
  /// to unwind the thread, but `ForkJoinTask` catches it. The worker would then report it or go on
  /// to the next task.
  @Patch({
    TASK + ".doExec()",
    TASK + "$RunnableExecuteAction.onAuxExceptionSet(Ljava/lang/Throwable;)"
  })
  static void unwindWorker(Carrier carrier) {
    if (carrier.isOver() && SharedState.isSimulated(carrier)) {
      throw new RunOver();
    }
  }

  // ---------------------------------------------------------------------------------------- delays

  @Patch(POOL + ".scheduleDelayedTask(L" + DELAYS + "$ScheduledForkJoinTask;)")
  static @Nullable Object delay(Carrier carrier, ForkJoinPool pool, ForkJoinTask<?> task) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    } else if (startsTimerOfNode(carrier, task)) {
      return task;
    }
    ForkJoinPool substitute = substituteOf(carrier, pool);
    if (substitute != null) {
      Privates.set(POOL_OF_DELAYED, task, substitute);
      return Privates.call(SCHEDULE, substitute, task);
    }
    // Convert the deadline to the clock of the process that owns the pool.
    long clockOffset = carrier.owner(containerOf(pool)).nanoTime() - carrier.home().nanoTime();
    if (clockOffset != 0 && Privates.get(DEADLINE, task) instanceof Long deadline) {
      Privates.set(DEADLINE, task, deadline + clockOffset);
    }
    ScheduledTask.onForkJoinPool(carrier, task);
    return null;
  }

  /// If the task is a `CompletableFuture` timeout set by a `LocalCluster` node, schedules it on a
  /// dedicated thread and returns true. A crash stops the node's pool, but the timeout must still
  /// fire, so that the test's pending call to the node fails.
  private static boolean startsTimerOfNode(Carrier carrier, ForkJoinTask<?> task) {
    if (carrier.home().jvm() != null || !Objects.equals(Privates.get(IMMEDIATE, task), true)) {
      return false;
    }
    SimThread thread = new SimThread(carrier, null, null, "fork-join", 0, task::quietlyInvoke);
    // Handle only timers that dcore itself has set, not those of the user's program.
    if (thread.ofProduct) {
      Runnable start =
          () -> {
            if (!task.isDone()) {
              thread.virtual.start();
            }
          };
      var _ = carrier.home().schedule(((Delayed) task).getDelay(TimeUnit.NANOSECONDS), start);
    }
    return thread.ofProduct;
  }

  // ----------------------------------------------------------------------------------- substitutes

  @Patch(POOL + ".poolSubmit(ZL" + TASK + ";)")
  static @Nullable Object submit(
      Carrier carrier, ForkJoinPool pool, boolean signals, ForkJoinTask<?> task) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : Privates.call(SUBMIT, substitute, signals, task);
  }

  @Patch(POOL + ".externalSubmit(L" + TASK + ";)")
  static @Nullable ForkJoinTask<?> submitFromOutside(
      Carrier carrier, ForkJoinPool pool, ForkJoinTask<?> task) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : substitute.externalSubmit(task);
  }

  /// Reports a normal parallelism for the test's unlimited pool, because callers split their work
  /// by this number.
  @Patch(POOL + ".getParallelism()")
  static @Nullable Integer parallelismOfCommonPool(Carrier carrier, ForkJoinPool pool) {
    if (!isCommon(pool)) {
      return null;
    }
    ForkJoinPool substitute = substituteOf(carrier, pool);
    if (substitute != null) {
      return substitute.getParallelism();
    }
    return isTestPool(pool) ? Home.PROCESSORS - 1 : null;
  }

  @Patch(POOL + ".isQuiescent()")
  static @Nullable Boolean isQuiescent(Carrier carrier, ForkJoinPool pool) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : substitute.isQuiescent();
  }

  @Patch(POOL + ".awaitQuiescence(JLjava/util/concurrent/TimeUnit;)")
  static @Nullable Boolean awaitQuiescence(
      Carrier carrier, ForkJoinPool pool, long timeout, TimeUnit unit) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : substitute.awaitQuiescence(timeout, unit);
  }

  /// Redirects `tryTerminate` to the substitute. The JDK uses that method for `shutdown`,
  /// `shutdownNow` and `isTerminated`.
  @Patch(POOL + ".tryTerminate(ZZ)")
  static @Nullable Long terminate(Carrier carrier, ForkJoinPool pool, boolean now, boolean enable) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : (Long) Privates.call(TERMINATE, substitute, now, enable);
  }

  @Patch(POOL + ".isShutdown()")
  static @Nullable Boolean isShutdown(Carrier carrier, ForkJoinPool pool) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : substitute.isShutdown();
  }

  @Patch(POOL + ".awaitTermination(JLjava/util/concurrent/TimeUnit;)")
  static @Nullable Boolean awaitTermination(
      Carrier carrier, ForkJoinPool pool, long timeout, TimeUnit unit) throws InterruptedException {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    return substitute == null ? null : substitute.awaitTermination(timeout, unit);
  }

  @Patch(POOL + ".close()")
  static @Nullable Object close(Carrier carrier, ForkJoinPool pool) {
    ForkJoinPool substitute = substituteOf(carrier, pool);
    if (substitute != null) {
      substitute.close();
    }
    return substitute;
  }

  /// Returns the pool to use instead of the given one, creating it if necessary, or null if no
  /// substitute is needed. A common pool that does not belong to the calling process is replaced by
  /// that process's common pool.
  private static @Nullable ForkJoinPool substituteOf(Carrier carrier, ForkJoinPool pool) {
    if (pool == Internals.DEFAULT_SCHEDULER || !SharedState.isSimulated(carrier)) {
      return null;
    } else if (isCommon(pool)) {
      ForkJoinPool processPool = ForkJoinPool.commonPool();
      return processPool == pool ? null : processPool;
    }
    Object container = containerOf(pool);
    ForkJoinPool substitute = carrier.substitutes.get(container);
    if (substitute == null && !carrier.pools.containsKey(container)) {
      substitute =
          new ForkJoinPool(
              pool.getParallelism(),
              pool.getFactory(),
              pool.getUncaughtExceptionHandler(),
              pool.getAsyncMode());
      carrier.substitutes.put(container, substitute);
      carrier.pools.put(containerOf(substitute), carrier.owner(container));
    }
    return substitute;
  }

  private static boolean isCommon(ForkJoinPool pool) {
    return Privates.get(NAME_PREFIX, pool) == null;
  }

  private static Object containerOf(Object pool) {
    return Objects.requireNonNull(Privates.get(CONTAINER, pool));
  }
}
