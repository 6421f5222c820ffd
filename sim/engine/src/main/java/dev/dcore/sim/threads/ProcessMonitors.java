package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Gives each simulated process its own monitor for an object that exists only once in the JVM,
/// such as an interned string or `Locale.ROOT`. Otherwise one process could block another by
/// locking that object. The program's bytecode is rewritten to call [#monitorOf] and lock the
/// result.
///
/// There is no way to know whether an instance of a JDK class is private to a process, and the
/// JDK's own code may lock it too. So the first process that locks an object *claims* it, and gets
/// its real monitor. While that claim lasts, every other process locks a [StandIn] instead, even if
/// it belongs to another run. An object that is [known to be JVM-wide][SharedState#isJvmWide]
/// always has a stand-in, because code outside the simulation may need its real monitor.
///
/// This class uses lists rather than hash tables, because hashing an object would change the
/// identity hashes that the program sees.
@SuppressWarnings({"ReferenceEquality", "WaitNotInLoop"}) // The caller of wait loops.
final class ProcessMonitors {
  /// Once a thread has this many claims, it drops those whose monitors it no longer holds. A claim
  /// cannot be dropped when its monitor is released, because the simulator has no hook there.
  private static final int CLEANUP_THRESHOLD = 8;

  /// The claims of all threads of all runs. Guarded by itself.
  private static final List<Claim> CLAIMS = new ArrayList<>();

