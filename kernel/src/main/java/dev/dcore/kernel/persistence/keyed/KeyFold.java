package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.Patching;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which records survive a compaction. It receives the merged versions of each key, newest
/// first, and emits those that must be kept. The *low-water mark* is the oldest sequence (log
/// position) at which a reader or replica may still need the state.
///
/// ```text
///   newest             low-water mark                                      oldest
///     | any versions         | patches | value or tombstone | older versions |
///     | kept                 | folded into one value        | dropped        |
/// ```
///
/// Invariant: compaction does not change the state at the mark or at any later sequence.
///
/// - Every version above the mark is kept.
/// - At or below the mark, only the newest value or tombstone is kept, with the patches (partial
///   updates) on top of it. These are folded into one value where possible.
/// - A tombstone is dropped only if no segment outside the merge can hold an older version.
///
/// A compaction may also read segments that it does not replace. Their records, called *witnesses*,
/// supersede older versions but are not emitted. Confined to one thread.
@Internal
public final class KeyFold {
  /// Maximum number of patches of one key to buffer. Beyond this limit they are emitted without
  /// folding, to bound memory use.
  static final int FOLDED_MAX = 4_096;

  private final long lowWater;
  private final Predicate<Key> hasOlderElsewhere;
  private final @Nullable Patching patching;
  private final Consumer<KeyedRecord> out;

  /// The current key's patches at or below the mark, newest first.
  private final List<KeyedRecord> patches = new ArrayList<>();

  private @Nullable Key key;

  /// Whether the current key's state at the mark is known, so that older versions are dropped.
  private boolean dropOlderVersions;

  /// @param hasOlderElsewhere a test for whether a segment outside the merge may hold an older
  ///   version of a key
  /// @param patching the function that applies patches to a value, or null to keep patches as they
  ///   are
  public KeyFold(
      long lowWater,
      Predicate<Key> hasOlderElsewhere,
      @Nullable Patching patching,
      Consumer<KeyedRecord> out) {
    this.lowWater = lowWater;
    this.hasOlderElsewhere = hasOlderElsewhere;
    this.patching = patching;
    this.out = out;
  }

  /// Processes the next record, in the order of [KeyedRecord#compareInSegment].
  ///
  /// @param witness whether the record belongs to a segment that is not replaced
  public void take(KeyedRecord record, boolean witness) {
    if (!record.key().equals(key)) {
      finish();
      key = record.key();
    }
    if (dropOlderVersions) {
      return;
    }
    boolean aboveMark = record.sequence() > lowWater;
    if (witness) {
      Invariant.check(patches.isEmpty(), "a witness must be newer than the inputs");
      dropOlderVersions = !aboveMark && record.supersedesOlder();
    } else if (aboveMark) {
      out.accept(record);
    } else if (record.supersedesOlder()) {
      dropOlderVersions = true;
      emitBase(record);
    } else {
      addPatch(record);
    }
  }

  /// Emits what remains of the current key. Call it after the last record.
  public void finish() {
    if (!dropOlderVersions) {
      emitBase(null);
    }
    key = null;
    dropOlderVersions = false;
  }

  private void addPatch(KeyedRecord patch) {
    patches.add(patch);
    if (patches.size() > FOLDED_MAX) {
      patches.forEach(out);
      patches.clear();
    }
  }

  /// Emits the buffered patches and their base, folded into one value if possible.
  ///
  /// @param base the value or tombstone to which the patches apply, or null if the merged segments
  ///   have none
  private void emitBase(@Nullable KeyedRecord base) {
    Key currentKey = key;
    if (currentKey == null || (base == null && patches.isEmpty())) {
      return;
    }
    boolean noOlderVersion = base == null && !hasOlderElsewhere.test(currentKey);
    if (patching != null && !patches.isEmpty() && (base != null || noOlderVersion)) {
      out.accept(applyPatches(patching, base));
    } else {
      patches.forEach(out);
      if (base != null && !isObsoleteTombstone(base)) {
        out.accept(base);
      }
    }
    patches.clear();
  }

  /// A tombstone is obsolete if there is no older version for it to hide.
  private boolean isObsoleteTombstone(KeyedRecord base) {
    return base.kind() == KeyedRecord.Kind.TOMBSTONE && !hasOlderElsewhere.test(base.key());
  }

  private KeyedRecord applyPatches(Patching patching, @Nullable KeyedRecord base) {
    List<byte[]> oldestFirst = patches.reversed().stream().map(KeyedRecord::value).toList();
    byte[] baseValue =
        base == null || base.kind() == KeyedRecord.Kind.TOMBSTONE ? null : base.value();
    KeyedRecord newest = patches.getFirst();
    return new KeyedRecord(
        newest.key(),
        newest.sequence(),
        newest.nanos(),
        KeyedRecord.Kind.VALUE,
        patching.apply(baseValue, oldestFirst));
  }
}
