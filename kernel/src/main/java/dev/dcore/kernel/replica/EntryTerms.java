package dev.dcore.kernel.replica;

import java.util.Map;
import java.util.TreeMap;

/// Terms of the entries in the log on the disk. The log also has entries that a later leader took
/// back: the one that counts has the term of its index.
final class EntryTerms {
  /// The terms by the first index of each.
  private final TreeMap<Long, Long> terms = new TreeMap<>();

  /// The entry with this index is the last now.
  void put(long index, long term) {
    if (!terms.isEmpty() && terms.lastKey() >= index) {
      terms.tailMap(index, true).clear();
    }
    if (term(index) != term) {
      terms.put(index, term);
    }
  }

  /// Entries before this index are gone.
  void dropBefore(long index) {
    Long first = terms.floorKey(index);
    if (first != null) {
      terms.headMap(first).clear();
    }
  }

  /// The term of an entry; 0 before the first.
  long term(long index) {
    Map.Entry<Long, Long> since = terms.floorEntry(index);
    return since == null ? 0 : since.getValue();
  }
}
