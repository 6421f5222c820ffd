package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/// A hash table from a member's id to its slot (its row in the [MemberTable]) and its rank. A rank
/// packs the incarnation and the state into one number, so that SWIM's override rules (section 4.2)
/// become a comparison: the higher rank wins. Nearly all received rumors are duplicates, and one
/// lookup here rejects them.
///
/// The table uses open addressing with linear probing, indexed by the top bits of the id's hash. A
/// row is 16 contiguous bytes, so a lookup usually touches one cache line:
///
/// ```text
/// rows[2 i]      the hash's top 47 bits | slot (17 bits)
/// rows[2 i + 1]  rank = incarnation << 2 | state;  0: a free row
/// ```
final class MemberIndex {
  /// The rank of a member that is not known.
  static final long UNKNOWN = 0;

  /// Exclusive upper bound of slot numbers.
  static final int SLOTS_MAX = 1 << 17;

  private static final int STATE_BITS = 2;
  private static final int SLOT_BITS = 17;
  private static final int LONGS_PER_ROW = 2;
  private static final int CAPACITY_BITS_MIN = 4;

  private final IntFunction<NodeId> ids;
  private long[] rows = new long[LONGS_PER_ROW << CAPACITY_BITS_MIN];
  private int capacityBits = CAPACITY_BITS_MIN;
  private int used;

  /// Creates an empty index.
  ///
  /// @param ids looks up the member id for a slot. The index stores only hashes, so it needs the
  ///   ids to resolve collisions
  MemberIndex(IntFunction<NodeId> ids) {
    this.ids = ids;
  }

  static long rank(long incarnation, MemberState state) {
    return incarnation << STATE_BITS | code(state);
  }

  /// Returns the two low bits of a rank, which order the states of one incarnation.
  static int code(MemberState state) {
    return switch (state) {
      case ALIVE -> 0;
      case SUSPECT -> 1;
      case DEAD -> 2;
      case LEFT -> 3;
    };
  }

  /// Extracts the state from a rank or a [#code].
  static MemberState state(long rank) {
    return switch ((int) rank & (1 << STATE_BITS) - 1) {
      case 0 -> MemberState.ALIVE;
      case 1 -> MemberState.SUSPECT;
      case 2 -> MemberState.DEAD;
      default -> MemberState.LEFT;
    };
  }

  static long incarnation(long rank) {
    return rank >>> STATE_BITS;
  }

  /// Returns the hash that places a member in this index and in a [Range]. It is the same on every
  /// node.
  static long hash(NodeId id) {
    return Mix.combine(id.high(), id.low());
  }

  /// Returns the member's rank, or [#UNKNOWN] if it is not in the index.
  ///
  /// For speed, this compares 47 bits of the hash instead of the id. In a cluster of 10,000, two
  /// members collide with a probability of 4 in 10 million. Gossip about one of them may then be
  /// dropped as stale. Anti-entropy repairs that later, because it uses [#slot], which compares
  /// full ids.
  long get(NodeId id) {
    long hash = hash(id);
    int row = home(hash);
    while (rows[row + 1] != UNKNOWN && !matches(row, hash)) {
      row = next(row);
    }
    return rows[row + 1];
  }

  /// Returns the member's slot, or -1 if it is not in the index.
  int slot(NodeId id) {
    int row = find(id);
    return rows[row + 1] == UNKNOWN ? -1 : slotOf(row);
  }

  /// Adds a member that is not in the index.
  void add(NodeId id, int slot, long rank) {
    Invariant.check(slot < SLOTS_MAX && rank != UNKNOWN, "the slot and rank must be valid");
    place(hash(id), slot, rank);
    used++;
    // Probe sequences stay short up to a load factor of 3/4.
    if (used * 4 > capacity() * 3) {
      grow();
    }
  }

  /// Updates the rank of a member that is in the index.
  void rank(NodeId id, long rank) {
    int row = find(id);
    Invariant.check(rows[row + 1] != UNKNOWN, "cannot update an unknown member");
    rows[row + 1] = rank;
  }

  /// Removes a member that is in the index, by backward-shift deletion.
  void remove(NodeId id) {
    int hole = find(id);
    Invariant.check(rows[hole + 1] != UNKNOWN, "cannot remove an unknown member");
    for (int row = next(hole); rows[row + 1] != UNKNOWN; row = next(row)) {
      int home = home(rows[row]);
      // Move the entry only if the hole lies on its probe path, which may wrap around.
      boolean canFillHole = hole <= row ? home <= hole || home > row : home <= hole && home > row;
      if (canFillHole) {
        rows[hole] = rows[row];
        rows[hole + 1] = rows[row + 1];
        hole = row;
      }
    }
    rows[hole] = 0;
    rows[hole + 1] = UNKNOWN;
    used--;
  }

  /// Visits the slot of each member whose hash is in the range. Rows are placed by the top bits of
  /// the hash, so these members are adjacent in the table. Collisions may have pushed some of them
  /// further, so the scan continues to the next free row.
  void forEach(Range range, IntConsumer visitor) {
    int row = home(range.lowest());
    int span = range.bits() >= capacityBits ? 1 : capacity() >>> range.bits();
    for (int i = 0; i < capacity(); i++) {
      boolean free = rows[row + 1] == UNKNOWN;
      if (free && i >= span) {
        return;
      }
      if (!free && range.contains(rows[row])) {
        visitor.accept(slotOf(row));
      }
      row = next(row);
    }
  }

  /// Returns the row of this id, or the free row where it would be inserted.
  private int find(NodeId id) {
    long hash = hash(id);
    int row = home(hash);
    while (rows[row + 1] != UNKNOWN && !(matches(row, hash) && ids.apply(slotOf(row)).equals(id))) {
      row = next(row);
    }
    return row;
  }

  private boolean matches(int row, long hash) {
    return rows[row] >>> SLOT_BITS == hash >>> SLOT_BITS;
  }

  private int slotOf(int row) {
    return (int) rows[row] & (SLOTS_MAX - 1);
  }

  /// Returns the first row to probe for a hash. Only the top bits are used, so a row's first word
  /// can be passed in place of the full hash.
  private int home(long hash) {
    return (int) (hash >>> (Long.SIZE - capacityBits)) * LONGS_PER_ROW;
  }

  private int next(int row) {
    return row + LONGS_PER_ROW == rows.length ? 0 : row + LONGS_PER_ROW;
  }

  private int capacity() {
    return 1 << capacityBits;
  }

  private void place(long hash, int slot, long rank) {
    int row = home(hash);
    while (rows[row + 1] != UNKNOWN) {
      row = next(row);
    }
    rows[row] = hash >>> SLOT_BITS << SLOT_BITS | slot;
    rows[row + 1] = rank;
  }

  private void grow() {
    long[] old = rows;
    rows = new long[old.length * 2];
    capacityBits++;
    for (int row = 0; row < old.length; row += LONGS_PER_ROW) {
      if (old[row + 1] != UNKNOWN) {
        place(old[row], (int) old[row] & (SLOTS_MAX - 1), old[row + 1]);
      }
    }
  }
}
