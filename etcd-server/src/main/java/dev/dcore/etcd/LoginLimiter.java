package dev.dcore.etcd;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Rate-limits failed logins per address, and per user name at an address. There is no limit per
/// name alone, which would let anyone lock a user out. Thread-safe.
final class LoginLimiter {
  /// Maximum burst of failed logins for one user name at one address. The allowance refills over
  /// one [#PERIOD].
  static final int FAILURES_PER_NAME = 10;

  private static final int FAILURES_PER_ADDRESS = 60;
  static final Duration PERIOD = Duration.ofMinutes(1);

  /// Maximum number of tracked [Source]s. Each failed login requires a slow password hash, so the
  /// server cannot process nearly this many failures in one period.
  private static final int SOURCES_MAX = 50_000;

  /// What a limit applies to: an address, or one user name at that address.
  ///
  /// @param name the hash code of the user name, or -1 for all names
  private record Source(InetAddress address, long name) {
    static Source of(InetAddress address, String name) {
      return new Source(address, Integer.toUnsignedLong(name.hashCode()));
    }

    static Source of(InetAddress address) {
      return new Source(address, -1);
    }

    long costNanos() {
      return PERIOD.toNanos() / (name < 0 ? FAILURES_PER_ADDRESS : FAILURES_PER_NAME);
    }
  }

  /// Maps each source to the time at which its allowance will be full again. The source whose last
  /// failure is oldest comes first.
  private final LinkedHashMap<Source, Long> refilledAtNanos = new LinkedHashMap<>();

  synchronized boolean allows(InetAddress address, String name, long nowNanos) {
    return refillNanosAfterFailure(Source.of(address), nowNanos) <= PERIOD.toNanos()
        && refillNanosAfterFailure(Source.of(address, name), nowNanos) <= PERIOD.toNanos();
  }

  synchronized void onFailure(InetAddress address, String name, long nowNanos) {
    for (Source each : new Source[] {Source.of(address), Source.of(address, name)}) {
      refilledAtNanos.putLast(each, nowNanos + refillNanosAfterFailure(each, nowNanos));
      if (refilledAtNanos.size() > SOURCES_MAX) {
        refilledAtNanos.pollFirstEntry();
      }
    }
  }

  /// Returns how long the source's allowance would take to refill after one more failure.
  private long refillNanosAfterFailure(Source source, long nowNanos) {
    return Math.max(0, refilledAtNanos.getOrDefault(source, nowNanos) - nowNanos)
        + source.costNanos();
  }
}
