package dev.dcore.sim.threads;

import org.jspecify.annotations.Nullable;

/// What the scheduler knows of a process that has a simulated JVM to itself.
public interface OwnJvm {
  /// Returns the simulated JVM of the calling thread. Returns null in a plain `main`, in a node of
  /// a `LocalCluster`, and in the static initializer of a class that is shared between runs.
  static @Nullable OwnJvm current(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    OwnJvm jvm = run != null && run.where().isInProcess() ? run.home().jvm() : null;
    return run != null && jvm != null && SharedState.isSimulated(run) ? jvm : null;
  }

  /// The name of the process's machine.
  String name();

  /// The loader that the process sees as the system class loader.
  ClassLoader loader();

  /// The thread's ID within the process.
  long idOf(Thread thread);

  void onEnded(SimThread thread);

  /// Handles an exception for which neither the thread nor its groups have a handler.
  void uncaught(Thread thread, Throwable thrown);
}
