package dev.dcore.sim.program;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.util.List;

/// What one of a test's concurrent clients does. See [Register] for an example.
@ExtensionPoint
@FunctionalInterface
public interface SimulatedClient {
  /// Makes the client's calls of one round. An exception ends only this round of this client,
  /// because calls fail under faults. An `AssertionError` fails the run. So does a programming
  /// error, such as a null reference, before any fault has struck.
  ///
  /// @param number the round's number, from 1
  void round(int number) throws Exception;

  /// Runs each client on its own thread, and returns when all have finished. The clients begin each
  /// round at about the same time, half a second after the end of the previous round. A client that
  /// fails in every round causes a warning.
  ///
  /// @throws IllegalArgumentException if there is no round or no client
  /// @throws IllegalStateException outside a run
  static void run(int rounds, SimulatedClient... clients) throws InterruptedException {
    if (rounds < 1 || clients.length == 0) {
      throw new IllegalArgumentException("a workload needs at least one round and one client");
    }
    Rounds.run(rounds, List.of(clients));
  }
}
