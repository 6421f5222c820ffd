package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The state of one key of a replicated object, as a read returns it.
///
/// @param siblings the concurrently written values, sorted by update id ([Dot]); empty if the key
///   is absent
public record Entry(byte[] key, List<Sibling> siblings) {
  static final Comparator<Sibling> BY_TIME =
      Comparator.comparingLong(Sibling::timestamp).thenComparing(Sibling::dot);

  /// Returns the value with the latest timestamp (last writer wins), or empty if the key is absent.
  public Optional<Sibling> latest() {
    return siblings.stream().max(BY_TIME);
  }

  /// Returns the counter's total. Use it only if the object is a [Kind#COUNTER].
  public long count() {
    return Shares.total(siblings);
  }

  /// Returns the update ids of the values. Pass them to a [Change.Replace] to overwrite exactly the
  /// values that were read.
  public List<Dot> dots() {
    return siblings.stream().map(Sibling::dot).toList();
  }
}
