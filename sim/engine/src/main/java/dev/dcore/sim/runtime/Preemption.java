package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// Where the simulator may preempt a program's threads. At every level, it also switches threads
/// when a thread blocks.
@Api
public enum Preemption {
  /// Threads are never preempted.
  NONE,

  /// Threads may be preempted before they use a monitor, a volatile field, a socket or
  /// `java.util.concurrent`.
  SYNCHRONIZATION,

  /// Threads may also be preempted before they access plain fields, array elements and ordinary
  /// collections. This finds data races, but is slower.
  FIELDS;

  /// Returns the name as it is written on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
