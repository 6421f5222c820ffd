package dev.dcore.kernel.internal.protocols.crdt;

import java.util.Optional;

/// The type of a replicated object. Replication treats all kinds alike. A kind only determines how
/// to interpret the concurrent values (*siblings*) of an [Entry].
public enum Kind {
  /// A counter, whose value [Entry#count] returns.
  COUNTER('c', false),

  /// A boolean that is true while the entry has at least one sibling. Enabling it therefore wins
  /// over concurrently disabling it.
  FLAG('f', false),

  /// A single value, for which the last writer wins. [Entry#latest] returns that value.
  REGISTER('r', false),

  /// A register that keeps all concurrently written values.
  MULTI_REGISTER('R', false),

  /// A set that stores each element as a key. Adding an element wins over concurrently removing it.
  SET('s', true),

  /// A map that holds a [#REGISTER] for each key.
  MAP('m', true),

  /// A map that holds a [#MULTI_REGISTER] for each key.
  MULTI_MAP('M', true),

  /// A user-defined CRDT. Its value is the result of merging all siblings.
  CUSTOM('u', false);

  private static final Kind[] ALL = values();

  /// The byte that identifies this kind in row keys, both on disk and in messages.
  final byte code;

  private final boolean keyed;

  Kind(char code, boolean keyed) {
    this.code = (byte) code;
    this.keyed = keyed;
  }

  static Optional<Kind> of(byte code) {
    for (Kind kind : ALL) {
      if (kind.code == code) {
        return Optional.of(kind);
      }
    }
    return Optional.empty();
  }

  /// Returns whether a read needs the values of all siblings, and not only of the latest.
  boolean keepsAllValues() {
    return this == MULTI_REGISTER || this == MULTI_MAP || this == CUSTOM;
  }

  /// Returns whether the object has an entry for each key. An object of any other kind has a single
  /// entry, under the empty key.
  public boolean keyed() {
    return keyed;
  }
}
