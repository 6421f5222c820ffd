package dev.dcore.cli.sim.reports;

import dev.dcore.cli.command.Output;

/// The name of the launcher script that started this process.
public final class Launcher {
  private Launcher() {}

  /// Returns the launcher's name, such as `./dcore`, for use in commands that the user can copy and
  /// paste. An installed launcher sets the property `dcore.launcher` to the name by which it was
  /// invoked.
  public static String name() {
    return Output.quoted(System.getProperty("dcore.launcher", "./dcore"));
  }
}
