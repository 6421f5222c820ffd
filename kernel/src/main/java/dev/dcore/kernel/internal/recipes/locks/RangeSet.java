package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Disjoint ranges of keys, in order. Immutable.
final class RangeSet {
  static final RangeSet EMPTY = new RangeSet(List.of());

  /// Orders the ends of ranges, where null means no end.
  private static final Comparator<byte @Nullable []> ENDS =
      Comparator.nullsLast(Arrays::compareUnsigned);

  private final TreeMap<byte[], KeyRange> byStart = new TreeMap<>(Arrays::compareUnsigned);

  /// Merges the ranges that overlap.
  RangeSet(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.sort((one, other) -> Arrays.compareUnsigned(one.from(), other.from()));
    for (KeyRange next : sorted) {
      KeyRange last = around(next.from());
      if (last == null) {
        byStart.put(next.from(), next);
      } else if (ENDS.compare(next.to(), last.to()) > 0) {
        byStart.put(last.from(), new KeyRange(last.from(), next.to()));
      }
    }
  }

  Collection<KeyRange> ranges() {
    return byStart.values();
  }

  /// Returns the range that contains a key, or null.
  @Nullable KeyRange around(byte[] key) {
    Map.Entry<byte[], KeyRange> floor = byStart.floorEntry(key);
    return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
  }

  /// Returns whether one range contains all these keys.
  boolean covers(KeyRange keys) {
    KeyRange range = around(keys.from());
    return range != null && ENDS.compare(keys.to(), range.to()) <= 0;
  }

  boolean hasExactly(KeyRange keys) {
    KeyRange range = byStart.get(keys.from());
    return range != null && Arrays.equals(keys.to(), range.to());
  }

  boolean isSameAs(RangeSet other) {
    return byStart.size() == other.byStart.size() && ranges().stream().allMatch(other::hasExactly);
  }
}
