package dev.dcore.node.process;

import java.nio.file.Path;
import java.util.List;

/// Starts further JVMs with the runtime of this one.
public final class Jvms {
  /// They are meant for a user's programs, and may name a debugger's port or a larger heap.
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private Jvms() {}

  /// Returns the path of this runtime's `java`.
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /// Prepares a JVM that has these arguments, and takes no options from the environment.
  public static ProcessBuilder plain(List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(java());
    builder.command().addAll(arguments);
    OPTION_VARIABLES.forEach(builder.environment()::remove);
    return builder;
  }
}
