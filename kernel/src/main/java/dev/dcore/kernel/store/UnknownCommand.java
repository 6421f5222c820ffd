package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;

/// Thrown for a log entry that this version cannot apply. The replica stops at that entry, because
/// its state would otherwise diverge from replicas that know the command.
@Api
public final class UnknownCommand extends Exception {
  private static final long serialVersionUID = 1L;

  /// Creates the exception.
  ///
  /// @param reason one sentence that says why the command cannot be applied
  public UnknownCommand(String reason) {
    super(reason);
  }
}
