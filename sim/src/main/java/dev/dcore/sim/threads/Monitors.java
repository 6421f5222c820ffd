package dev.dcore.sim.threads;

import java.util.ArrayList;
import java.util.List;

/// The threads of a run that wait at monitors.
///
/// The JVM wakes such a thread from a thread of its own, at a real time. That wake-up is dropped
/// ([ThreadHooks#unblock]); instead each blocked thread tries again after the step of another.
final class Monitors {
  /// Tries for a monitor that something outside the run may hold: about two seconds.
  static final int TRIES_MAX = 20_000;

  static final long TRY_PAUSE_NANOS = 50_000;

  private final List<SimThread> waiting = new ArrayList<>();

  /// Runs the thread until it blocks for a reason inside the run, or ends.
  ///
  /// Monitors in libraries, as of a cache or a logger, are shared with other runs and real threads.
  /// Such a holder lets go in a moment, and no other thread may overtake this one meanwhile.
  void step(SimThread thread, Runnable continuation) {
    waiting.remove(thread);
    StackTraceElement before = thread.blockedAt;
    thread.blockedAt = null;
    continuation.run();
    int state = Internals.state(thread.virtual);
    for (int tries = 0; state == Internals.BLOCKED && thread.blockedAt == null; tries++) {
      StackTraceElement at = thread.stack()[0];
      if (at.equals(before) || !mayBeShared(at) || tries == TRIES_MAX) {
        thread.blockedAt = at;
      } else {
        Internals.parkCarrier(TRY_PAUSE_NANOS);
        thread.carrier.retryNow(thread, continuation);
        state = Internals.state(thread.virtual);
      }
    }
    if (before == null || !before.equals(thread.blockedAt)) {
      retryBlocked();
    }
    if (state == Internals.BLOCKED || state == Internals.WAIT || state == Internals.TIMED_WAIT) {
      waiting.add(thread);
    }
  }

  private static boolean mayBeShared(StackTraceElement at) {
    return Stacks.isLibrary(at) && !at.getClassName().equals(Object.class.getName());
  }

  /// @return whether any thread is blocked
  boolean retryBlocked() {
    boolean any = false;
    for (int i = 0; i < waiting.size(); i++) {
      SimThread thread = waiting.get(i);
      if (!thread.frozen && Internals.state(thread.virtual) == Internals.BLOCKED) {
        Internals.unblock(thread.virtual);
        any = true;
      }
    }
    return any;
  }
}
