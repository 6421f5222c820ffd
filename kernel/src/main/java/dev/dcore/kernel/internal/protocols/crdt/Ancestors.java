package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Tracks which earlier writes a value has overwritten. These writes are the value's *ancestors*. A
/// key can have several concurrent values, each called a [Sibling], and each has its own ancestors.
/// An ancestor is recorded as a [Dot], the pair of writer and counter that identifies a write. The
/// dot also stands for the same writer's earlier writes to the key.
///
/// Ancestors keep a delayed write from being lost. For example:
///
/// 1. A writer overwrites value A with B, but B does not reach this replica.
/// 2. The writer is retired ([Retirement]). From then on, the version vector reports all its writes
///    as seen, including B.
/// 3. B arrives. A write that has been seen but is not stored would normally count as deleted.
/// 4. However, this replica still holds A, which is an ancestor of B. If it had ever received B, it
///    would have dropped A. So B is new, and the replica keeps it.
final class Ancestors {
  /// The maximum number of writers in a sibling's list of ancestors. Each takes about 30 bytes.
  ///
  /// The list must reach back to the value that a partitioned replica still holds. It does so
  /// unless about this many writers overwrite the key during the partition.
  static final int WRITERS_MAX = 8;

  /// The maximum number of siblings per key that keep their ancestors. The limit ensures that all
  /// values of a key (its *row*) fit in one disk write.
  private static final int SIBLINGS_MAX = 64;

  private Ancestors() {}

  /// Returns the ancestors of a new sibling, latest first. `before` holds the key's siblings before
  /// the write.
  ///
  /// @param surviving the siblings in `before` that the new one does not replace
  static List<Dot> of(List<Sibling> before, List<Sibling> surviving) {
    if (before.size() == surviving.size()) {
      return List.of();
    }
    List<Sibling> replaced = new ArrayList<>(before);
    replaced.removeAll(surviving);
    replaced.sort(Entry.BY_TIME.reversed());
    List<Dot> all = new ArrayList<>();
    replaced.forEach(sibling -> all.add(sibling.dot()));
    replaced.forEach(sibling -> all.addAll(sibling.ancestors()));
    Map<Writer, Dot> latestByWriter = new LinkedHashMap<>();
    for (Dot dot : all) {
      if (!includesAny(dot, surviving)) {
        latestByWriter.merge(dot.writer(), dot, (a, b) -> a.counter() >= b.counter() ? a : b);
      }
    }
    return latestByWriter.values().stream().limit(WRITERS_MAX).toList();
  }

  /// Returns true if a replica has certainly never seen `sibling`. This is the case if the replica
  /// still holds one of the sibling's ancestors, or has not yet received one of them.
  ///
  /// @param row the replica's values for the key
  /// @param context a predicate that says whether the replica has seen a dot
  static boolean neverSeen(Sibling sibling, List<Sibling> row, Predicate<Dot> context) {
    return sibling.ancestors().stream()
        .anyMatch(dot -> includesAny(dot, row) || !context.test(dot));
  }

  /// Drops the ancestors of all siblings after the first [#SIBLINGS_MAX].
  static List<Sibling> bounded(List<Sibling> siblings) {
    if (siblings.size() <= SIBLINGS_MAX) {
      return siblings;
    }
    List<Sibling> all = new ArrayList<>(siblings);
    all.subList(SIBLINGS_MAX, all.size()).replaceAll(Sibling::withoutAncestors);
    return List.copyOf(all);
  }

  /// Returns whether one of the siblings is the write `ancestor`, or an earlier write by the same
  /// writer.
  private static boolean includesAny(Dot ancestor, List<Sibling> siblings) {
    for (Sibling sibling : siblings) {
      Dot dot = sibling.dot();
      if (dot.writer().equals(ancestor.writer()) && dot.counter() <= ancestor.counter()) {
        return true;
      }
    }
    return false;
  }
}
