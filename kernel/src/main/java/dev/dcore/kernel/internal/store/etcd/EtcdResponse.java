package dev.dcore.kernel.internal.store.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The responses to an [EtcdRequest], with etcd's fields.
public sealed interface EtcdResponse {
  /// Returns the revision of the response's header.
  long revision();

  /// The response to an operation that can be part of a transaction.
  sealed interface Op extends EtcdResponse {}

  /// The result of reading a key range.
  ///
  /// @param more whether further keys were omitted because of the request's limit
  /// @param count the number of keys in the range, regardless of limit and filter
  record Range(long revision, List<KeyValue> kvs, boolean more, long count) implements Op {
    public Range {
      kvs = List.copyOf(kvs);
    }
  }

  /// The result of a put.
  ///
  /// @param prevKv the key's previous entry, or null if it was not requested or the key did not
  ///   exist
  record Put(long revision, @Nullable KeyValue prevKv) implements Op {}

  /// The result of deleting a key range.
  ///
  /// @param prevKvs the deleted entries, or an empty list if they were not requested
  record DeleteRange(long revision, long deleted, List<KeyValue> prevKvs) implements Op {
    public DeleteRange {
      prevKvs = List.copyOf(prevKvs);
    }
  }

  /// The result of a transaction.
  ///
  /// @param revision the store's revision, or 0 for a nested transaction, as in etcd
  /// @param responses one response for each operation in the branch that ran
  record Txn(long revision, boolean succeeded, List<Op> responses) implements Op {
    public Txn {
      responses = List.copyOf(responses);
    }
  }

  /// The response to a request that returns only a header.
  record Done(long revision) implements EtcdResponse {}

  /// The result of granting or renewing a lease.
  ///
  /// @param ttlSeconds the lease's time to live, or 0 if the lease to renew does not exist
  record Lease(long revision, long id, long ttlSeconds) implements EtcdResponse {}

  /// The remaining lifetime of a lease.
  ///
  /// @param ttlSeconds the remaining time, rounded down, or -1 if there is no such lease
  /// @param keys the keys attached to the lease, or an empty list if they were not requested
  record TimeToLive(
      long revision, long id, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys)
      implements EtcdResponse {
    public TimeToLive {
      keys = List.copyOf(keys);
    }
  }

  record LeaseKeys(long revision, List<byte[]> keys) implements EtcdResponse {
    public LeaseKeys {
      keys = List.copyOf(keys);
    }
  }

  record Leases(long revision, List<Long> ids) implements EtcdResponse {
    public Leases {
      ids = List.copyOf(ids);
    }
  }

  /// The cluster id that clients see in response headers.
  ///
  /// @param id the stored id; 0 if none has been stored yet, or if `fromLabel` is true
  /// @param fromLabel whether the id must be derived from the cluster's label. A store that has
  ///   once reported that id keeps it, because clients may have recorded it
  record ClusterId(long revision, long id, boolean fromLabel) implements EtcdResponse {
    public boolean exists() {
      return id != 0 || fromLabel;
    }
  }

  /// The request failed and changed nothing.
  record Failed(long revision, EtcdError error) implements EtcdResponse {}
}
