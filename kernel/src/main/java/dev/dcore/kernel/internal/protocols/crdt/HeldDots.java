package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Shrinks the version vector that is sent with changed rows ([Deltas]). A *row* holds the
/// concurrent values (siblings) of one key. A *dot* is the id of one write, and is *held* as long
/// as some row contains the written value.
///
/// The receiver uses the vector to learn which values of the sent rows were replaced or deleted. A
/// dot that is held by a different row is irrelevant to that, so it can be omitted. A dot that no
/// row holds must be included, because it may have been deleted from one of the sent rows. The part
/// of the vector that remains is the *context* of those rows.
///
/// To find the dots that it can omit, this class tracks a *run* for each writer: the writer's
/// latest consecutive dots that are all still held.
///
/// Invariant: every dot of a run is held by a row. A held dot may be missing from the runs, which
/// only makes contexts larger.
final class HeldDots {
  /// A range of one writer's counters, from `after` (exclusive) to `last` (inclusive).
  private record Run(long after, long last) {}

  private static final Run NONE = new Run(0, 0);
  private static final Comparator<Sibling> BY_DOT = Comparator.comparing(Sibling::dot);

  /// The maximum number of runs. If it is exceeded, all runs are discarded. The limit on active
  /// writers is not enough, because rows may also hold the dots of any number of former (retired)
  /// writers.
  private static final int RUNS_MAX = 2 * Limits.WRITERS_MAX;

  /// The latest run of each writer.
  private final Map<Writer, Run> runs = new LinkedHashMap<>();

  /// Updates the runs after a row has changed. See [Replica.Observer].
  void onChanged(List<Sibling> before, Row after) {
    after.siblings().forEach(sibling -> onHeld(sibling.dot()));
    for (Sibling sibling : before) {
      if (Collections.binarySearch(after.siblings(), sibling, BY_DOT) < 0) {
        onDropped(sibling.dot());
      }
    }
  }

  private void onHeld(Dot dot) {
    Run run = runs.getOrDefault(dot.writer(), NONE);
    if (dot.counter() > run.last()) {
      long after = dot.counter() == run.last() + 1 ? run.after() : dot.counter() - 1;
      runs.put(dot.writer(), new Run(after, dot.counter()));
    }
    if (runs.size() > RUNS_MAX) {
      runs.clear();
    }
  }

  private void onDropped(Dot dot) {
    runs.computeIfPresent(
        dot.writer(), (_, run) -> new Run(Math.max(run.after(), dot.counter()), run.last()));
  }

  /// Returns the part of the version vector `seen` that is needed to merge these rows. The entries
  /// for retired writers (floors) are always included.
  VersionVector contextOf(List<Row> rows, VersionVector seen) {
    Map<Writer, Long> highestInRows = new LinkedHashMap<>();
    for (Row row : rows) {
      row.siblings()
          .forEach(
              each -> highestInRows.merge(each.dot().writer(), each.dot().counter(), Math::max));
    }
    List<Dot> dots = new ArrayList<>();
    for (Dot last : seen.dots()) {
      Run run = runs.getOrDefault(last.writer(), NONE);
      long lastOutsideRun = last.counter() > run.last() ? last.counter() : run.after();
      long needed = Math.max(lastOutsideRun, highestInRows.getOrDefault(last.writer(), 0L));
      if (needed > 0) {
        dots.add(new Dot(last.writer(), Math.min(needed, last.counter())));
      }
    }
    return new VersionVector(dots, seen.floors());
  }
}
