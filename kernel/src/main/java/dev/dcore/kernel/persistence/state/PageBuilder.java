package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.persistence.state.ChangePage.Changed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds a [ChangePage] from changes that arrive in any order. It keeps the earliest log positions
/// that fit the page's limits, and never splits the changes of one position. The first position is
/// kept whatever its size.
final class PageBuilder {
  private static final Comparator<Changed> BY_KEY =
      Comparator.comparing(each -> each.entry().key(), Arrays::compareUnsigned);

  private final TreeMap<Long, List<Changed>> byPosition = new TreeMap<>();
  private long changesLeft;
  private long bytesLeft;
  private long through;

  /// @param through the last log position that the page should cover. The page ends earlier if the
  ///   changes do not all fit.
  PageBuilder(long through, int changesMax, long bytesMax) {
    this.through = through;
    this.changesLeft = changesMax;
    this.bytesLeft = bytesMax;
  }

  long through() {
    return through;
  }

  /// Returns whether the page exceeds a limit. That happens only if the changes of a single
  /// position are too many or too large.
  boolean overflows() {
    return changesLeft < 0 || bytesLeft < 0;
  }

  /// Adds a change. If the page then exceeds a limit, drops its latest positions.
  ///
  /// @param change a change at or before the position [#through]
  void add(Changed change) {
    byPosition.computeIfAbsent(change.entry().position(), _ -> new ArrayList<>()).add(change);
    changesLeft--;
    bytesLeft -= bytes(change);
    while (overflows() && byPosition.size() > 1) {
      endBefore(byPosition.lastKey());
    }
  }

  /// Leaves this position and all later ones to the next page.
  void endBefore(long position) {
    through = Math.min(through, position - 1);
    Map<Long, List<Changed>> later = byPosition.tailMap(position);
    for (List<Changed> changes : later.values()) {
      changesLeft += changes.size();
      bytesLeft += changes.stream().mapToLong(PageBuilder::bytes).sum();
    }
    later.clear();
  }

  ChangePage build() {
    List<Changed> ordered = new ArrayList<>();
    for (List<Changed> changes : byPosition.values()) {
      changes.sort(BY_KEY);
      ordered.addAll(changes);
    }
    return new ChangePage(ordered, through);
  }

  private static long bytes(Changed change) {
    Entry previous = change.previous();
    return (long) change.entry().key().length
        + change.entry().value().length
        + (previous == null ? 0 : previous.value().length);
  }
}
