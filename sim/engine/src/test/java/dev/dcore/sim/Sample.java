package dev.dcore.sim;

import dev.dcore.kernel.testing.Soak;
import java.util.List;
import java.util.stream.IntStream;

/// Chooses the cases of a test that has too many for `check`: a fixed sample there, and all cases
/// in `soak`.
public final class Sample {
  private Sample() {}

  /// One case in `parts`, evenly spread, starting with the first.
  public static <T> List<T> of(List<T> all, int parts) {
    return indexes(all.size(), parts).stream().map(all::get).toList();
  }

  /// As [#of], of the numbers from 0 to `size - 1`.
  public static List<Integer> indexes(int size, int parts) {
    int stride = Soak.ON ? 1 : parts;
    return IntStream.iterate(0, i -> i < size, i -> i + stride).boxed().toList();
  }
}
