package dev.dcore.kernel.internal.store;

/// Signals that a user's state machine threw an undeclared exception or returned null. If this
/// happens while applying a command, the replica must stop. Other replicas may have applied the
/// command successfully, so continuing could make their states diverge.
public final class MachineFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MachineFailed(String operation, Throwable cause) {
    super("the state machine failed on " + operation + ": " + cause, cause);
  }
}
