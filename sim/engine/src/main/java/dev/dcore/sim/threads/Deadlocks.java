package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects deadlocks, and fails the run as soon as one forms. A deadlock is a cycle of threads that
/// wait for each other without a timeout: on monitors, on locks of `java.util.concurrent`, or in
/// `Thread.join`.
///
/// A new cycle must include the thread that has just blocked, so the search starts only from that
/// thread.
@SuppressWarnings({"ReferenceEquality", "UnusedVariable"})
final class Deadlocks {
  private static final Field OWNER =
      Privates.field(AbstractOwnableSynchronizer.class.getName(), "exclusiveOwnerThread");

  /// The first reader of a read-write lock. The lock keeps no reference to its other readers.
  private static final Field READER =
      Privates.field(ReentrantReadWriteLock.class.getName() + "$Sync", "firstReader");

  private static final Field SYNC = Privates.field(ReentrantReadWriteLock.class.getName(), "sync");

  private static final Field LOCK_OF_CONDITION =
      Privates.field(AbstractQueuedSynchronizer.ConditionObject.class.getName(), "this$0");

  /// The class of the object on which a thread parks when it awaits a `CountDownLatch`. Joining a
  /// virtual thread also waits on such a latch.
  private static final Class<?> LATCH = Privates.type(CountDownLatch.class.getName() + "$Sync");

  private Deadlocks() {}

  /// Reads each field once, so that the JDK sets up reflective access to it before any run starts.
  /// See [Internals#link].
  static void link() {
    Object lock = Privates.get(LOCK_OF_CONDITION, new ReentrantLock().newCondition());
    Object _ = Privates.get(OWNER, lock);
    Object _ = Privates.get(READER, Privates.get(SYNC, new ReentrantReadWriteLock()));
  }

  @Patch("java/lang/VirtualThread.joinNanos(J)")
  static void noteJoin(Carrier carrier, Thread joined) {
    SimThread thread = carrier.running();
    if (thread != null) {
      thread.lastJoin = Internals.simulated(joined);
      RaceHooks.followIfEnded(carrier, joined);
    }
  }

  /// Fails the run if this thread, which has just stopped running, closes a cycle of waits.
  static void check(SimThread first) {
    SimThread next = awaitedBy(first);
    if (next == null) {
      return;
    }
    List<SimThread> path = new ArrayList<>(List.of(first));
    while (next != null && !path.contains(next)) {
      path.add(next);
      next = awaitedBy(next);
    }
    if (next == first) {
      report(path);
    }
  }

  /// Returns the thread that the given one is waiting for, or null if none is known. A frozen
  /// thread is stopped for good, as after a crash, and waits for nobody.
  private static @Nullable SimThread awaitedBy(SimThread thread) {
    Loads.Wait wait = Loads.Wait.of(thread);
    if (thread.frozen) {
      return null;
    } else if (wait != null) {
      return wait.owner();
    } else if (thread.blocked != null) {
      return blockedOwner(thread);
    } else if (Internals.state(thread.virtual) != Internals.PARKED) {
      return null;
    }
    Object lock = lockOf(thread);
    SimThread joined = thread.lastJoin;
    if (LATCH.isInstance(lock)) {
      return joined != null && joined.carrier == thread.carrier ? joined : null;
    }
    return ownerOf(lock, thread.carrier);
  }

  /// Whether another thread waits for a monitor or a lock of this one.
  static boolean isAwaited(SimThread owner) {
    for (SimThread other : owner.carrier.threads()) {
      Object monitor = other.blocked == null ? null : monitorOf(other);
      if (monitor != null
          ? owner.locking().holds(monitor)
          : other != owner && ownerOf(lockOf(other), owner.carrier) == owner) {
        return true;
      }
    }
    return false;
  }

  /// Returns the object that a parked thread waits for, which is normally its `LockSupport`
  /// blocker. If the blocker is a condition that has already been signalled, returns the lock that
  /// the thread must reacquire.
  private static @Nullable Object lockOf(SimThread thread) {
    Object blocker = LockSupport.getBlocker(thread.virtual);
    return blocker instanceof AbstractQueuedSynchronizer.ConditionObject
            && Privates.get(LOCK_OF_CONDITION, blocker) instanceof AbstractQueuedSynchronizer lock
            && lock.isQueued(thread.known)
        ? lock
        : blocker;
  }

