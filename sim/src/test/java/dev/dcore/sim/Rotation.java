package dev.dcore.sim;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.List;
import java.util.stream.IntStream;

/// Chooses the cases of a test that has too many for `check`. The share depends on the commit, and
/// `soak` runs all cases.
public final class Rotation {
  private static final long FRESH = Long.getLong(ParallelSeeds.FRESH_PROPERTY, 0);

  /// The option that chooses the same cases again, for the message of a failure.
  public static final String REPLAY =
      Soak.ON ? "-Ddcore.soak=true" : "-D" + ParallelSeeds.FRESH_PROPERTY + "=" + FRESH;

  private Rotation() {}

  /// One case in `parts`, evenly spread, and at least one unless there are none.
  public static <T> List<T> share(List<T> all, int parts) {
    return indexes(all.size(), parts).stream().map(all::get).toList();
  }

  /// As [#share], of the numbers from 0 to `size - 1`.
  public static List<Integer> indexes(int size, int parts) {
    int stride = Soak.ON ? 1 : Math.clamp(size, 1, parts);
    return IntStream.iterate(Math.floorMod(FRESH, stride), i -> i < size, i -> i + stride)
        .boxed()
        .toList();
  }
}
