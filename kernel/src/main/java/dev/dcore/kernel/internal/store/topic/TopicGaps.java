package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.util.List;

/// The gaps in a topic's message numbers. After the store is restored from a backup, the numbering
/// skips ahead, so that no number issued since the backup is used again.
///
/// Each entry describes one gap. Its value is the first skipped number, and its key ends with the
/// first number after the gap. See [TopicState] for the key layout.
record TopicGaps(List<Entry> entries) {
  private static final byte GAP = 'g';

  static TopicGaps of(StateReader state, String topic) {
    KeyRange range = KeyRange.ofPrefix(NamedRules.keys(GAP, topic));
    return new TopicGaps(state.list(range, Integer.MAX_VALUE, Order.ASCENDING));
  }

  /// Records a gap.
  ///
  /// @param from the first skipped number
  /// @param to the first number after the gap
  static void add(StateWriter state, String topic, long from, long to) {
    byte[] key = Bytes.joined(NamedRules.keys(GAP, topic), Bytes.ofLong(to));
    var _ = state.overwrite(key, Bytes.ofLong(from));
  }

  void erase(StateWriter state) {
    entries.forEach(each -> state.erase(each.key()));
  }

  /// Shifts `number` forward by the size of the gaps between it and `later`, so that `later -
  /// result` is the number of messages between the two. For example, if the numbers 10 to 99 were
  /// skipped, `relativeTo(105, 5)` returns 95.
  long relativeTo(long later, long number) {
    long skipped = 0;
    for (Entry gap : entries) {
      long from = Math.max(number, Bytes.getLong(gap.value(), 0));
      long to = Math.min(later, Bytes.getLong(gap.key(), gap.key().length - Long.BYTES));
      skipped += Math.max(0, to - from);
    }
    return number + skipped;
  }
}
