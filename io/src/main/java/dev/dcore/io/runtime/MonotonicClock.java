package dev.dcore.io.runtime;

import dev.dcore.io.platform.Platform;

/// Nanoseconds since this process first asked; never stopped or set, but standing still while the
/// machine is suspended. Safe for use by several threads.
final class MonotonicClock {

  private MonotonicClock() {}

  static long nowNanos() {
    return Platform.current().uptimeNanos();
  }
}
