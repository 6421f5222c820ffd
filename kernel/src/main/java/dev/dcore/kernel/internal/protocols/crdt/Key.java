package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/// A key of a leaderless replica's [Storage], with its cached hash. A *row* holds one entry of a
/// replicated object. Its key sorts by object, then by the user's key:
///
/// ```text
///   'r' | object's name | 0 | kind | user's key
/// ```
///
/// The [Roster], which lists the replicas, is the object with the empty name.
final class Key {
  static final byte ROW = 'r';

  static final Key ROSTER = new Key(new byte[] {ROW, 0, 'n'});

  private static final byte[] MIRRORED = of(Limits.MIRRORED).bytes;

  private final byte[] bytes;
  private final long position;

  Key(byte[] bytes) {
    this.bytes = bytes;
    long hash = bytes.length;
    int at = 0;
    for (; at + Long.BYTES <= bytes.length; at += Long.BYTES) {
      hash = Mix.combine(hash, Bytes.getLong(bytes, at));
    }
    long tail = 0;
    for (; at < bytes.length; at++) {
      tail = tail << Byte.SIZE | Byte.toUnsignedInt(bytes[at]);
    }
    this.position = Mix.combine(hash, tail);
  }

  /// Returns the prefix of the object's rows.
  static Key of(ObjectId object) {
    byte[] name = Bytes.prefixed(ROW, Bytes.utf8(object.name()));
    return new Key(Bytes.joined(name, new byte[] {0, object.kind().code}));
  }

  /// @throws IllegalArgumentException if the bytes are not the key of a row
  static Key ofRow(byte[] bytes) {
    Key key = new Key(bytes);
    int prefix = key.prefixLength();
    if (prefix > bytes.length
        || bytes[0] != ROW
        || prefix > Limits.NAME_BYTES_MAX + ROSTER.bytes.length
        || bytes.length - prefix > Limits.KEY_BYTES_MAX) {
      throw new IllegalArgumentException("not the key of a row");
    }
    return key;
  }

  Key row(byte[] userKey) {
    return new Key(Bytes.joined(bytes, userKey));
  }

  byte[] bytes() {
    return bytes;
  }

  /// Returns the key's hash, which determines the row's position in the [DigestTree]. The hash
  /// function is part of the protocol, so all replicas must use the same one.
  long position() {
    return position;
  }

  /// Returns the prefix that all rows of this row's object share.
  Key object() {
    return new Key(Arrays.copyOf(bytes, prefixLength()));
  }

  byte[] userKey() {
    return Arrays.copyOfRange(bytes, prefixLength(), bytes.length);
  }

  /// Returns whether the row belongs to [Limits#MIRRORED]. That map stores the key-value data of a
  /// cluster that uses gossip instead of Raft. Each node also keeps a decoded copy (a mirror) of
  /// it.
  boolean isMirrored() {
    int length = MIRRORED.length;
    return bytes.length >= length && Arrays.equals(bytes, 0, length, MIRRORED, 0, length);
  }

  boolean inRoster() {
    return bytes[1] == 0;
  }

  String name() {
    return new String(bytes, 1, prefixLength() - ROSTER.bytes.length, StandardCharsets.UTF_8);
  }

  /// Returns the object's data type. The result is empty for the roster, and for a type that was
  /// introduced by a later release. Rows of such an unknown type are still replicated.
  Optional<Kind> kind() {
    return Kind.of(bytes[prefixLength() - 1]);
  }

  private int prefixLength() {
    int at = 1;
    while (at < bytes.length && bytes[at] != 0) {
      at++;
    }
    return at + 2;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key that
        && position == that.position
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return (int) position;
  }
}
