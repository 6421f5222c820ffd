package dev.dcore.sim.threads;

import static java.lang.invoke.MethodType.methodType;

import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Gives the simulator access to private parts of the JDK, mostly of virtual threads.
/// `Installation` must open their packages before this class is used.
public final class Internals {
  private static final Class<?> VIRTUAL = Privates.type("java.lang.VirtualThread");

  private static final List<String> THREAD_FIELDS_TO_CLEAR =
      List.of(
          "contextClassLoader",
          "threadLocals",
          "inheritableThreadLocals",
          "scopedValueBindings",
          "parkBlocker",
          "nioBlocker",
          "uncaughtExceptionHandler");

  static final int YIELDED = constant("YIELDED");
  static final int PARKED = constant("PARKED");
  static final int BLOCKED = constant("BLOCKED");
  static final int WAIT = constant("WAIT");
  static final int TIMED_WAIT = constant("TIMED_WAIT");
  static final int TERMINATED = constant("TERMINATED");

  /// The JDK compiles a method handle by its 128th call at the latest.
  private static final int CALLS_TO_COMPILE = 130;

  private static final MethodHandle CREATE;
  private static final MethodHandle SCHEDULER;
  private static final MethodHandle STATE;
  private static final MethodHandle UNBLOCK;
  private static final MethodHandle CARRIER;
  private static final MethodHandle PARK;
  private static final MethodHandle UNPARK;
  private static final MethodHandle CONTAINER;
  private static final MethodHandle REMOVE;
  private static final MethodHandle WORKERS;
  private static final MethodHandle OWNER;
  private static final MethodHandle PERMIT;
  private static final VarHandle INHERITED;
  static final Executor DEFAULT_SCHEDULER;