  /// Returns the simulated thread that holds the lock, or null if the owner is unknown or does not
  /// belong to this run.
  static @Nullable SimThread ownerOf(@Nullable Object lock, Carrier carrier) {
    Object owner = lock instanceof AbstractOwnableSynchronizer ? Privates.get(OWNER, lock) : null;
    if (owner == null && READER.getDeclaringClass().isInstance(lock)) {
      owner = Privates.get(READER, lock);
    }
    if (owner instanceof Thread holder) {
      SimThread simulated = Internals.simulated(holder);
      simulated = simulated != null ? simulated : carrier.standIn(holder);
      return simulated != null && simulated.carrier == carrier ? simulated : null;
    }
    return null;
  }

  /// Returns the owner of the monitor that the thread is blocked on, provided that the owner is
  /// itself blocked or parked. Otherwise returns null.
  private static @Nullable SimThread blockedOwner(SimThread thread) {
    Object monitor = monitorOf(thread);
    for (SimThread other : thread.carrier.threads()) {
      boolean stuck =
          other.blocked != null
              ? monitorOf(other) != monitor
              : Internals.state(other.virtual) == Internals.PARKED || Loads.Wait.of(other) != null;
      if (stuck && monitor != null && other.locking().holds(monitor)) {
        return other;
      }
    }
    return null;
  }

  private static @Nullable Object monitorOf(SimThread thread) {
    Object wanted = thread.blocked == null ? null : thread.blocked.wanted();
    return wanted != null ? wanted : thread.lastWait;
  }

  private static void report(List<SimThread> cycle) {
    StringBuilder details = new StringBuilder();
    for (int i = 0; i < cycle.size(); i++) {
      SimThread thread = cycle.get(i);
      String wait = waitOf(thread, cycle.get((i + 1) % cycle.size()));
      if (wait.isEmpty()) {
        return;
      }
      details.append("\"%s\" %s%s\n".formatted(thread.name(), wait, Stacks.frames(thread.stack())));
    }
    // Thread names can differ between two runs of a seed, so they appear only in the details.
    String why =
        switch (cycle.size()) {
          case 1 -> "a thread of %s waits for itself (%s)";
          case 2 -> "two threads of %s wait for each other (%s)";
          default -> cycle.size() + " threads of %s wait for each other (%s)";
        };
    String processes = sorted(cycle.stream().map(each -> each.home.name()).distinct(), " and ");
    String lines = sorted(cycle.stream().map(each -> Stacks.line(each.stack())), ", ");
    cycle
        .getFirst()
        .carrier
        .failWithDeadlock(why.formatted(processes, lines), details.toString().strip());
  }

  private static String sorted(Stream<String> words, String separator) {
    return words.sorted().collect(Collectors.joining(separator));
  }

  /// Describes how `thread` waits for `other`. Returns an empty string if the wait is not a
  /// deadlock, for example because it is interruptible.
  private static String waitOf(SimThread thread, SimThread other) {
    String holds = " that \"" + other.name() + "\" holds";
    Loads.Wait wait = Loads.Wait.of(thread);
    Object monitor = wait != null ? wait.monitor : monitorOf(thread);
    if ((wait != null || thread.blocked != null) && monitor != null) {
      Object object = ProcessMonitors.objectOf(monitor);
      String description = object instanceof Class<?> type ? type.toString() : "a " + name(object);
      return "waits for the monitor of " + description + holds;
    }
    Object lock = lockOf(thread);
    if (lock instanceof InitializationLock initialization) {
      return "waits for "
          + initialization.type
          + ", which \""
          + other.name()
          + "\" is initializing";
    } else if (isIn(thread, ".joinNanos")) {
      // A thread may join itself deliberately, to sleep forever.
      return thread == other ? "" : "waits for the end of \"" + other.name() + "\"";
    } else if (isIn(thread, "Interruptibly") || lock == null) {
      return "";
    } else if (Privates.get(OWNER, lock) != null) {
      return thread == other ? "" : "waits for a " + name(lock) + holds;
    }
    return isIn(thread, "$WriteLock.lock") ? "waits for a read lock" + holds : "";
  }

  private static String name(Object lock) {
    return lock.getClass().getName().replaceFirst("\\$\\w*Sync$", "");
  }

  private static boolean isIn(SimThread thread, String methodEnd) {
    return Stream.of(thread.stack())
        .takeWhile(frame -> !Stacks.isUsers(frame))
        .anyMatch(
            frame -> (frame.getClassName() + "." + frame.getMethodName()).endsWith(methodEnd));
  }
}
