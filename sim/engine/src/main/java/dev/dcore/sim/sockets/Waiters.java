package dev.dcore.sim.sockets;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The threads that are blocked in a simulated system call.
///
/// They wait with `LockSupport.park`, which may consume a permit that the program granted with
/// `unpark` for its own purposes. A real system call would not consume that permit, so this class
/// restores it after the wait.
final class Waiters {
  static final long NO_TIMEOUT = 0;

  private final List<Thread> waiting = new ArrayList<>();

  /// Waits until the next [#wake].
  ///
  /// @param nanos the timeout, or [#NO_TIMEOUT]
  /// @param interruptible whether an interrupt ends the wait. The thread's interrupt status is
  ///   preserved in either case
  void await(long nanos, boolean interruptible) {
    Thread thread = Thread.currentThread();
    long begin = System.nanoTime();
    boolean interrupted = false;
    boolean consumedPermit = false;
    waiting.add(thread);
    try {
      while (waiting.contains(thread) && !(interruptible && thread.isInterrupted())) {
        interrupted |= Thread.interrupted();
        long left = nanos - (System.nanoTime() - begin);
        if (nanos == NO_TIMEOUT) {
          LockSupport.park(this);
        } else if (left > 0) {
          LockSupport.parkNanos(this, left);
        } else {
          break;
        }
        boolean timedOut = nanos != NO_TIMEOUT && System.nanoTime() - begin >= nanos;
        consumedPermit |= waiting.contains(thread) && !timedOut;
      }
    } finally {
      waiting.remove(thread);
    }
    if (interrupted) {
      thread.interrupt();
    } else if (consumedPermit) {
      LockSupport.unpark(thread);
    }
  }

  void wake() {
    while (!waiting.isEmpty()) {
      LockSupport.unpark(waiting.removeFirst());
    }
  }
}
