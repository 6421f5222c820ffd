package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.internal.base.Mix;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A hash table that finds members by name. A member is identified by its *slot*, which is its
/// position in the [MemberTable]. A name nearly always belongs to one member, but dead members may
/// share it with their replacement. The table uses open addressing with linear probing. Each of its
/// rows takes only four bytes, so that thousands of simulated nodes can each have an index:
///
/// ```text
/// rows[i]  15 bits of the name's hash | slot + 1 (17 bits);  0: a free row
/// ```
final class NameIndex {
  private static final int SLOT_BITS = 17;
  private static final int CAPACITY_MIN = 16;

  private final IntFunction<String> names;
  private final IntPredicate isLive;
  private int[] rows = new int[CAPACITY_MIN];
  private int used;

  /// Maps a slot to the group of members that share its name. Unique names have no entry. All
  /// members of a group share one object, because a separate list for each would take quadratic
  /// space. That matters when a node in a crash loop creates many members with the same name.
  private final Map<Integer, Group> namesakes = new LinkedHashMap<>();

  private static final class Group {
    final Set<Integer> slots = new LinkedHashSet<>();

    /// The number of live members in [#slots].
    int living;
  }

  /// Creates an empty index.
  ///
  /// @param names a function that returns the name of the member in a slot
  /// @param isLive a function that tests whether the member in a slot is live
  NameIndex(IntFunction<String> names, IntPredicate isLive) {
    this.names = names;
    this.isLive = isLive;
  }

  /// Returns the slot of one member with this name, or -1 if there is none.
  int slot(String name) {
    return slotOf(rows[find(name)]);
  }

  /// Returns the other members with this member's name.
  List<Integer> others(int slot) {
    Group group = group(slot);
    if (group == null) {
      return List.of();
    }
    List<Integer> others = new ArrayList<>(group.slots);
    others.remove(Integer.valueOf(slot));
    return others;
  }

  /// Returns the number of live members with this member's name, including itself.
  int living(int slot) {
    Group group = group(slot);
    return group == null ? oneIf(isLive.test(slot)) : group.living;
  }

  /// Returns the number of dead or departed members with this member's name, including itself.
  int gone(int slot) {
    Group group = group(slot);
    return group == null ? oneIf(!isLive.test(slot)) : group.slots.size() - group.living;
  }

  /// Updates the counts after a member's state has changed.
  void changed(int slot, boolean wasLive) {
    Group group = group(slot);
    if (group != null) {
      group.living += oneIf(isLive.test(slot)) - oneIf(wasLive);
    }
  }

  /// Indexes a member under its current name.
  void add(int slot) {
    int row = find(names.apply(slot));
    int first = slotOf(rows[row]);
    if (first < 0) {
      rows[row] = row(slot);
      used++;
      if (used * 4 > rows.length * 3) {
        grow();
      }
      return;
    }
    Group group = group(first);
    if (group == null) {
      group = new Group();
      put(group, first);
    }
    put(group, slot);
  }

  private void put(Group group, int slot) {
    group.slots.add(slot);
    group.living += oneIf(isLive.test(slot));
    namesakes.put(slot, group);
  }

  private @Nullable Group group(int slot) {
    return namesakes.isEmpty() ? null : namesakes.get(slot);
  }

  private static int oneIf(boolean condition) {
    return condition ? 1 : 0;
  }

  /// Removes a member. Call this before its name or its state changes.
  void remove(int slot) {
    int row = find(names.apply(slot));
    Group group = namesakes.remove(slot);
    if (group == null) {
      clear(row);
      return;
    }
    group.slots.remove(slot);
    group.living -= oneIf(isLive.test(slot));
    int other = group.slots.iterator().next();
    if (slotOf(rows[row]) == slot) {
      rows[row] = row(other);
    }
    if (group.slots.size() == 1) {
      namesakes.remove(other);
    }
  }

  /// Frees a row by backward-shift deletion.
  private void clear(int cleared) {
    int hole = cleared;
    int mask = rows.length - 1;
    for (int row = (hole + 1) & mask; rows[row] != 0; row = (row + 1) & mask) {
      int home = (int) hash(names.apply(slotOf(rows[row]))) & mask;
      // Move the entry only if the hole lies on its probe path, which may wrap around.
      boolean canFillHole = hole <= row ? home <= hole || home > row : home <= hole && home > row;
      if (canFillHole) {
        rows[hole] = rows[row];
        hole = row;
      }
    }
    rows[hole] = 0;
    used--;
  }

  /// Returns the index of the row for this name, or of the free row where it would be inserted.
  private int find(String name) {
    long hash = hash(name);
    int mask = rows.length - 1;
    int row = (int) hash & mask;
    while (rows[row] != 0
        && !(rows[row] >>> SLOT_BITS == tag(hash) >>> SLOT_BITS
            && names.apply(slotOf(rows[row])).equals(name))) {
      row = (row + 1) & mask;
    }
    return row;
  }

  private void grow() {
    int[] old = rows;
    rows = new int[old.length * 2];
    int mask = rows.length - 1;
    for (int each : old) {
      if (each != 0) {
        int row = (int) hash(names.apply(slotOf(each))) & mask;
        while (rows[row] != 0) {
          row = (row + 1) & mask;
        }
        rows[row] = each;
      }
    }
  }

  /// Encodes the row for the member in this slot.
  private int row(int slot) {
    return tag(hash(names.apply(slot))) | slot + 1;
  }

  private static long hash(String name) {
    return Mix.finish(name.hashCode());
  }

  private static int tag(long hash) {
    return (int) (hash >>> 32) >>> SLOT_BITS << SLOT_BITS;
  }

  private static int slotOf(int row) {
    return (row & (1 << SLOT_BITS) - 1) - 1;
  }
}
