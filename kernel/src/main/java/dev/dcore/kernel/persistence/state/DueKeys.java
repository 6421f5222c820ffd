package dev.dcore.kernel.persistence.state;

import java.util.ArrayList;
import java.util.List;

/// Keys of one kind that have the number first at which something is to be done with them. It
/// remembers a number that none of them is below, so that a batch at which nothing is due looks at
/// none.
final class DueKeys {
  private final byte kind;
  private long lowest = Long.MIN_VALUE;

  record Due(byte[] key, byte[] value) {}

  DueKeys(byte kind) {
    this.kind = kind;
  }

  /// The backend has other keys than before.
  void reload() {
    lowest = Long.MIN_VALUE;
  }

  /// A key of this number is written.
  void added(long number) {
    lowest = Math.min(lowest, number);
  }

  /// Those that have a number up to this one, in order. Called before [#added] of what the backend
  /// does not hold yet.
  ///
  /// @param max how many at most
  List<Due> due(OrderedView base, long upTo, int max) {
    if (upTo < lowest) {
      return List.of();
    }
    List<Due> due = new ArrayList<>();
    // Not from the first of the kind: a backend on a disk may still hold the deletions before it.
    byte[] from = lowest < 0 ? new byte[] {kind} : StateKeys.from(kind, lowest);
    byte[] end = {(byte) (kind + 1)};
    lowest = Long.MAX_VALUE;
    try (OrderedView.Cursor cursor = base.cursor(from, end, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        long number = StateKeys.number(key);
        if (number > upTo || due.size() == max) {
          lowest = number;
          break;
        }
        due.add(new Due(key, cursor.value()));
      }
    }
    return due;
  }
}
