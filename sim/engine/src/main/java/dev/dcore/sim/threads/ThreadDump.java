package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import org.jspecify.annotations.Nullable;

/// Describes the threads of a process at one instant, as the JVM does for a `ThreadMXBean`.
@SuppressWarnings("ReferenceEquality") // A lock belongs to an object's identity.
final class ThreadDump {
  private static final Field OWNER =
      Privates.field(AbstractOwnableSynchronizer.class.getName(), "exclusiveOwnerThread");
  private static final Constructor<?> INFO = Privates.constructor(ThreadInfo.class.getName(), 12);

  /// A monitor that a thread holds.
  ///
  /// @param depth the depth of the frame that entered the monitor
  private record Monitor(Object object, int depth) {}

  /// One thread's stack and monitors.
  ///
  /// @param awaited the object that the thread is waiting for: a monitor, or the blocker that it
  ///   parked on. Null if there is none
  private record Snapshot(
      List<StackTraceElement> stack, @Nullable Object awaited, List<Monitor> held) {}

  private final List<SimThread> threads;
  private final Map<SimThread, Snapshot> snapshots = new LinkedHashMap<>();

  ThreadDump(List<SimThread> threads) {
    this.threads = threads;
  }

  /// Returns a `ThreadInfo` for each ID, with null elements for unknown IDs.
  Object[] describe(long[] ids, boolean monitors, boolean locks, int depth) {
    ThreadInfo[] infos = new ThreadInfo[ids.length];
    for (SimThread thread : threads) {
      // `known` is the Thread object that the simulated program sees.
      long id = thread.known.threadId();
      for (int i = 0; i < ids.length; i++) {
        if (ids[i] == id) {
          infos[i] = describe(thread, monitors, locks, depth);
        }
      }
    }
    return infos;
  }

  private ThreadInfo describe(SimThread thread, boolean monitors, boolean locks, int depth) {
    Snapshot snapshot = snapshotOf(thread);
    List<Monitor> held = snapshot.held.stream().filter(it -> monitors && it.depth < depth).toList();
    SimThread owner = awaitedBy(thread);
    return (ThreadInfo)
        Privates.create(
            INFO,
            thread.known,
            flagsOf(thread.state()),
            snapshot.awaited == null ? null : ProcessMonitors.objectOf(snapshot.awaited),
            owner == null ? null : owner.known,
            /* blockedCount */ 0L,
            /* blockedTime */ -1L,
            /* waitedCount */ 0L,
            /* waitedTime */ -1L,
            snapshot.stack.stream().limit(depth).toArray(StackTraceElement[]::new),
            held.stream().map(it -> ProcessMonitors.objectOf(it.object)).toArray(),
            held.stream().mapToInt(Monitor::depth).toArray(),
            locks ? contendedLocksOf(thread) : null);
  }

  /// Returns the deadlocked threads, which wait for each other's locks in a cycle.
  Thread[] deadlocked() {
    return threads.stream().filter(this::isInWaitCycle).map(it -> it.known).toArray(Thread[]::new);
  }

  private boolean isInWaitCycle(SimThread first) {
    SimThread next = awaitedBy(first);
    for (int i = 0; i < threads.size() && next != null && next != first; i++) {
      next = awaitedBy(next);
    }
    return next == first;
  }

  /// Returns the thread that holds the monitor or lock that `thread` is waiting for, or null if
  /// there is none.
  @Nullable SimThread awaitedBy(SimThread thread) {
    Object lock = snapshotOf(thread).awaited;
    boolean atMonitor = thread.state() == Thread.State.BLOCKED;
    for (SimThread other : threads) {
      if (atMonitor
          ? snapshotOf(other).held.stream().anyMatch(each -> each.object == lock)
          : owns(other, lock)) {
        return other;
      }
    }
    return null;
  }

  /// Returns the locks that `owner` holds and another thread is waiting for. Uncontended locks are
  /// omitted, because finding them would need a heap walk.
  private Object[] contendedLocksOf(SimThread owner) {
    List<Object> locks = new ArrayList<>();
    for (SimThread thread : threads) {
      Object lock = snapshotOf(thread).awaited;
      if (lock != null && owns(owner, lock) && !locks.contains(lock)) {
        locks.add(lock);
      }
    }
    return locks.toArray();
  }

  private static boolean owns(SimThread thread, @Nullable Object lock) {
    return lock instanceof AbstractOwnableSynchronizer && Privates.get(OWNER, lock) == thread.known;
  }

  private Snapshot snapshotOf(SimThread thread) {
    return snapshots.computeIfAbsent(thread, ThreadDump::take);
  }

  private static Snapshot take(SimThread thread) {
    Locking locking = Locking.of(thread.virtual);
    Object awaited = thread.state() == Thread.State.RUNNABLE ? null : awaited(thread, locking);
    List<Monitor> held = new ArrayList<>();
    for (int i = 0; i < locking.held().length; i++) {
      Object locked = locking.held()[i];
      if (locked != null && locked != awaited) {
        held.add(new Monitor(locked, locking.depthOf(i)));
      }
    }
    return new Snapshot(locking.stack(), awaited, held);
  }

  private static @Nullable Object awaited(SimThread thread, Locking locking) {
    if (locking.isInWait()) {
      return thread.lastWait;
    }
    return (thread.blocked != null ? thread.blocked : locking).wanted();
  }

  /// The thread state flags of JVM TI.
  private static int flagsOf(Thread.State state) {
    return switch (state) {
      case NEW -> 0;
      case TERMINATED -> 0x2;
      case RUNNABLE -> 0x4;
      case WAITING -> 0x10;
      case TIMED_WAITING -> 0x20;
      case BLOCKED -> 0x400;
    };
  }
}
