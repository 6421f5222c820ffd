package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;

/// Prevents `dcore up` from starting agents after Ctrl-C. Each agent is started inside [#pass],
/// which fails once the gate is closed. The shutdown thread closes the gate before it stops the
/// agents. Closing waits for a start that is in progress, so the shutdown cannot miss that agent.
final class StartGate {
  /// An action that runs only if the gate is open. The gate cannot close while the action runs.
  @FunctionalInterface
  interface Action {
    void run() throws CommandFailed;
  }

  private boolean closed;

  /// Runs the action, or throws if the gate is closed.
  synchronized void pass(Action action) throws CommandFailed {
    requireOpen();
    action.run();
  }

  synchronized void requireOpen() throws CommandFailed {
    if (closed) {
      throw new CommandFailed("interrupted while starting");
    }
  }

  synchronized void close() {
    closed = true;
  }

  synchronized boolean isClosed() {
    return closed;
  }
}
