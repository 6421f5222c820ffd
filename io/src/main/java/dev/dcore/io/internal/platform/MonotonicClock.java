package dev.dcore.io.internal.platform;

/// A clock that counts nanoseconds from a fixed point near the start of the process. It is never
/// adjusted, but it stands still while the machine is suspended. Thread-safe.
public final class MonotonicClock {

  private MonotonicClock() {}

  public static long nowNanos() {
    return Platform.current().uptimeNanos();
  }
}
