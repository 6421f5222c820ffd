package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.persistence.compaction.CompactionPlan;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.SegmentStats;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that a user's [CompactionPlan] preserves the invariants of [SegmentStats]. A compaction
/// relies on them when it drops a tombstone or folds a patch.
final class PlanCheck {
  private PlanCheck() {}

  /// Returns the plan if it is safe.
  ///
  /// @throws IllegalArgumentException otherwise
  static CompactionPlan checked(@Nullable CompactionPlan plan, List<SegmentStats> segments) {
    if (plan == null) {
      throw new IllegalArgumentException("it returned null");
    } else if (plan.isNothing()) {
      return plan;
    }
    List<SegmentStats> inputs = find(plan.inputs(), segments);
    for (SegmentStats witness : find(plan.witnesses(), segments)) {
      require(
          inputs.stream().allMatch(it -> !it.overlaps(witness) || it.olderThan(witness)),
          "the witness " + witness.id() + " is older than an input");
    }
    for (SegmentStats other : segments) {
      if (!inputs.contains(other)) {
        checkOrder(inputs, plan, other);
      }
    }
    return plan;
  }

  /// Checks that the output has the same order relative to another segment as each input has.
  private static void checkOrder(
      List<SegmentStats> inputs, CompactionPlan plan, SegmentStats other) {
    int level = plan.outputLevel();
    String segment = "the segment " + other.id();
    boolean startsBefore = inputs.stream().anyMatch(it -> it.minSequence() <= other.maxSequence());
    if (level == other.level() && level == 0) {
      require(
          !startsBefore || inputs.stream().allMatch(it -> it.maxSequence() < other.minSequence()),
          segment + " lies between its inputs in time");
    } else if (level == other.level()) {
      require(
          staysApart(inputs, plan.cuts(), other),
          "its output would overlap " + segment + " in level " + level);
    }
    boolean outputIsOlder = level == other.level() ? startsBefore : level > other.level();
    require(
        inputs.stream().allMatch(it -> !it.overlaps(other) || it.olderThan(other) == outputIsOlder),
        "it would move versions of a key past those in " + segment);
  }

  /// Returns whether no output segment can span the other segment's keys: it overlaps no input, and
  /// a cut separates the inputs below it from those above.
  private static boolean staysApart(List<SegmentStats> inputs, List<Key> cuts, SegmentStats other) {
    List<Key> below =
        inputs.stream()
            .map(SegmentStats::lastKey)
            .filter(it -> it.compareTo(other.firstKey()) < 0)
            .toList();
    List<Key> above =
        inputs.stream()
            .map(SegmentStats::firstKey)
            .filter(it -> other.lastKey().compareTo(it) < 0)
            .toList();
    if (below.size() + above.size() < inputs.size()) {
      return false;
    }
    if (below.isEmpty() || above.isEmpty()) {
      return true;
    }
    Key last = Collections.max(below);
    Key first = Collections.min(above);
    return cuts.stream().anyMatch(cut -> last.compareTo(cut) < 0 && cut.compareTo(first) <= 0);
  }

  private static List<SegmentStats> find(List<Long> ids, List<SegmentStats> segments) {
    List<SegmentStats> found = segments.stream().filter(it -> ids.contains(it.id())).toList();
    require(found.size() == ids.size(), "it names a segment twice, or an unknown one: " + ids);
    return found;
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
