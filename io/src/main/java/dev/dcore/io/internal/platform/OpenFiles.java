package dev.dcore.io.internal.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/// Reads the limit on the number of files and sockets that a process may have open.
public final class OpenFiles {
  /// Where Linux reports the limits of this process.
  public static final Path LIMITS = Path.of("/proc/self/limits");

  private OpenFiles() {}

  /// Returns the hard limit on open files. This is the effective limit, because the JVM raises its
  /// soft limit to the hard limit at startup.
  ///
  /// @param limits a file with the line `Max open files SOFT HARD files`
  /// @return the limit, or an empty optional if the system has no such file
  public static OptionalLong max(Path limits) {
    try {
      for (String line : Files.readAllLines(limits)) {
        if (line.startsWith("Max open files")) {
          String[] words = line.strip().split("\\s+", -1);
          String hard = words[words.length - 2];
          return OptionalLong.of(hard.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(hard));
        }
      }
    } catch (IOException | NumberFormatException _) {
      // Only Linux has this file.
    }
    return OptionalLong.empty();
  }
}
