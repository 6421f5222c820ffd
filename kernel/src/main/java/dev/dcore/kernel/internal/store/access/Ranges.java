package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable set of byte strings, kept as sorted ranges that neither overlap nor touch.
final class Ranges {
  private final List<KeyRange> sorted = new ArrayList<>();

  Ranges(List<KeyRange> ranges) {
    ranges.stream()
        .filter(each -> isBefore(each.from(), each.to()))
        .sorted(Comparator.comparing(KeyRange::from, Arrays::compareUnsigned))
        .forEachOrdered(this::append);
  }

  private void append(KeyRange next) {
    if (sorted.isEmpty() || !isAtOrAfter(sorted.getLast().to(), next.from())) {
      sorted.add(next);
    } else if (!isAtOrAfter(sorted.getLast().to(), next.to())) {
      sorted.add(new KeyRange(sorted.removeLast().from(), next.to()));
    }
  }

  boolean contains(byte[] key) {
    KeyRange floor = floor(key);
    return floor != null && isBefore(key, floor.to());
  }

  /// Whether this set contains the whole range. An empty range counts as contained only if it lies
  /// inside one of the set's ranges or on its boundary.
  boolean covers(KeyRange range) {
    KeyRange floor = floor(range.from());
    return floor != null
        && isAtOrAfter(floor.to(), range.from())
        && isAtOrAfter(floor.to(), range.to());
  }

  /// Returns the non-empty parts of the range that are in this set, in order.
  List<KeyRange> within(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>();
    for (KeyRange each : sorted) {
      byte[] from = isBefore(each.from(), range.from()) ? range.from() : each.from();
      byte[] to = isAtOrAfter(each.to(), range.to()) ? range.to() : each.to();
      if (isBefore(from, to)) {
        parts.add(new KeyRange(from, to));
      }
    }
    return parts;
  }

  /// Returns the last range that begins at or before the key, or null if there is none.
  private @Nullable KeyRange floor(byte[] key) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBefore(key, sorted.get(middle).from())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low == 0 ? null : sorted.get(low - 1);
  }

  private static boolean isBefore(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }

  /// Returns whether `end` is at or after `other`. A null bound means infinity.
  private static boolean isAtOrAfter(byte @Nullable [] end, byte @Nullable [] other) {
    return end == null || (other != null && Arrays.compareUnsigned(end, other) >= 0);
  }
}