  static {
    try {
      MethodHandles.Lookup virtual = privateLookup(VIRTUAL);
      MethodType create =
          methodType(void.class, Executor.class, String.class, int.class, Runnable.class);
      CREATE =
          virtual.findConstructor(VIRTUAL, create).asType(create.changeReturnType(Thread.class));
      SCHEDULER = withThreadReceiver(virtual.findGetter(VIRTUAL, "scheduler", Executor.class));
      STATE = withThreadReceiver(virtual.findGetter(VIRTUAL, "state", int.class));
      UNBLOCK = withThreadReceiver(virtual.findVirtual(VIRTUAL, "unblock", methodType(void.class)));
      CARRIER = virtual.findStatic(Thread.class, "currentCarrierThread", methodType(Thread.class));
      DEFAULT_SCHEDULER =
          (Executor)
              virtual.findStatic(VIRTUAL, "defaultScheduler", methodType(Executor.class)).invoke();

      PERMIT =
          withThreadReceiver(
              virtual.findVirtual(
                  VIRTUAL, "getAndSetParkPermit", methodType(boolean.class, boolean.class)));
      INHERITED =
          privateLookup(Thread.class)
              .findVarHandle(
                  Thread.class,
                  "inheritableThreadLocals",
                  Privates.type("java.lang.ThreadLocal$ThreadLocalMap"));

      MethodHandles.Lookup lookup = MethodHandles.lookup();
      Class<?> unsafe = Privates.type("jdk.internal.misc.Unsafe");
      PARK =
          lookup
              .findVirtual(unsafe, "park", methodType(void.class, boolean.class, long.class))
              .bindTo(lookup.findStatic(unsafe, "getUnsafe", methodType(unsafe)).invoke());
      UNPARK =
          lookup
              .findVirtual(unsafe, "unpark", methodType(void.class, Object.class))
              .bindTo(lookup.findStatic(unsafe, "getUnsafe", methodType(unsafe)).invoke());
      Class<?> container = Privates.type("jdk.internal.vm.ThreadContainer");
      CONTAINER = virtual.findVirtual(Thread.class, "threadContainer", methodType(container));
      REMOVE = lookup.findVirtual(container, "remove", methodType(void.class, Thread.class));

      WORKERS =
          privateLookup(ThreadPoolExecutor.class)
              .findGetter(
                  ThreadPoolExecutor.class,
                  "container",
                  Privates.type("jdk.internal.vm.SharedThreadContainer"));
      OWNER =
          privateLookup(ReentrantLock.class)
              .findVirtual(ReentrantLock.class, "getOwner", methodType(Thread.class));
    } catch (Throwable e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private Internals() {}

  /// Calls this class's method handles often enough that the JDK links and compiles them now,
  /// before any simulation runs. Both steps lock the JDK's table of method types. During a run, a
  /// suspended simulated thread might hold that lock, and a caller such as [Monitors] would
  /// deadlock.
  public static void link() {
    Thread unstarted = newThread(DEFAULT_SCHEDULER, null, 0, () -> {});
    Object monitor = new Object();
    for (int i = 0; i < CALLS_TO_COMPILE; i++) {
      SimThread _ = simulated(SimThread.actual(unstarted));
      int _ = state(unstarted);
      unblock(unstarted);
      unparkCarrier(carrier());
      parkCarrier(1);
      Deadlocks.link();
      synchronized (monitor) {
        Locking _ = Locking.of(Thread.currentThread());
      }
    }
  }

  static Thread newThread(
      Executor scheduler, @Nullable String name, int characteristics, Runnable task) {
    try {
      return (Thread) CREATE.invokeExact(scheduler, name, characteristics, task);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  /// Returns the simulator's state for a thread, or null if the thread belongs to no simulation.
  static @Nullable SimThread simulated(Thread thread) {
    try {
      return thread.isVirtual()
              && (Executor) SCHEDULER.invokeExact(thread) instanceof SimThread simulated
          ? simulated
          : null;
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  static int state(Thread virtual) {
    try {
      return (int) STATE.invokeExact(virtual);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  /// Makes a thread that is blocked at a monitor try again.
  static void unblock(Thread virtual) {
    try {
      UNBLOCK.invokeExact(virtual);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  public static Thread carrier() {
    try {
      return (Thread) CARRIER.invokeExact();
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  /// Consumes the thread's park permit, and returns whether it had one.
  static boolean takePermit(Thread virtual) {
    try {
      return (boolean) PERMIT.invokeExact(virtual, false);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  /// Copies the inherited thread-locals and the context class loader from a platform thread to the
  /// virtual thread that the simulator runs in its place.
  static void inherit(Thread platform, Thread virtual) {
    INHERITED.set(virtual, INHERITED.get(platform));
    virtual.setContextClassLoader(platform.getContextClassLoader());
  }

  /// Parks the carrier, the platform thread that runs the virtual threads, in real time. No other
  /// virtual thread runs on it meanwhile.
  static void parkCarrier(long nanos) {
    try {
      PARK.invokeExact(false, nanos);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  static void unparkCarrier(Object real) {
    try {
      UNPARK.invokeExact(real);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  /// Discards a thread that will never run again. The JVM retains every unterminated thread, so
  /// this method clears the thread's fields. Its stack and its simulation can then be
  /// garbage-collected.
  static void drop(Thread virtual) {
    try {
      REMOVE.invoke(CONTAINER.invoke(virtual), virtual);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
    String type = VIRTUAL.getName();
    Object continuation =
        Objects.requireNonNull(Privates.get(Privates.field(type, "cont"), virtual));
    Privates.set(Privates.field(type, "state"), virtual, TERMINATED);
    Privates.set(Privates.field(type, "scheduler"), virtual, DEFAULT_SCHEDULER);
    Privates.set(Privates.field(type, "timeoutTask"), virtual, null);
    for (String name : List.of("tail", "target")) {
      Privates.set(Privates.field("jdk.internal.vm.Continuation", name), continuation, null);
    }
    for (String name : THREAD_FIELDS_TO_CLEAR) {
      Privates.set(Privates.field("java.lang.Thread", name), virtual, null);
    }
  }

  /// The JDK's container of the pool's workers.
  public static Object workers(ThreadPoolExecutor pool) {
    try {
      return WORKERS.invoke(pool);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  static @Nullable Thread owner(ReentrantLock lock) {
    try {
      return (Thread) OWNER.invokeExact(lock);
    } catch (Throwable e) {
      throw Privates.unchecked(e);
    }
  }

  private static MethodHandle withThreadReceiver(MethodHandle handle) {
    return handle.asType(handle.type().changeParameterType(0, Thread.class));
  }

  private static MethodHandles.Lookup privateLookup(Class<?> type) throws IllegalAccessException {
    return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
  }

  private static int constant(String name) {
    try {
      return (int) privateLookup(VIRTUAL).findStaticVarHandle(VIRTUAL, name, int.class).get();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }
}
