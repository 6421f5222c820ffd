package dev.dcore.sim.experiment;

import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The system under test in an [Experiment]: the replicated store, a service or a program.
interface Subject {
  /// Receives the outcome of one request, at most once.
  interface Reply {
    void answered(long value);

    /// The request has had no effect, and will have none.
    void rejected(String reason);

    /// The outcome is unknown: the request may or may not take effect.
    void failed(String reason);
  }

  /// Passes a request to a running node.
  @FunctionalInterface
  interface Dispatcher {
    void ask(SimProcess node, Request request, Reply reply);
  }

  /// Advances virtual time until the condition holds, or until the deadline.
  @FunctionalInterface
  interface Time {
    void advanceUntil(BooleanSupplier condition, long deadlineNanos);
  }

  /// The running system: its simulation, its nodes in order starting with n1, and the functions
  /// that send requests and advance time.
  record RunningSystem(
      Simulation simulation, List<SimProcess> nodes, Dispatcher dispatcher, Time time) {}

  /// Creates a simulation, starts the nodes, and calls `body` with them.
  ///
  /// @param prepare a callback that can configure the simulation before any machine is added to it
  /// @throws AssertionError if the run fails
  void run(long seed, int nodes, Consumer<Simulation> prepare, Consumer<RunningSystem> body);
}
