package dev.dcore.sim.check.model;

import dev.dcore.sim.base.Debugger;
import dev.dcore.sim.check.NotCheckable;
import org.jspecify.annotations.Nullable;

/// Detects a call into the user's code that never returns during model checking. It counts polls
/// instead of elapsed time, so suspending the process causes no false alarm. One thread polls, and
/// only one call runs at a time.
final class Watchdog {
  private static final class Call {
    final Thread thread = Thread.currentThread();
    int polls;
  }

  private volatile @Nullable Call current;

  void run(Runnable code) {
    current = new Call();
    try {
      code.run();
    } finally {
      current = null;
    }
  }

  /// Checks whether the current call is stuck.
  ///
  /// @throws NotCheckable if the same call has been running for `pollsMax` polls. The exception
  ///   carries that call's stack trace
  void poll(int pollsMax) {
    Call call = current;
    if (call != null && ++call.polls >= pollsMax && !Debugger.isEnabled()) {
      NotCheckable stuck =
          new NotCheckable("a step or a property does not return: it blocks, or loops forever");
      stuck.setStackTrace(call.thread.getStackTrace());
      throw stuck;
    }
  }
}
