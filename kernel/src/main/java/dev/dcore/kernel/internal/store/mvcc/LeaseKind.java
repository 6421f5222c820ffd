package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.nio.ByteBuffer;

/// The namespaces of leases. They are separate because etcd's clients choose their own lease ids,
/// which must not collide with those of the native API.
///
/// Each lease is stored as one record, plus one *attachment* record for each user key that is
/// attached to it. The methods of this enum build the keys of those records (see [KvLayout]).
public enum LeaseKind {
  NATIVE(1, 'l', 'a'),
  ETCD(2, 'e', 'b'),

  /// Stands in for the lease of a key that expires at a fixed logical time. The id encodes that
  /// time. There are attachments but no lease records, so nobody can renew or revoke it.
  DEADLINE(3, 'w', 'x');

  /// The length of a lease record's key: a prefix byte and the lease id. In an attachment record's
  /// key, the user's key follows at this offset.
  static final int KEY_BYTES = 1 + Long.BYTES;

  /// If a user's key has a lease of this kind, its stored value starts with this byte.
  final byte mark;

  private final byte leasePrefix;
  private final byte attachmentPrefix;

  LeaseKind(int mark, char leasePrefix, char attachmentPrefix) {
    this.mark = (byte) mark;
    this.leasePrefix = (byte) leasePrefix;
    this.attachmentPrefix = (byte) attachmentPrefix;
  }

  /// Returns the kind of lease that a user's key is attached to.
  ///
  /// @param data the key's record. The key must have a lease
  public static LeaseKind ofData(Entry data) {
    byte mark = data.value()[0];
    return mark == ETCD.mark ? ETCD : mark == DEADLINE.mark ? DEADLINE : NATIVE;
  }

  public boolean isLease(byte[] key) {
    return key[0] == leasePrefix;
  }

  public KeyRange leases() {
    return KeyRange.ofPrefix(new byte[] {leasePrefix});
  }

  public byte[] lease(long id) {
    return ByteBuffer.allocate(KEY_BYTES).put(leasePrefix).putLong(id).array();
  }

  /// Returns the key of the record that attaches a user's key to a lease.
  public byte[] attached(long id, byte[] key) {
    return ByteBuffer.allocate(KEY_BYTES + key.length)
        .put(attachmentPrefix)
        .putLong(id)
        .put(key)
        .array();
  }

  public KeyRange attachments() {
    return KeyRange.ofPrefix(new byte[] {attachmentPrefix});
  }

  public KeyRange allAttached(long id) {
    return KeyRange.ofPrefix(attached(id, new byte[0]));
  }

  public static long idOf(byte[] leaseKey) {
    return Bytes.getLong(leaseKey, 1);
  }
}
