package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import java.util.List;

/// A change to one key of a replicated object. Concurrent writes can leave a key with several
/// values, called *siblings*. Each sibling is identified by a [Dot], the unique id of the write
/// that created it. The caller must not modify an array after passing it to a change.
public sealed interface Change {
  /// Returns the key to change. It is empty if the object is of a kind that has no
  /// [keys][Kind#keyed], such as a counter.
  byte[] key();

  /// Returns the size of the key and the value.
  default int bytes() {
    return key().length
        + switch (this) {
          case Put put -> put.value().length;
          case Replace replace -> replace.value().length;
          case Delete _, Discard _, Add _ -> 0;
        };
  }

  /// Returns whether this change only removes values. Such a change needs no storage space and no
  /// new dot.
  default boolean removes() {
    return this instanceof Delete || this instanceof Discard;
  }

  /// Replaces all siblings that the replica has.
  record Put(byte[] key, byte[] value) implements Change {}

  /// Replaces only the siblings that the caller has read.
  record Replace(byte[] key, List<Dot> seen, byte[] value) implements Change {}

  /// Deletes all siblings that the replica has.
  record Delete(byte[] key) implements Change {}

  /// Deletes only the siblings that the caller has read.
  record Discard(byte[] key, List<Dot> seen) implements Change {}

  /// Adds to a [Kind#COUNTER]. The amount may be negative.
  record Add(long amount) implements Change {
    @Override
    public byte[] key() {
      return new byte[0];
    }
  }
}
