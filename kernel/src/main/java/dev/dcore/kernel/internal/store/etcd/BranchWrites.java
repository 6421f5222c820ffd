package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Detects whether one branch (success or failure) of a transaction writes a key twice, which is
/// etcd's "duplicate key" error.
///
/// The check matches etcd's exactly, including these exceptions:
///
/// - Deletions may overlap each other.
/// - A deletion without an upper bound conflicts with nothing.
/// - A put in a nested transaction does not conflict with a deletion in a later nested transaction.
final class BranchWrites {
  private final TreeSet<byte[]> puts = new TreeSet<>(Arrays::compareUnsigned);

  /// The deleted ranges, which are disjoint, as a map from start to exclusive end.
  private final TreeMap<byte[], byte[]> deletions = new TreeMap<>(Arrays::compareUnsigned);

  private BranchWrites() {}

  /// Collects and checks the writes of a branch.
  ///
  /// @throws EtcdFailed if a key is written twice
  static BranchWrites of(List<Op> branch) throws EtcdFailed {
    BranchWrites writes = new BranchWrites();
    for (Op op : branch) {
      if (op instanceof EtcdRequest.DeleteRange(byte[] key, byte[] end, boolean _)) {
        writes.delete(key, end.length == 0 ? Arrays.copyOf(key, key.length + 1) : end);
      }
    }
    for (Op op : branch) {
      if (op instanceof EtcdRequest.Txn nested) {
        writes.addEither(of(nested.success()), of(nested.failure()));
      }
    }
    for (Op op : branch) {
      if (op instanceof EtcdRequest.Put put) {
        writes.put(put.key());
      }
    }
    return writes;
  }

  /// Adds the writes of a nested transaction. Only one of its two branches runs, so both may put
  /// the same key.
  private void addEither(BranchWrites success, BranchWrites failure) throws EtcdFailed {
    success.puts.addAll(failure.puts);
    for (byte[] key : success.puts) {
      put(key);
    }
    success.deletions.forEach(this::delete);
    failure.deletions.forEach(this::delete);
  }

  private void put(byte[] key) throws EtcdFailed {
    Map.Entry<byte[], byte[]> precedingRange = deletions.floorEntry(key);
    boolean deleted =
        precedingRange != null && Arrays.compareUnsigned(key, precedingRange.getValue()) < 0;
    EtcdRules.require(!deleted && puts.add(key), EtcdError.DUPLICATE_KEY);
  }

  private void delete(byte[] from, byte[] to) {
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return;
    }
    byte[] start = from;
    byte[] end = to;
    Map.Entry<byte[], byte[]> overlapping = deletions.floorEntry(end);
    while (overlapping != null && Arrays.compareUnsigned(overlapping.getValue(), start) >= 0) {
      deletions.remove(overlapping.getKey());
      start =
          Arrays.compareUnsigned(overlapping.getKey(), start) < 0 ? overlapping.getKey() : start;
      end = Arrays.compareUnsigned(overlapping.getValue(), end) > 0 ? overlapping.getValue() : end;
      overlapping = deletions.floorEntry(end);
    }
    deletions.put(start, end);
  }
}
