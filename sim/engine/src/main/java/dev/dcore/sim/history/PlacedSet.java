package dev.dcore.sim.history;

import dev.dcore.kernel.internal.base.Mix;
import java.util.Arrays;

/// The set of operations that the [Search] has linearized (*placed*), as a bit set over their
/// indexes. The set is nearly always a long prefix plus a few later operations. To save memory, a
/// [Key] therefore omits the leading 64-bit words that are all ones, and the trailing words that
/// are zero.
final class PlacedSet {
  private final long[] words;

  /// The XOR of the elements' hashes, updated incrementally.
  private long hash;

  /// The number of leading words with all bits set.
  private int fullWords;

  /// The number of words up to the last one that is not empty.
  private int usedWords;

  PlacedSet(int size) {
    words = new long[(size + Long.SIZE - 1) / Long.SIZE];
  }

  void add(int element) {
    flip(element);
    usedWords = Math.max(usedWords, element / Long.SIZE + 1);
    while (fullWords < usedWords && words[fullWords] == -1L) {
      fullWords++;
    }
  }

  void remove(int element) {
    flip(element);
    fullWords = Math.min(fullWords, element / Long.SIZE);
    while (usedWords > 0 && words[usedWords - 1] == 0) {
      usedWords--;
    }
  }

  /// Returns an immutable snapshot of the set.
  Key key() {
    return new Key(
        hash, fullWords, Arrays.copyOfRange(words, fullWords, Math.max(fullWords, usedWords)));
  }

  private void flip(int element) {
    words[element / Long.SIZE] ^= 1L << element;
    hash ^= Mix.finish(element + 1L);
  }

  /// A snapshot of the set, for use as a cache key.
  static final class Key {
    private final long hash;
    private final int fullWords;
    private final long[] rest;

    private Key(long hash, int fullWords, long[] rest) {
      this.hash = hash;
      this.fullWords = fullWords;
      this.rest = rest;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && key.hash == hash
          && key.fullWords == fullWords
          && Arrays.equals(key.rest, rest);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(hash);
    }
  }
}
