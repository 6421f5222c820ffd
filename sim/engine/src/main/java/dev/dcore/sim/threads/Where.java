package dev.dcore.sim.threads;

/// Where the code on a [Carrier] is running. Exactly one of these holds at any time.
public enum Where {
  /// The simulator's own event loop, which belongs to no process.
  EVENT_LOOP,

  /// A simulated thread. Only here may the simulator preempt the code.
  THREAD,

  /// A simulated thread after the end of the run, which is only unwinding its stack.
  UNWINDING,

  /// Inside [Carrier#visit], on behalf of a process. The code must not block.
  VISIT,

  /// Inside [Carrier#really], during a step or a visit. The code sees the real JVM, and the
  /// simulator must not switch threads.
  REAL_JVM;

  /// Whether the code sees the clocks, files and sockets of [a process][Carrier#home].
  public boolean isInProcess() {
    return this != EVENT_LOOP && this != REAL_JVM;
  }
}
