package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;

/// The platform threads and thread groups that one simulated process sees. The test and the nodes
/// of a `LocalCluster` share one instance, as they would share a JVM.
final class PlatformThreads {
  private static final Constructor<?> ROOT_GROUP_CONSTRUCTOR =
      Privates.constructor(ThreadGroup.class);

  final ThreadGroup system = (ThreadGroup) Privates.create(ROOT_GROUP_CONSTRUCTOR);
  final ThreadGroup main = new ThreadGroup(system, "main");
  final ThreadGroup ofVirtualThreads = new ThreadGroup(system, "VirtualThreads");

  /// The live threads, oldest first.
  final List<SimThread> live = new ArrayList<>();

  int peak;
  long started;

  /// The number of `ForkJoinPool`s created so far, used in the names of their workers.
  int forkJoinPools;

  /// Returns the threads of the calling process.
  static PlatformThreads of(Carrier carrier) {
    return carrier.platformThreads(carrier.home());
  }

  void onStarted(SimThread thread) {
    live.add(thread);
    started++;
    peak = Math.max(peak, live.size());
  }
}
