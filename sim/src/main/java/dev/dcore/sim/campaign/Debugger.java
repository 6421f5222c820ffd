package dev.dcore.sim.campaign;

import java.lang.management.ManagementFactory;
import java.util.List;

/// A run that rests at a breakpoint looks like one that hangs, so watchdogs in real time ask here.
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
