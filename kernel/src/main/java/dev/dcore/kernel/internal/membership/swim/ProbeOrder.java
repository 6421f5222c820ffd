package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.identity.NodeId;
import java.util.Arrays;
import java.util.function.Supplier;

/// Chooses the next member to probe. Normally it applies the [ProbeSchedule] to the members sorted
/// by id. While this node's member list has diverged from its peers', it falls back to SWIM's round
/// robin (section 4.3), which shuffles each pass and probes every member within 2n - 1 periods.
///
/// Both modes share one array of slots ([MemberTable] rows), to save memory in large simulations:
///
/// ```text
/// order: [ sorted by id .......... | new members, unsorted   ]      scheduled
///                                  ^ sorted
/// order: [ probed in this pass | still to be probed .........]      random
///                              ^ next
/// ```
///
/// New members are sorted in, and dead or departed members dropped, only when the schedule is next
/// used.
///
/// Invariant: the array contains the slot of every live member exactly once.
final class ProbeOrder {
  private static final int SIZE_MIN = 16;

  /// The number of low bits of a sort key that hold the slot. The remaining bits hold a prefix of
  /// the member's id.
  private static final int SLOT_BITS = 17;

  private static final long SLOT_MASK = (1L << SLOT_BITS) - 1;

  private final MemberTable table;
  private final Supplier<NodeId> self;
  private final Choice shuffle;
  private final ProbeSchedule schedule = new ProbeSchedule();
  private int[] order = new int[SIZE_MIN];
  private int size;
  private int sorted;
  private int next;

  /// This node's position among the sorted members, or -1 if it must be recomputed.
  private int position = -1;

  ProbeOrder(MemberTable table, Supplier<NodeId> self, Choice shuffle) {
    this.self = self;
    this.table = table;
    this.shuffle = shuffle;
  }

  ProbeSchedule schedule() {
    return schedule;
  }

  /// Adds a member that has joined or revived.
  ///
  /// @param known whether the table already had the member. If so, the array may still contain its
  ///   slot
  void add(int slot, boolean known) {
    if (known && contains(slot)) {
      return;
    }
    if (size == order.length) {
      order = Arrays.copyOf(order, size + size / 4);
    }
    order[size++] = slot;
  }

  /// Removes a member that is being deleted from the table. Call this before its slot is reused.
  void remove(int slot) {
    for (int i = 0; i < size; i++) {
      if (order[i] == slot) {
        System.arraycopy(order, i + 1, order, i, size - i - 1);
        size--;
        position = -1;
        sorted -= i < sorted ? 1 : 0;
        next -= i < next ? 1 : 0;
        return;
      }
    }
  }

  /// Returns the slot of the member that the schedule assigns to this node for the current probe
  /// period (epoch). Returns [MemberTable#NONE] if there is no other live member.
  int scheduled() {
    pruneAndSort();
    if (size == 0) {
      return MemberTable.NONE;
    }
    if (position < 0) {
      position = lowerBound(self.get(), size);
    }
    int target = ProbeSchedule.target(schedule.epoch(), position, size + 1);
    return order[target < position ? target : target - 1];
  }

  /// Returns the next member in random order, or [MemberTable#NONE]. The Fisher-Yates shuffle runs
  /// incrementally, so the cost of a period does not grow with the cluster.
  int random() {
    if (sorted > 0) {
      sorted = 0;
      next = 0;
    }
    for (int tries = size; tries > 0 && size > 0; tries--) {
      if (next >= size) {
        next = 0;
      }
      swap(next, next + shuffle.below(size - next));
      int slot = order[next++];
      if (table.participates(slot)) {
        return slot;
      }
    }
    return MemberTable.NONE;
  }

  private boolean contains(int slot) {
    for (int i = 0; i < size; i++) {
      if (order[i] == slot) {
        return true;
      }
    }
    return false;
  }

  /// Drops the dead and departed members, and sorts the rest by id.
  private void pruneAndSort() {
    if (sorted == size && table.participants() == size && size > 0) {
      return;
    }
    position = -1;
    int liveCount = 0;
    int liveSortedCount = 0;
    for (int i = 0; i < size; i++) {
      if (table.participates(order[i])) {
        order[liveCount++] = order[i];
        liveSortedCount += i < sorted ? 1 : 0;
      }
    }
    size = liveCount;
    if (size - liveSortedCount > liveSortedCount) {
      sortAll();
    } else {
      for (int i = liveSortedCount; i < size; i++) {
        insert(i);
      }
    }
    sorted = size;
    next = 0;
  }

  /// Sorts by the ids' random prefixes, and then resolves ties by the whole ids.
  private void sortAll() {
    long[] keys = new long[size];
    for (int i = 0; i < size; i++) {
      keys[i] = ((table.id(order[i]).high() ^ Long.MIN_VALUE) & ~SLOT_MASK) | order[i];
    }
    Arrays.sort(keys);
    for (int i = 0; i < size; i++) {
      order[i] = (int) (keys[i] & SLOT_MASK);
      for (int j = i; j > 0 && id(j - 1).compareTo(id(j)) > 0; j--) {
        swap(j - 1, j);
      }
    }
  }

  /// Inserts the member at this index into the sorted prefix.
  private void insert(int index) {
    int slot = order[index];
    int low = lowerBound(table.id(slot), index);
    System.arraycopy(order, low, order, low + 1, index - low);
    order[low] = slot;
  }

  /// Returns how many of the first `length` members, which are sorted, have a lower id.
  private int lowerBound(NodeId id, int length) {
    int low = 0;
    int high = length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (id(middle).compareTo(id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private NodeId id(int index) {
    return table.id(order[index]);
  }

  private void swap(int i, int j) {
    int swapped = order[i];
    order[i] = order[j];
    order[j] = swapped;
  }
}
