package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.internal.base.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Represents a replicated counter as the concurrent values (*siblings*) of one key. Each writer
/// keeps the sum of its own additions in one sibling, which is called its *share*.
///
/// Every writer belongs to a group, its *lineage*, and has an *epoch* that says when it began.
/// [Retirement] retires all writers of a lineage whose epoch is below a threshold, the *floor*.
/// Their shares never change again, so any replica can replace them with one sibling that holds
/// their sum. That sibling is called a *fold*.
///
/// ```text
///   share:  sum (8)
///   fold:   sum (8) | lineage (8) | floor (8)      big endian
/// ```
///
/// Two replicas may fold the same shares concurrently. A later fold includes every earlier one of
/// its lineage, so only the fold with the highest floor counts. A fold is not a new update: if a
/// replica has deleted the shares, it treats their fold as deleted too. [Folding] ensures that a
/// deletion removes all of those shares or none.
final class Shares {
  private static final int SHARE_BYTES = 8;
  private static final int FOLD_BYTES = 24;
  private static final int LINEAGE_AT = 8;
  private static final int FLOOR_AT = 16;

  /// A counter with this many shares accepts no new one, so that concurrent ones still fit its row.
  static final int SHARES_MAX =
      Limits.ROW_BYTES_MAX / (Row.SIBLING_BYTES + SHARE_BYTES) - Limits.CONCURRENT_WRITERS_MAX;

  private Shares() {}

  static long total(List<Sibling> siblings) {
    return sum(siblings, _ -> true);
  }

  static byte[] share(long sum) {
    return Bytes.ofLong(sum);
  }

  static boolean isShareOf(Writer writer, Sibling sibling) {
    return sibling.value().length == SHARE_BYTES && sibling.dot().writer().equals(writer);
  }

  static boolean foldable(List<Sibling> siblings, VersionVector.Floor floor) {
    return siblings.stream().anyMatch(sibling -> !isFold(sibling) && below(floor, sibling));
  }

  /// Returns the fold that replaces all siblings that are [#below] the floor.
  static byte[] fold(List<Sibling> siblings, VersionVector.Floor floor) {
    long sum = sum(siblings, sibling -> below(floor, sibling));
    return Bytes.joined(share(sum), Bytes.ofLong(floor.lineage()), Bytes.ofLong(floor.epoch()));
  }

  /// Returns whether a fold at this floor includes the sibling.
  static boolean below(VersionVector.Floor floor, Sibling sibling) {
    Writer writer = sibling.dot().writer();
    return isFold(sibling)
        ? lineage(sibling) == floor.lineage() && floor(sibling) <= floor.epoch()
        : writer.lineage() == floor.lineage() && writer.epoch() < floor.epoch();
  }

  /// Returns whether `sibling` was written to replace one of `others`. If so, a replica that still
  /// holds `others` cannot have seen `sibling`.
  static boolean replacesAny(Sibling sibling, List<Sibling> others) {
    return others.stream()
        .anyMatch(other -> isLaterWriteOfSameWriter(sibling, other) || folds(sibling, other));
  }

  /// Returns whether the sibling is a fold whose floor is higher than the version vector's floor
  /// for the same lineage. If so, the replica with that vector cannot have seen the fold.
  static boolean isFoldAheadOf(Sibling sibling, VersionVector vector) {
    return isFold(sibling) && floor(sibling) > vector.floor(lineage(sibling));
  }

  /// Returns whether `sibling` is a fold whose sum includes none of `others`, a replica's current
  /// siblings.
  ///
  /// The caller uses this to detect an obsolete fold. A replica that knows the fold's floor has
  /// seen all the shares in the sum. If it holds none of them, it has deleted them or folded them
  /// into a later fold.
  static boolean foldsNone(Sibling sibling, List<Sibling> others) {
    if (!isFold(sibling) || floor(sibling) < 1) {
      return false;
    }
    var floor = new VersionVector.Floor(lineage(sibling), floor(sibling));
    return others.stream().noneMatch(other -> below(floor, other));
  }

  private static boolean isLaterWriteOfSameWriter(Sibling sibling, Sibling share) {
    return isShareOf(sibling.dot().writer(), share)
        && share.dot().counter() < sibling.dot().counter();
  }

  /// Returns whether `fold` replaced `other`. Two folds with the same floor may be concurrent, so
  /// neither replaces the other.
  private static boolean folds(Sibling fold, Sibling other) {
    return isFold(fold)
        && (isFold(other)
            ? lineage(other) == lineage(fold) && floor(other) < floor(fold)
            : other.dot().writer().lineage() == lineage(fold)
                && other.dot().writer().epoch() < floor(fold));
  }

  private static long sum(List<Sibling> siblings, Predicate<Sibling> filter) {
    TreeMap<Long, Sibling> folds = new TreeMap<>();
    for (Sibling each : siblings) {
      if (isFold(each) && filter.test(each)) {
        folds.merge(lineage(each), each, (a, b) -> floor(a) >= floor(b) ? a : b);
      }
    }
    long sum = 0;
    for (Sibling fold : folds.values()) {
      sum += Bytes.getLong(fold.value(), 0);
    }
    for (Sibling each : siblings) {
      Writer writer = each.dot().writer();
      Sibling fold = folds.get(writer.lineage());
      boolean folded = fold != null && writer.epoch() < floor(fold);
      if (each.value().length == SHARE_BYTES && !folded && filter.test(each)) {
        sum += Bytes.getLong(each.value(), 0);
      }
    }
    return sum;
  }

  private static boolean isFold(Sibling sibling) {
    return sibling.value().length == FOLD_BYTES;
  }

  private static long lineage(Sibling fold) {
    return Bytes.getLong(fold.value(), LINEAGE_AT);
  }

  private static long floor(Sibling fold) {
    return Bytes.getLong(fold.value(), FLOOR_AT);
  }
}