  private static final ClassValue<Boolean> MAY_BE_JVM_WIDE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isOfJdk(type) && !isContainer(type);
        }
      };

  /// A substitute that a process locks instead of `object`.
  private record StandIn(Object object) {}

  /// Records that a thread may hold or await `monitor` in place of `object`.
  static final class Claim {
    private final Object object;
    private final Object monitor;

    /// The party that made the claim. For a simulated process, this is its [OwnJvm]. For the test
    /// and the nodes that it starts, this is the run's [Carrier].
    private final Object owner;

    private Claim(Object object, Object monitor, Object owner) {
      this.object = object;
      this.monitor = monitor;
      this.owner = owner;
    }
  }

  private ProcessMonitors() {}

  /// Returns the monitor that the calling thread should lock when the program synchronizes on
  /// `object`.
  ///
  /// @param code the class that contains the `synchronized` code, or null if its class file version
  ///   is too old to support class constants
  static @Nullable Object monitorOf(
      Thread carrier, @Nullable Object object, @Nullable Class<?> code) {
    if (object == null || !mayBeJvmWide(object, code)) {
      return object;
    }
    SimThread thread = caller(carrier);
    if (thread == null) {
      return object;
    }
    OwnJvm jvm = thread.home.machineJvm();
    boolean inTestCode = jvm != null && code != null && Preemptibility.isTestClass(code, jvm);
    if (inTestCode && !SharedState.isJvmWide(object)) {
      return held(thread, object);
    }
    Object owner = jvm == null || inTestCode ? thread.carrier : jvm;
    Claim claim = find(thread.claims, object, owner);
    if (claim == null) {
      dropStale(thread);
      claim = claim(object, owner, thread.home.sharedObjects());
      thread.claims.add(claim);
    }
    return claim.monitor;
  }

  /// Returns the monitor that the calling thread holds for `object`: either a stand-in or the
  /// object itself.
  static Object heldMonitorOf(Thread carrier, Object object) {
    SimThread thread = caller(carrier);
    return thread == null ? object : held(thread, object);
  }

  /// Replaces calls of `Object.notify`.
  static void notifyOneWaiter(Thread carrier, Object object) {
    heldMonitorOf(carrier, object).notify();
  }

  /// Replaces calls of `Object.notifyAll`.
  static void notifyAllWaiters(Thread carrier, Object object) {
    heldMonitorOf(carrier, object).notifyAll();
  }

  /// Replaces calls of `Thread.holdsLock`.
  static boolean holdsLock(Thread carrier, Object object) {
    return Thread.holdsLock(heldMonitorOf(carrier, object));
  }

  @Patch("java/lang/Object.wait(J)")
  static @Nullable Object waitAtMonitor(Thread carrier, Object object, long millis)
      throws InterruptedException {
    SimThread thread = caller(carrier);
    if (thread == null) {
      return null;
    }
    Object monitor = held(thread, object);
    if (millis == 0) {
      thread.carrier.loads.beforeEndlessWait(thread, monitor);
    }
    thread.lastWait = monitor;
    SimThread awaited = object instanceof Thread other ? thread.carrier.standIn(other) : null;
    if (awaited != null && awaited != thread) {
      awaited.notifiesAtEnd = true;
    }
    if (monitor == object) {
      return null;
    }
    monitor.wait(millis);
    return Patch.DONE;
  }

  /// The object that the program means to lock with this monitor.
  static Object objectOf(Object monitor) {
    return monitor instanceof StandIn standIn ? standIn.object : monitor;
  }

  /// Drops the claims of a thread that will never run again.
  static void forget(SimThread thread) {
    while (!thread.claims.isEmpty()) {
      drop(thread.claims.removeLast());
    }
  }

  private static @Nullable SimThread caller(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    SimThread thread = run == null ? null : run.running();
    return thread != null && thread.virtual == Thread.currentThread() ? thread : null;
  }

  private static Object held(SimThread thread, Object object) {
    for (int i = thread.claims.size() - 1; i >= 0; i--) {
      Claim claim = thread.claims.get(i);
      if (claim.object == object && Thread.holdsLock(claim.monitor)) {
        return claim.monitor;
      }
    }
    return object;
  }

  private static Claim claim(Object object, Object owner, List<Object> sharedByTest) {
    boolean isJvmWide = SharedState.isJvmWide(object);
    synchronized (CLAIMS) {
      Claim sibling = find(CLAIMS, object, owner);
      if (sibling != null) {
        return add(new Claim(object, sibling.monitor, owner));
      } else if (!isJvmWide && find(CLAIMS, object, null) == null) {
        return add(new Claim(object, object, owner));
      }
    }
    // An object that the test shares on purpose keeps its real monitor. A JVM-wide object, such as
    // a string, counts as shared only if the test shares it directly. For any other object, it is
    // enough to be reachable from a shared object.
    boolean isShared =
        isJvmWide
            ? ObjectGraph.contains(sharedByTest, object)
            : ObjectGraph.search(sharedByTest, object) != ObjectGraph.Result.ABSENT;
    return add(new Claim(object, isShared ? object : new StandIn(object), owner));
  }

  /// Returns the owner's most recent claim on the object, or null if there is none.
  ///
  /// @param owner the owner to look for, or null to accept any owner
  private static @Nullable Claim find(List<Claim> claims, Object object, @Nullable Object owner) {
    for (int i = claims.size() - 1; i >= 0; i--) {
      Claim claim = claims.get(i);
      if (claim.object == object && (owner == null || claim.owner == owner)) {
        return claim;
      }
    }
    return null;
  }

  private static Claim add(Claim claim) {
    synchronized (CLAIMS) {
      CLAIMS.add(claim);
    }
    return claim;
  }

  private static void drop(Claim claim) {
    synchronized (CLAIMS) {
      CLAIMS.remove(CLAIMS.lastIndexOf(claim));
    }
  }

  private static void dropStale(SimThread caller) {
    if (caller.claims.size() >= CLEANUP_THRESHOLD) {
      for (int i = caller.claims.size() - 1; i >= 0; i--) {
        if (!Thread.holdsLock(caller.claims.get(i).monitor)) {
          drop(caller.claims.remove(i));
        }
      }
    }
  }

  private static boolean mayBeJvmWide(Object object, @Nullable Class<?> code) {
    Class<?> type = object.getClass();
    if (type == code || type == Object.class) {
      return false;
    }
    return object instanceof Class<?> locked ? isOfJdk(locked) : MAY_BE_JVM_WIDE.get(type);
  }

  static boolean isOfJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null || loader == ClassLoader.getPlatformClassLoader();
  }

  /// Whether the type is an array, an atomic or a public collection. The JDK exposes no global
  /// instances of these, so processes can share one only through the test.
  private static boolean isContainer(Class<?> type) {
    boolean isCollection =
        Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    return type.isArray()
        || type.getPackageName().equals(AtomicLong.class.getPackageName())
        || (isCollection && Modifier.isPublic(type.getModifiers()));
  }
}
