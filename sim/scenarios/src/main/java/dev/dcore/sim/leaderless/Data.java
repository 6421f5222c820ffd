package dev.dcore.sim.leaderless;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Defines the CRDT objects that [CrdtScenario] uses, and converts their entries to the keys and
/// values that its checkers record.
///
/// The scenario uses three counters and one multi-value map. The map stands in for all other CRDT
/// types, which are replicated in the same way. It is the best choice for testing, because it
/// exposes every concurrent value.
///
/// The `i`-th addition to a counter adds `(-4)^i`. When the total is written in base -4, digit `i`
/// therefore says how many times addition `i` was counted.
final class Data {
  static final ObjectId MAP = new ObjectId("map", Kind.MULTI_MAP);

  /// The only counter that the workload deletes. An addition that is concurrent with a deletion can
  /// bring deleted additions back, so session guarantees do not apply to this counter. [Resets]
  /// checks it instead.
  static final Row QUOTA = new Row(new ObjectId("quota", Kind.COUNTER), "");

  static final List<ObjectId> COUNTERS =
      List.of(
          new ObjectId("visits", Kind.COUNTER),
          new ObjectId("stock", Kind.COUNTER),
          QUOTA.object());
  static final List<ObjectId> OBJECTS = Stream.concat(Stream.of(MAP), COUNTERS.stream()).toList();

  /// Maximum number of additions to one counter: the number of base-4 digits that fit in a `long`.
  static final int ADDITIONS_MAX = 31;

  private static final int BASE = -4;

  /// The encoded size of a *fold*. A counter stores one subtotal per writer. When a group of
  /// writers (a *lineage*) is garbage-collected, their subtotals are merged into a single value,
  /// the fold.
  ///
  /// A fold is encoded as three longs, of which the second identifies the lineage. An ordinary
  /// subtotal is one long, so the size tells the two apart.
  private static final int FOLD_BYTES = 3 * Long.BYTES;

  /// One key of an object.
  record Row(ObjectId object, String name) {
    static Row of(ObjectId object, Entry entry) {
      return new Row(object, new String(entry.key(), UTF_8));
    }

    byte[] bytes() {
      return Bytes.utf8(name);
    }

    @Override
    public String toString() {
      return name.isEmpty() ? object.name() : name;
    }
  }

  private Data() {}

  static byte[] value(long number, int paddingBytes) {
    return Arrays.copyOf(Bytes.ofLong(number), Long.BYTES + paddingBytes);
  }

  static long amount(int addition) {
    return Math.powExact((long) BASE, addition);
  }

  /// Returns the version ids (*dots*) of a counter's folds, grouped by lineage.
  static List<List<Dot>> folds(Entry counter) {
    Map<Long, List<Dot>> folds = new LinkedHashMap<>();
    for (Sibling each : counter.siblings()) {
      if (each.value().length == FOLD_BYTES) {
        long lineage = Bytes.getLong(each.value(), Long.BYTES);
        folds.computeIfAbsent(lineage, _ -> new ArrayList<>()).add(each.dot());
      }
    }
    return List.copyOf(folds.values());
  }

  /// Returns the numbers of the writes or additions that the entry includes.
  static List<Long> values(ObjectId object, Entry entry) {
    List<Long> values = new ArrayList<>();
    if (object.kind() != Kind.COUNTER) {
      entry.siblings().forEach(sibling -> values.add(Bytes.getLong(sibling.value(), 0)));
      return values;
    }
    for (long rest = entry.count(), addition = 0; rest != 0; addition++) {
      int times = Math.floorMod(rest, -BASE);
      values.addAll(Collections.nCopies(times, addition));
      rest = (rest - times) / BASE;
    }
    return values;
  }
}
