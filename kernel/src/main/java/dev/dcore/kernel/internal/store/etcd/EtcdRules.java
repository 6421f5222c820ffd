package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import java.util.List;

/// Validates a request of etcd's API without reading the store. The checks run in etcd's order, so
/// a request with several faults gets the same error as from etcd.
public final class EtcdRules {
  /// The maximum size of an encoded command: etcd's default.
  public static final int REQUEST_BYTES_MAX = 1_536 << 10;

  /// Maximum size of a key in a put. A key of this size still fits in a URL of the HTTP API and in
  /// a command-line argument.
  public static final int KEY_BYTES_MAX = 64 << 10;

  /// etcd's default limit on the length of each of a transaction's three lists: the comparisons,
  /// the success branch and the failure branch. A nested transaction has a lower limit, because
  /// each enclosing transaction subtracts the length of its own longest list.
  public static final int OPERATIONS_MAX = 128;

  /// Maximum nesting depth of transactions. The default operation limit implies this depth. It is
  /// checked separately so that a raised operation limit cannot cause a stack overflow.
  static final int DEPTH_MAX = OPERATIONS_MAX + 1;

  /// Minimum TTL of a lease, as in etcd with its default election timeout. A shorter TTL is raised
  /// to this value.
  public static final long TTL_SECONDS_MIN = 2;

  /// Maximum TTL of a lease, as in etcd. In nanoseconds it still fits in a `long`.
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  private EtcdRules() {}

  /// Checks every condition that a replica takes for granted when it executes the request. The
  /// check takes time linear in the request's size.
  public static void check(EtcdRequest request, EtcdLimits limits) throws EtcdFailed {
    if (request instanceof Op op) {
      check(op, limits.operationsMax(), 1);
    } else if (request instanceof EtcdRequest.LeaseGrant grant) {
      require(grant.ttlSeconds() <= TTL_SECONDS_MAX, EtcdError.LEASE_TTL_TOO_LARGE);
    }
  }

  /// Checks that no branch of a transaction writes the same key twice. The transaction must already
  /// have passed [#check].
  public static void checkDuplicates(Txn txn) throws EtcdFailed {
    for (List<Op> branch : List.of(txn.success(), txn.failure())) {
      if (branch.size() > 1 || (branch.size() == 1 && branch.getFirst() instanceof Txn)) {
        // Collecting the branch's writes throws if a key is written twice.
        var _ = BranchWrites.of(branch);
      }
    }
  }

  private static void check(Op op, int operationsMax, int depth) throws EtcdFailed {
    require(depth <= DEPTH_MAX, EtcdError.TOO_MANY_OPS);
    switch (op) {
      case EtcdRequest.Range range -> checkKey(range.key());
      case EtcdRequest.DeleteRange delete -> checkKey(delete.key());
      case EtcdRequest.Put put -> {
        checkKey(put.key());
        require(!put.ignoreValue() || put.value().length == 0, EtcdError.VALUE_PROVIDED);
        require(!put.ignoreLease() || put.lease() == 0, EtcdError.LEASE_PROVIDED);
        require(put.key().length <= REQUEST_BYTES_MAX, EtcdError.REQUEST_TOO_LARGE);
        require(put.key().length <= KEY_BYTES_MAX, EtcdError.KEY_TOO_LONG);
        require(!EtcdKeys.isReserved(put.key()), EtcdError.RESERVED_KEY);
      }
      case Txn(var compares, var success, var failure) -> {
        int longest = Math.max(compares.size(), Math.max(success.size(), failure.size()));
        require(longest <= operationsMax, EtcdError.TOO_MANY_OPS);
        for (EtcdRequest.Compare compare : compares) {
          checkKey(compare.key());
        }
        for (List<Op> branch : List.of(success, failure)) {
          for (Op step : branch) {
            check(step, operationsMax - longest, depth + 1);
          }
        }
      }
    }
  }

  private static void checkKey(byte[] key) throws EtcdFailed {
    require(key.length > 0, EtcdError.EMPTY_KEY);
  }

  /// Throws the error unless the condition holds.
  public static void require(boolean condition, EtcdError error) throws EtcdFailed {
    if (!condition) {
      throw new EtcdFailed(error);
    }
  }
}
