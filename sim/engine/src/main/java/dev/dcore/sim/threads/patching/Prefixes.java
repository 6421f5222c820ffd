package dev.dcore.sim.threads.patching;

import java.util.List;

/// Matches class and member names against prefixes. This code runs during class loading, so it must
/// not use lambdas or other `invokedynamic` call sites, whose linking would load more classes.
public final class Prefixes {
  private Prefixes() {}

  public static boolean match(List<String> prefixes, String name) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }
}
