package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The records in which the key-value store keeps its keys and leases. They are in checkpoints and
/// snapshots, so their format must never change. Each record's key starts with a letter, and `:n`
/// gives a field's size in bytes.
///
/// ```text
/// key             value                          record
/// d key           00, value                      data record: a user key without a lease
/// d key           LeaseKind:1, lease:8, value    data record: a user key with a lease
/// l lease:8       the encoded Lease              lease of the native API
/// e lease:8       the encoded Lease              lease of etcd's API
/// a lease:8 key   01 if ownsLease, else empty    attachment to a native lease
/// b lease:8 key   01 if ownsLease, else empty    attachment to an etcd lease
/// x time:8 key    empty                          attachment to a deadline
/// c               revision:8                     last compaction through etcd's API
/// i               id:8                           cluster id in etcd's API
/// t               time:8                         checkpoint of the long leases that have none
/// ```
///
/// An *attachment* lists a key under its lease, so that revoking the lease finds the key. A data
/// record names a lease if and only if that lease has an attachment for the key. `ownsLease` means
/// that the lease was granted specifically for that key.
public final class KvLayout {
  public static final byte DATA = 'd';

  /// The length of the header in which a data record names its lease.
  public static final int LEASE_BYTES = 1 + Long.BYTES;

  private KvLayout() {}

  public static byte[] compactedKey() {
    return new byte[] {'c'};
  }

  public static byte[] clusterIdKey() {
    return new byte[] {'i'};
  }

  public static byte[] leaseCheckpointKey() {
    return new byte[] {'t'};
  }

  /// Returns the key of the data record for a user's key.
  public static byte[] data(byte[] key) {
    return Bytes.prefixed(DATA, key);
  }

  public static KeyRange data(KeyRange range) {
    byte[] to = range.to();
    return new KeyRange(data(range.from()), to == null ? new byte[] {DATA + 1} : data(to));
  }

  public static byte[] keyOfData(byte[] data) {
    return Bytes.unprefixed(data);
  }

  /// The inverse of [#data(KeyRange)].
  public static KeyRange rangeOfData(KeyRange data) {
    byte[] to = data.to();
    return new KeyRange(keyOfData(data.from()), to == null || to[0] != DATA ? null : keyOfData(to));
  }

  /// Encodes a user's value and its lease as the value of a data record. A lease of 0 means none.
  public static byte[] value(byte[] value, LeaseKind kind, long lease) {
    return lease == 0
        ? Bytes.prefixed((byte) 0, value)
        : ByteBuffer.allocate(1 + Long.BYTES + value.length)
            .put(kind.mark)
            .putLong(lease)
            .put(value)
            .array();
  }

  /// Extracts the user's value from a data record.
  ///
  /// @param data a data record, not a tombstone
  public static byte[] valueOfData(Entry data) {
    byte[] stored = data.value();
    return Arrays.copyOfRange(stored, valueOffset(stored), stored.length);
  }

  /// Compares the user values in two data records as unsigned bytes.
  public static int compareValues(Entry data, Entry other) {
    byte[] left = data.value();
    byte[] right = other.value();
    return Arrays.compareUnsigned(
        left, valueOffset(left), left.length, right, valueOffset(right), right.length);
  }

  private static int valueOffset(byte[] stored) {
    return stored[0] == 0 ? 1 : LEASE_BYTES;
  }

  /// Returns the lease that a key is attached to, or 0 if it has none.
  ///
  /// @param data the key's data record. Only the first [#LEASE_BYTES] bytes of its value are read
  public static long leaseOfData(Entry data) {
    byte[] stored = data.value();
    return stored[0] == 0 ? 0 : Bytes.getLong(stored, 1);
  }

  /// Returns how many bytes a key counts towards the store's size limit, including its attachment.
  public static long heldBytes(byte[] key, int valueLength, long lease) {
    int attached = lease == 0 ? 0 : key.length + StateSize.KEY_OVERHEAD_BYTES;
    return (long) key.length + valueLength + StateSize.KEY_OVERHEAD_BYTES + attached;
  }

  /// Returns how many bytes an existing key counts towards the store's size limit.
  ///
  /// @param data the key's current data record
  public static long heldBytes(byte[] key, Entry data) {
    long lease = leaseOfData(data);
    return heldBytes(key, data.value().length - (lease == 0 ? 1 : LEASE_BYTES), lease);
  }

  public static byte[] keyOfAttached(byte[] attached) {
    return Arrays.copyOfRange(attached, LeaseKind.KEY_BYTES, attached.length);
  }

  /// Returns the value of an attachment record.
  ///
  /// @param ownsLease whether the lease was granted specifically for this key. If so, detaching the
  ///   key also revokes the lease, unless other keys are still attached to it
  public static byte[] attachment(boolean ownsLease) {
    return ownsLease ? new byte[] {1} : new byte[0];
  }

  public static boolean ownsLease(Entry attachment) {
    return attachment.value().length > 0;
  }
}
