package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The keys that encrypt and authenticate a cluster's datagrams. A node encrypts with one key and
/// accepts all of them, which allows key rotation. Immutable.
///
/// @param keys the keys by number, from 1 to [#NUMBER_MAX]; each has [Crypto#KEY_BYTES] bytes
/// @param used the number of the key to encrypt with, or 0 for none
/// @param plain whether unencrypted datagrams are allowed too
/// @param revoked the nodes whose encrypted datagrams are rejected
public record Keyring(
    SortedMap<Integer, byte[]> keys, int used, boolean plain, SortedSet<NodeId> revoked) {
  /// The highest key number, which takes one byte in a frame's header.
  public static final int NUMBER_MAX = 255;

  /// The keyring of a node without encryption.
  public static final Keyring NONE = new Keyring(new TreeMap<>(), 0, true);

  /// Creates a keyring without revoked nodes.
  public Keyring(SortedMap<Integer, byte[]> keys, int used, boolean plain) {
    this(keys, used, plain, new TreeSet<>());
  }

  /// @throws IllegalArgumentException if a key's number or length is invalid, or the used key is
  ///   missing
  public Keyring {
    keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    if (used != 0 && !keys.containsKey(used)) {
      throw new IllegalArgumentException("there is no key " + used + " to seal with");
    }
    keys.forEach(
        (number, key) -> {
          if (number < 1 || number > NUMBER_MAX) {
            throw new IllegalArgumentException(
                "a key's number must be from 1 to " + NUMBER_MAX + ", not " + number);
          }
          if (key.length != Crypto.KEY_BYTES) {
            throw new IllegalArgumentException(
                "a key must have " + Crypto.KEY_BYTES + " bytes, not " + key.length);
          }
        });
  }
}
