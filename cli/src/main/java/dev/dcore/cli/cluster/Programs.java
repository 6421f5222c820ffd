package dev.dcore.cli.cluster;

import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Looks up executables on the search path.
///
/// @param path the value of `PATH`
record Programs(OperatingSystem system, String path) {
  static final Programs HERE =
      new Programs(
          OperatingSystem.current(), Objects.requireNonNullElse(System.getenv("PATH"), ""));

  boolean has(String program) {
    String name = system == OperatingSystem.WINDOWS ? program + ".exe" : program;
    return Arrays.stream(path.split(File.pathSeparator, -1))
        .anyMatch(folder -> new File(folder.isEmpty() ? "." : folder, name).canExecute());
  }

  /// Returns a command prefix that shields a process from this terminal's signals, such as Ctrl-C.
  /// The prefix preserves the process id.
  List<String> detachPrefix() {
    if (system == OperatingSystem.WINDOWS) {
      // No prefix is needed. A child process that inherits no standard stream gets its own hidden
      // console, so this terminal's signals do not reach it.
      return List.of();
    }
    return has("setsid")
        ? List.of("setsid")
        : List.of("/bin/sh", "-c", "trap '' HUP INT TSTP; exec \"$@\"", "sh");
  }
}
