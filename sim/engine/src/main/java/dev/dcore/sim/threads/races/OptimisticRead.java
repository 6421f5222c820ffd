package dev.dcore.sim.threads.races;

import org.jspecify.annotations.Nullable;

/// The reads of one thread from `StampedLock.tryOptimisticRead` until it validates a stamp or takes
/// the lock. They may race if it does, so their first race is held back until that is known.
final class OptimisticRead {
  private final Thread thread;

  boolean isValidated;
  @Nullable Race race;

  OptimisticRead(Thread thread) {
    this.thread = thread;
  }

  /// Whether no validation is to be expected, now that the test has ended. A thread that still runs
  /// may be in the middle of an attempt.
  boolean isAbandoned() {
    return thread.equals(Thread.currentThread()) || !thread.isAlive();
  }
}
