package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;
import java.io.File;

/// The script that has started this command.
final class Launcher {
  private Launcher() {}

  /// The first word of a command that is printed to be pasted. An archive's launcher passes its
  /// name as it was called.
  static String word() {
    return word(System.getProperty("dcore.launcher", "./dcore"), File.separatorChar == '\\');
  }

  static String word(String launcher, boolean windows) {
    if (!windows) {
      return Output.quoted(launcher);
    }
    // cmd knows only double quotes, which no file's name contains.
    return launcher.matches("[\\w.:\\\\-]+") ? launcher : '"' + launcher + '"';
  }
}
