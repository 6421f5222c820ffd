package dev.dcore.adapters.coordinators;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/// Clients that use a store concurrently.
final class Parallel {
  /// The work of one client.
  interface Task {
    void run(int thread) throws Exception;
  }

  private Parallel() {}

  /// Runs a task on several threads, passing each its index, and waits for all of them.
  static void run(int threads, Task task) throws Exception {
    List<FutureTask<Void>> running = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int thread = i;
      running.add(
          new FutureTask<>(
              () -> {
                task.run(thread);
                return null;
              }));
      Thread.startVirtualThread(running.getLast());
    }
    for (FutureTask<Void> each : running) {
      each.get();
    }
  }
}
