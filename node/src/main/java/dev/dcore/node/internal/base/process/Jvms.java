package dev.dcore.node.internal.base.process;

import java.nio.file.Path;
import java.util.List;

/// Starts child JVMs with the same runtime as this one.
public final class Jvms {
  /// Environment variables that child JVMs do not inherit. They are meant for users' programs, and
  /// may set a debug port or a larger heap.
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
