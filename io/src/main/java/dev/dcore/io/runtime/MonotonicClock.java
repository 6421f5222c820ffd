package dev.dcore.io.runtime;

import dev.dcore.io.platform.Platform;

/// A clock that counts nanoseconds from a fixed point near the start of the process. It is never
/// adjusted, but it stands still while the machine is suspended. Thread-safe.
final class MonotonicClock {

  private MonotonicClock() {}

  static long nowNanos() {
    return Platform.current().uptimeNanos();
  }
}
