package dev.dcore.io.internal.loop;

import java.util.List;

/// Finds the threads that a node has created in this process.
final class Threads {
  private Threads() {}

  /// Returns the names of the given node's live threads.
  static List<String> named(String node) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("dcore-") && name.contains("-" + node))
        .toList();
  }
}
