package dev.dcore.sim.base;

/// How a run has ended.
public enum Ending {
  PASSED,

  /// An assumption has failed, which does not count as a failure.
  SKIPPED,

  /// Any failure that has no constant of its own, such as an assertion or an exception.
  VIOLATION,

  RACE,

  /// Threads wait for each other's locks.
  DEADLOCK,

  /// All threads wait, and nothing is left that could wake one.
  HANG,

  /// A watchdog or an interrupt has stopped the run, so its trace depends on real time.
  STOPPED
}
