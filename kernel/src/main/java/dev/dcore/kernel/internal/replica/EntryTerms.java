package dev.dcore.kernel.internal.replica;

import java.util.Map;
import java.util.TreeMap;

/// Maps each index of the Raft log on disk to the term of its entry. The log files also contain
/// stale entries that a later leader has superseded. An entry read from disk is valid only if its
/// term matches this map.
final class EntryTerms {
  /// Maps the first index of each term to that term.
  private final TreeMap<Long, Long> terms = new TreeMap<>();

  /// Records the new last entry, and forgets any later ones.
  void put(long index, long term) {
    if (!terms.isEmpty() && terms.lastKey() >= index) {
      terms.tailMap(index, true).clear();
    }
    Map.Entry<Long, Long> last = terms.lastEntry();
    if (last == null || last.getValue() != term) {
      terms.put(index, term);
    }
  }

  /// Discards the terms that end before this index.
  void dropBefore(long index) {
    Long first = terms.floorKey(index);
    if (first != null) {
      terms.headMap(first).clear();
    }
  }

  /// Returns the term of the entry at this index, or 0 if the index precedes all known terms.
  long term(long index) {
    Map.Entry<Long, Long> termStart = terms.floorEntry(index);
    return termStart == null ? 0 : termStart.getValue();
  }
}
