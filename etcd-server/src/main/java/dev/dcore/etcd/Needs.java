package dev.dcore.etcd;

import static dev.dcore.kernel.access.Action.READ;
import static dev.dcore.kernel.access.Action.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.etcd.EtcdFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.List;

/// The permission checks ([Need]) for each kind of etcd request. A request for a range needs
/// permission for the whole range.
final class Needs {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private Needs() {}

  /// Allows any authenticated user. An API method that uses this check must itself limit its
  /// response to what the caller may read.
  static void user(Message in, Demands demands) {}

  static void root(Message in, Demands demands) throws EtcdFailed {
    demands.require(demands.identity().isRoot());
  }

  static void rootOrSelf(Wire.NameRequest in, Demands demands) throws EtcdFailed {
    Identity identity = demands.identity();
    boolean self =
        identity.source() == Identity.Source.ACCOUNT && identity.pass().name().equals(in.getName());
    demands.require(self || identity.isRoot());
  }

  /// Allows root, and any user who has the requested role.
  static void rootOrHolder(Wire.RoleRequest in, Demands demands) throws EtcdFailed {
    demands.require(
        demands.identity().roles().contains(in.getRole()) || demands.identity().isRoot());
  }

  static void range(Wire.RangeRequest in, Demands demands) throws EtcdFailed {
    demands.keys(READ, in.getKey(), in.getRangeEnd());
  }

  static void put(Wire.PutRequest in, Demands demands) throws EtcdFailed {
    demands.key(WRITE, in.getKey());
    if (in.getPrevKv()) {
      demands.key(READ, in.getKey());
    }
    if (in.getLease() != 0) {
      demands.lease(in.getLease());
    }
  }

  static void delete(Wire.DeleteRequest in, Demands demands) throws EtcdFailed {
    demands.keys(WRITE, in.getKey(), in.getRangeEnd());
    if (in.getPrevKv()) {
      demands.keys(READ, in.getKey(), in.getRangeEnd());
    }
  }

  /// Checks the comparisons and both branches of a transaction, regardless of which branch will
  /// run. The recursion is safe, because the parser limits how deeply transactions nest.
  static void txn(Wire.TxnRequest in, Demands demands) throws EtcdFailed {
    for (Wire.Compare each : in.getCompareList()) {
      demands.keys(READ, each.getKey(), each.getRangeEnd());
    }
    operations(in.getSuccessList(), demands);
    operations(in.getFailureList(), demands);
  }

  private static void operations(List<Wire.Operation> operations, Demands demands)
      throws EtcdFailed {
    for (Wire.Operation operation : operations) {
      switch (operation.getKindCase()) {
        case REQUEST_RANGE -> range(operation.getRequestRange(), demands);
        case REQUEST_PUT -> put(operation.getRequestPut(), demands);
        case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange(), demands);
        case REQUEST_TXN -> txn(operation.getRequestTxn(), demands);
        case KIND_NOT_SET -> {} // Rejected later as malformed.
      }
    }
  }

  /// Requires write access to all keys, because a compaction discards the history of all keys.
  static void compact(Wire.CompactRequest in, Demands demands) throws EtcdFailed {
    demands.keys(WRITE, Identity.ALL_KEYS);
  }

  static void watch(Wire.WatchRequest in, Demands demands) throws EtcdFailed {
    if (in.hasCreateRequest()) {
      demands.keys(READ, Requests.create(in.getCreateRequest()).keys());
    }
  }

  static void grant(Wire.GrantRequest in, Demands demands) throws EtcdFailed {
    // The id 0 stands for a new lease.
    demands.lease(0);
  }

  static void lease(Wire.Lease in, Demands demands) throws EtcdFailed {
    demands.lease(in.getID());
  }

  static void lock(Wire.LockRequest in, Demands demands) throws EtcdFailed {
    requireQueueAccess(in.getName(), in.getLease(), demands);
  }

  static void unlock(Wire.UnlockRequest in, Demands demands) throws EtcdFailed {
    demands.key(WRITE, in.getKey());
  }

  static void campaign(Wire.CampaignRequest in, Demands demands) throws EtcdFailed {
    requireQueueAccess(in.getName(), in.getLease(), demands);
  }

  static void proclaim(Wire.ProclaimRequest in, Demands demands) throws EtcdFailed {
    if (in.hasLeader()) {
      requireLeaderKeyAccess(in.getLeader(), demands);
      demands.lease(in.getLeader().getLease());
    }
  }

  static void resign(Wire.ResignRequest in, Demands demands) throws EtcdFailed {
    if (in.hasLeader()) {
      requireLeaderKeyAccess(in.getLeader(), demands);
    }
  }

  static void leader(Wire.LeaderRequest in, Demands demands) throws EtcdFailed {
    demands.keys(READ, queue(in.getName()));
  }

  static void snapshot(Message in, Demands demands) throws EtcdFailed {
    demands.snapshot();
  }

  private static void requireQueueAccess(ByteString name, long lease, Demands demands)
      throws EtcdFailed {
    demands.keys(READ, queue(name));
    demands.keys(WRITE, queue(name));
    demands.lease(lease);
  }

  private static void requireLeaderKeyAccess(Wire.LeaderKey leader, Demands demands)
      throws EtcdFailed {
    demands.key(READ, leader.getKey());
    demands.key(WRITE, leader.getKey());
  }

  /// Returns the key range in which the contenders for a lock or an election queue up.
  private static KeyRange queue(ByteString name) {
    return KeyRange.ofPrefix(name.concat(SLASH).toByteArray());
  }
}
