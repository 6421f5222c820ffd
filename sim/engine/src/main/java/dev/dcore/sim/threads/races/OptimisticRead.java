package dev.dcore.sim.threads.races;

import org.jspecify.annotations.Nullable;

/// The reads of one thread from `StampedLock.tryOptimisticRead` until it validates a stamp or takes
/// the lock. They may race if it does, so their first race is held back until that is known.
final class OptimisticRead {
  private final Thread thread;

  /// How often the thread has asked for a stamp.
  long stamps;

  boolean isValidated;
  @Nullable Race race;

  OptimisticRead(Thread thread) {
    this.thread = thread;
  }

  /// Whether no validation is to be expected, now that the test has ended. A thread that was
  /// stopped in its first attempt gets the benefit of the doubt.
  boolean isAbandoned() {
    return stamps > 1 || thread.equals(Thread.currentThread()) || !thread.isAlive();
  }
}
