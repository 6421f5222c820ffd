package dev.dcore.cli.sim.options;

import dev.dcore.cli.command.CommandFailed;

/// Rejects invalid options, and combinations of them.
public final class Usage {
  private Usage() {}

  public static void require(boolean condition, String message) throws CommandFailed {
    if (!condition) {
      throw CommandFailed.usage(message);
    }
  }
}
