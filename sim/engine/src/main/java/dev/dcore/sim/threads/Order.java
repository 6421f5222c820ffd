package dev.dcore.sim.threads;

import dev.dcore.sim.threads.races.ThreadClock;
import org.jspecify.annotations.Nullable;

/// Tells the race detector about order that passes through the simulator, as from a socket's writer
/// to its reader. What a thread did before it *releases* an object happens before what a thread
/// does after it *acquires* that object. The calls have no effect outside a simulated thread.
///
/// The constants stand for media that have no object of their own.
public enum Order {
  /// The start and end of processes, the test's calls, and the nodes of a `LocalCluster`.
  MACHINES,

  /// Datagrams, and the opening and closing of ports.
  NETWORK,

  FILES;

  public static void release(Object object) {
    ThreadClock thread = caller();
    if (thread != null) {
      thread.release(object);
    }
  }

  public static void acquire(@Nullable Object object) {
    ThreadClock thread = caller();
    if (object != null && thread != null) {
      thread.acquire(object);
    }
  }

  private static @Nullable ThreadClock caller() {
    Carrier carrier = Carrier.current();
    return carrier == null ? null : carrier.runningClock();
  }
}
