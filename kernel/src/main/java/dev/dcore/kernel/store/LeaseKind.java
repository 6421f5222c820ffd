package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The two separate sets of leases, and their keys in the layout of [KvState]. etcd's clients
/// choose their own ids, which therefore must not collide with the product's.
enum LeaseKind {
  NATIVE(1, 'l', 'a'),
  ETCD(2, 'e', 'b');

  /// The length of a lease's key, which is also where the user's key begins in an attachment.
  static final int KEY_BYTES = 1 + Long.BYTES;

  /// The first byte of the value of an attached key.
  final byte mark;

  private final byte lease;
  private final byte attached;

  LeaseKind(int mark, char lease, char attached) {
    this.mark = (byte) mark;
    this.lease = (byte) lease;
    this.attached = (byte) attached;
  }

  /// @param data the record of a user's key that has a lease
  static LeaseKind ofData(Entry data) {
    return data.value()[0] == ETCD.mark ? ETCD : NATIVE;
  }

  boolean isLease(byte[] key) {
    return key[0] == lease;
  }

  KeyRange leases() {
    return KeyRange.ofPrefix(new byte[] {lease});
  }

  byte[] lease(long id) {
    return ByteBuffer.allocate(KEY_BYTES).put(lease).putLong(id).array();
  }

  @Nullable Lease find(StateReader state, long id) {
    Entry found = state.entry(lease(id));
    return found == null ? null : leaseOf(found);
  }

  byte[] attached(long id, byte[] key) {
    return ByteBuffer.allocate(KEY_BYTES + key.length).put(attached).putLong(id).put(key).array();
  }

  KeyRange allAttached(long id) {
    return KeyRange.ofPrefix(attached(id, new byte[0]));
  }

  static long idOf(byte[] leaseKey) {
    return Bytes.getLong(leaseKey, 1);
  }

  static Lease leaseOf(Entry lease) {
    return Lease.decode(idOf(lease.key()), lease.value());
  }
}
