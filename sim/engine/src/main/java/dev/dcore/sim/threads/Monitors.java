package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Locking;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes monitor contention deterministic for the threads of a simulated run.
///
/// The JVM wakes a blocked virtual thread from a background thread, at an unpredictable time. The
/// simulator drops that wake-up ([ThreadHooks#unblock]). Instead, this class lets each blocked
/// thread retry after another thread has run.
///
/// This code must never take a lock inside the JDK. The JVM wakes only one waiter per lock, so
/// after a dropped wake-up, the other waiters stay blocked until this class triggers the retry. If
/// this code were itself waiting for the lock, the retry would never happen. `LinksNothingTest`
/// enforces this rule.
@SuppressWarnings("ReferenceEquality")
final class Monitors {
  /// Maximum number of attempts to take a lock that a thread outside the run holds. They span at
  /// least ten seconds.
  static final int TRIES_MAX = 200_000;

  static final long TRY_PAUSE_NANOS = 50_000;

  static final String HELD_OUTSIDE = "waits for a lock that a thread outside the run holds";

  private static final int CROSS_PROCESS_MAX = 32;

  /// The monitors on which one simulated process has blocked another. Real processes cannot share a
  /// monitor, so [ProcessMonitors] normally gives each process its own. JDK code bypasses that
  /// mechanism and locks the real object, which stays locked even if its holder crashes.
  private final List<Object> crossProcessMonitors = new ArrayList<>();

  private final List<SimThread> waiting = new ArrayList<>();

  /// Runs the thread until it ends, or blocks for a reason inside the run.
  ///
  /// The monitor of a cache, a logger or a static field may be held by another run or by a real
  /// thread. In that case this method waits in real time, so that the contention cannot affect the
  /// run.
  void step(SimThread thread, Runnable continuation) {
    waiting.remove(thread);
    Locking previouslyBlocked = thread.blocked;
    continuation.run();
    Locking blocked = ifBlocked(thread);
    for (int tries = 0; blocked != null && !mayWait(thread, blocked); tries++) {
      if (tries == TRIES_MAX) {
        giveUp(thread);
        break;
      }
      Internals.parkCarrier(TRY_PAUSE_NANOS);
      thread.carrier.retryNow(thread, continuation);
      blocked = ifBlocked(thread);
    }
    thread.blocked = blocked;
    thread.locking = blocked;
    if (previouslyBlocked == null || blocked == null || !previouslyBlocked.isSameWait(blocked)) {
      retryBlocked();
    }
    int state = Internals.state(thread.virtual);
    if (state == Internals.BLOCKED || state == Internals.WAIT || state == Internals.TIMED_WAIT) {
      waiting.add(thread);
    }
  }

  private static void giveUp(SimThread thread) {
    thread.carrier.fail(Stacks.line(thread.stack()) + " " + HELD_OUTSIDE);
  }

  private static @Nullable Locking ifBlocked(SimThread thread) {
    return Internals.state(thread.virtual) == Internals.BLOCKED ? Locking.of(thread.virtual) : null;
  }

  /// Whether the other threads of the run may continue while this one is blocked.
  private boolean mayWait(SimThread thread, Locking blocked) {
    if (thread.carrier.where() == Where.REAL_JVM && !thread.carrier.isOver()) {
      return false;
    }
    Object monitor = blocked.wanted();
    if (monitor == null) {
      return true; // The thread was notified, and must reacquire its monitor.
    }
    for (SimThread other : thread.carrier.threads()) {
      if (!other.equals(thread) && other.locking().holds(monitor)) {
        if (thread.home.machineJvm() != other.home.machineJvm()) {
          noteCrossProcess(monitor);
        }
        return true;
      }
    }
    return false;
  }

  void retryBlocked() {
    for (int i = 0; i < waiting.size(); i++) {
      SimThread thread = waiting.get(i);
      if (!thread.frozen && Internals.state(thread.virtual) == Internals.BLOCKED) {
        Internals.unblock(thread.virtual);
      }
    }
  }

  private void noteCrossProcess(Object monitor) {
    for (int i = 0; i < crossProcessMonitors.size(); i++) {
      if (crossProcessMonitors.get(i) == monitor) {
        return;
      }
    }
    if (crossProcessMonitors.size() < CROSS_PROCESS_MAX) {
      crossProcessMonitors.add(monitor);
    }
  }

  /// Warns about each JDK object in [#crossProcessMonitors] that the test has not shared on
  /// purpose.
  void warnOfCrossProcessMonitors(Home test) {
    for (Object monitor : crossProcessMonitors) {
      Class<?> type = monitor instanceof Class<?> locked ? locked : monitor.getClass();
      if (ProcessMonitors.isOfJdk(type)
          && ObjectGraph.search(test.sharedObjects(), monitor) != ObjectGraph.Result.FOUND) {
        test.warn(
            "a process has blocked another at a monitor of "
                + type.getName()
                + ", which they share and which a crash does not release: lock a private object");
      }
    }
  }
}
