package dev.dcore.sim.threads.races;

import java.util.Arrays;

/// Operations on vector clocks. A clock holds, for each thread's *slot*, the time of that thread's
/// latest known access. Clocks are immutable, so most synchronization only copies a reference.
final class Clocks {
  static final long[] ZERO = {};

  private Clocks() {}

  static long time(long[] clock, int slot) {
    return slot < clock.length ? clock[slot] : 0;
  }

  /// Whether `clock` knows every access that `other` knows.
  @SuppressWarnings("ReferenceEquality") // Only a shortcut.
  static boolean covers(long[] clock, long[] other) {
    if (clock == other) {
      return true;
    } else if (other.length > clock.length) {
      return false; // A clock never ends with a zero.
    }
    for (int i = other.length - 1; i >= 0; i--) {
      if (other[i] > clock[i]) {
        return false;
      }
    }
    return true;
  }

  /// Returns the maximum of both clocks, which is `newer` itself if possible.
  static long[] join(long[] older, long[] newer) {
    if (covers(newer, older)) {
      return newer;
    } else if (covers(older, newer)) {
      return older;
    }
    long[] joined = Arrays.copyOf(older, Math.max(older.length, newer.length));
    for (int i = 0; i < newer.length; i++) {
      joined[i] = Math.max(joined[i], newer[i]);
    }
    return joined;
  }

  static long[] advance(long[] clock, int slot, long time) {
    if (time(clock, slot) >= time) {
      return clock;
    }
    long[] advanced = Arrays.copyOf(clock, Math.max(clock.length, slot + 1));
    advanced[slot] = time;
    return advanced;
  }
}
