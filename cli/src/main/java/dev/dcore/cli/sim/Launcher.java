package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;

/// The script that has started this command.
final class Launcher {
  private Launcher() {}

  /// The first word of a command that is printed to be pasted. An archive's launcher passes its
  /// name as it was called.
  static String word() {
    return Output.quoted(System.getProperty("dcore.launcher", "./dcore"));
  }
}
