package dev.dcore.sim.files;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Assigns inode numbers to real files in the order in which a simulated machine asks for them. The
/// real numbers differ between hosts, and would make a run nondeterministic.
final class RealInodes {
  /// The device number reported for real files. Simulated files are on device 1.
  static final long DEVICE = 2;

  /// The first inode number for real files. It is far above the numbers of simulated files, because
  /// programs may compare inode numbers without comparing devices.
  private static final long FIRST = 1 << 30;

  record Key(Object real, long number) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && number == key.number && real.equals(key.real);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(number);
    }

    @Override
    public String toString() {
      return "(dev=" + DEVICE + ",ino=" + number + ")";
    }
  }

  private final Map<Object, Key> keys = new LinkedHashMap<>();

  Key of(Object realKey) {
    return keys.computeIfAbsent(realKey, _ -> new Key(realKey, FIRST + keys.size()));
  }
}
