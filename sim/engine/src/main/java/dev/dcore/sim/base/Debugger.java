package dev.dcore.sim.base;

import java.lang.management.ManagementFactory;
import java.util.List;

/// Detects whether a debugger may be attached. A simulation that is paused at a breakpoint looks as
/// if it had hung, so watchdogs check for a debugger before they report a hang.
public final class Debugger {
  private Debugger() {}

  /// Whether this JVM was started with the debug agent.
  public static boolean isEnabled() {
    return isAmong(ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  static boolean isAmong(List<String> flags) {
    return flags.stream()
        .anyMatch(flag -> flag.matches("-(agentlib:|Xrun|agentpath:[^=]*)jdwp\\b.*"));
  }
}
