package dev.dcore.sim.threads;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The private parts of the JDK that the simulator calls. [Installation] opens them first.
final class Internals {
  private static final Class<?> VIRTUAL = type("java.lang.VirtualThread");
  private static final Class<?> DELAYED =
      type("java.util.concurrent.DelayScheduler$ScheduledForkJoinTask");

  static final int YIELDED = constant("YIELDED");
  static final int BLOCKED = constant("BLOCKED");
  static final int WAIT = constant("WAIT");
  static final int TIMED_WAIT = constant("TIMED_WAIT");
  static final int TERMINATED = constant("TERMINATED");

  private static final MethodHandle CREATE;
  private static final MethodHandle SCHEDULER;
  private static final MethodHandle STATE;
  private static final MethodHandle UNBLOCK;
  private static final MethodHandle CARRIER;
  private static final MethodHandle PARK;
  private static final MethodHandle CONTAINER;
  private static final MethodHandle REMOVE;
  private static final MethodHandle WORKERS;
  private static final MethodHandle OWNER;
  private static final MethodHandle EXECUTE;
  private static final MethodHandle PERIOD;
  static final Executor DEFAULT_SCHEDULER;

  static {
    try {
      MethodHandles.Lookup virtual = in(VIRTUAL);
      MethodType create =
          methodType(void.class, Executor.class, String.class, int.class, Runnable.class);
      CREATE =
          virtual.findConstructor(VIRTUAL, create).asType(create.changeReturnType(Thread.class));
      SCHEDULER = ofThread(virtual.findGetter(VIRTUAL, "scheduler", Executor.class));
      STATE = ofThread(virtual.findGetter(VIRTUAL, "state", int.class));
      UNBLOCK = ofThread(virtual.findVirtual(VIRTUAL, "unblock", methodType(void.class)));
      CARRIER = virtual.findStatic(Thread.class, "currentCarrierThread", methodType(Thread.class));
      DEFAULT_SCHEDULER =
          (Executor)
              virtual.findStatic(VIRTUAL, "defaultScheduler", methodType(Executor.class)).invoke();

      MethodHandles.Lookup own = MethodHandles.lookup();
      Class<?> unsafe = type("jdk.internal.misc.Unsafe");
      PARK =
          own.findVirtual(unsafe, "park", methodType(void.class, boolean.class, long.class))
              .bindTo(own.findStatic(unsafe, "getUnsafe", methodType(unsafe)).invoke());
      Class<?> container = type("jdk.internal.vm.ThreadContainer");
      CONTAINER = virtual.findVirtual(Thread.class, "threadContainer", methodType(container));
      REMOVE = own.findVirtual(container, "remove", methodType(void.class, Thread.class));

      WORKERS =
          in(ThreadPoolExecutor.class)
              .findGetter(
                  ThreadPoolExecutor.class,
                  "container",
                  type("jdk.internal.vm.SharedThreadContainer"));
      OWNER =
          in(ReentrantLock.class)
              .findVirtual(ReentrantLock.class, "getOwner", methodType(Thread.class));
      EXECUTE =
          in(ForkJoinTask.class).findVirtual(ForkJoinTask.class, "doExec", methodType(void.class));
      PERIOD = in(DELAYED).findGetter(DELAYED, "nextDelay", long.class);
    } catch (Throwable e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private Internals() {}

  static Thread newThread(
      Executor scheduler, @Nullable String name, int characteristics, Runnable task) {
    try {
      return (Thread) CREATE.invokeExact(scheduler, name, characteristics, task);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// Null for a thread that belongs to no simulation.
  static @Nullable SimThread simulated(Thread thread) {
    try {
      return thread.isVirtual() && (Executor) SCHEDULER.invokeExact(thread) instanceof SimThread own
          ? own
          : null;
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  static int state(Thread virtual) {
    try {
      return (int) STATE.invokeExact(virtual);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// Makes a thread that is blocked at a monitor try again.
  static void unblock(Thread virtual) {
    try {
      UNBLOCK.invokeExact(virtual);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  static Thread carrier() {
    try {
      return (Thread) CARRIER.invokeExact();
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// Waits in real time, without giving the carrier to another thread.
  static void parkCarrier(long nanos) {
    try {
      PARK.invokeExact(false, nanos);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// The JDK lists every thread until it ends, and so keeps it in memory.
  static void unlist(Thread virtual) {
    try {
      REMOVE.invoke(CONTAINER.invoke(virtual), virtual);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// The JDK's container of the pool's workers.
  static Object workers(ThreadPoolExecutor pool) {
    try {
      return WORKERS.invoke(pool);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  static @Nullable Thread owner(ReentrantLock lock) {
    try {
      return (Thread) OWNER.invokeExact(lock);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  static void execute(ForkJoinTask<?> task) {
    try {
      EXECUTE.invokeExact(task);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  static boolean isPeriodic(ForkJoinTask<?> delayed) {
    try {
      return (long) PERIOD.invoke(delayed) != 0;
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  private static RuntimeException unchecked(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
  }

  private static MethodHandle ofThread(MethodHandle handle) {
    return handle.asType(handle.type().changeParameterType(0, Thread.class));
  }

  private static MethodHandles.Lookup in(Class<?> type) throws IllegalAccessException {
    return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private static int constant(String name) {
    try {
      return (int) in(VIRTUAL).findStaticVarHandle(VIRTUAL, name, int.class).get();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }
}
