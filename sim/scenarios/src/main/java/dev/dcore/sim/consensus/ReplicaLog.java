package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.raft.Entry;
import java.util.ArrayList;
import java.util.List;

/// A copy of one replica's Raft log, built from that replica's trace events. The entries are
/// contiguous, and start after the base index. Unlike the replica, this copy does not drop entries
/// when the log is compacted.
final class ReplicaLog {
  private final List<Entry> entries = new ArrayList<>();
  private long baseIndex;
  private long baseTerm;

  /// Empties the log, and makes the entry with this index and term its new base.
  void reset(long index, long term) {
    entries.clear();
    baseIndex = index;
    baseTerm = term;
  }

  /// Returns the index just before the first entry. The entry at that index is not stored, except
  /// for its term.
  long baseIndex() {
    return baseIndex;
  }

  long baseTerm() {
    return baseTerm;
  }

  long lastIndex() {
    return baseIndex + entries.size();
  }

  boolean has(long index) {
    return index > baseIndex && index <= lastIndex();
  }

  Entry get(long index) {
    return entries.get((int) (index - baseIndex - 1));
  }

  /// Returns the term at this index, or -1 if the index is neither in the log nor the base index.
  long term(long index) {
    return index == baseIndex ? baseTerm : has(index) ? get(index).term() : -1;
  }

  void append(Entry entry) {
    entries.add(entry);
  }

  void truncateFrom(long index) {
    entries.subList((int) Math.max(0, index - baseIndex - 1), entries.size()).clear();
  }
}
