package dev.dcore.etcd;

import static dev.dcore.kernel.internal.store.access.Action.READ;
import static dev.dcore.kernel.internal.store.access.Action.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Checks the caller's permissions for one request, and throws at the first that is missing. A
/// request for a range needs permission for the whole range.
///
/// Lease checks are deferred. This class only collects the lease ids, and the [Authorizer] later
/// reads each lease's keys and checks them.
final class PermissionCheck {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private final Identity identity;
  private final Set<Long> leases = new LinkedHashSet<>(0);

  private PermissionCheck(Identity identity) {
    this.identity = identity;
  }

  /// Checks that the caller is authenticated, and has what the method needs.
  ///
  /// @return the leases still to check: the caller needs write access to all their keys
  static Set<Long> check(Call call, Identity identity, Need need, Message request)
      throws EtcdFailed {
    PermissionCheck check = new PermissionCheck(identity);
    check.require(identity.refusal() == null);
    switch (need) {
      case NOTHING, CONNECTION, USER -> {}
      case KEYS -> check.request(request);
      case ROOT -> check.require(identity.isRoot());
      case ROOT_OR_OWN -> check.require(identity.isRoot() || check.isOwn(request));
      case SNAPSHOT -> check.snapshot(call);
    }
    return check.leases;
  }

  private boolean isOwn(Message request) {
    return switch (request) {
      case Wire.NameRequest user ->
          identity.source() == Identity.Source.ACCOUNT
              && identity.pass().name().equals(user.getName());
      case Wire.RoleRequest role -> identity.roles().contains(role.getRole());
      default -> false;
    };
  }

  private void request(Message request) throws EtcdFailed {
    switch (request) {
      case Wire.RangeRequest in -> keys(READ, in.getKey(), in.getRangeEnd());
      case Wire.PutRequest in -> {
        write(in.getKey(), ByteString.EMPTY, in.getPrevKv());
        if (in.getLease() != 0) {
          lease(in.getLease());
        }
      }
      case Wire.DeleteRequest in -> write(in.getKey(), in.getRangeEnd(), in.getPrevKv());
      case Wire.TxnRequest in -> txn(in);
      // A compaction discards the history of all keys.
      case Wire.CompactRequest _ -> keys(WRITE, Identity.ALL_KEYS);
      case Wire.WatchRequest in -> {
        if (in.hasCreateRequest()) {
          keys(READ, Requests.create(in.getCreateRequest()).keys());
        }
      }
      case Wire.GrantRequest _ -> lease(0);
      case Wire.Lease in -> lease(in.getID());
      case Wire.LockRequest in -> contend(in.getName(), in.getLease());
      case Wire.CampaignRequest in -> contend(in.getName(), in.getLease());
      case Wire.UnlockRequest in -> write(in.getKey(), ByteString.EMPTY, false);
      case Wire.ProclaimRequest in -> {
        if (in.hasLeader()) {
          write(in.getLeader().getKey(), ByteString.EMPTY, true);
          lease(in.getLeader().getLease());
        }
      }
      case Wire.ResignRequest in -> {
        if (in.hasLeader()) {
          write(in.getLeader().getKey(), ByteString.EMPTY, true);
        }
      }
      case Wire.LeaderRequest in -> keys(READ, queue(in.getName()));
      default -> require(false);
    }
  }

  /// Checks the comparisons and both branches of a transaction, regardless of which branch will
  /// run. The recursion is safe, because the parser limits how deeply transactions nest.
  private void txn(Wire.TxnRequest in) throws EtcdFailed {
    for (Wire.Compare each : in.getCompareList()) {
      keys(READ, each.getKey(), each.getRangeEnd());
    }
    branch(in.getSuccessList());
    branch(in.getFailureList());
  }

  private void branch(List<Wire.Operation> operations) throws EtcdFailed {
    for (Wire.Operation operation : operations) {
      switch (operation.getKindCase()) {
        case REQUEST_RANGE -> request(operation.getRequestRange());
        case REQUEST_PUT -> request(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> request(operation.getRequestDeleteRange());
        case REQUEST_TXN -> txn(operation.getRequestTxn());
        case KIND_NOT_SET -> {} // Rejected later as malformed.
      }
    }
  }

  private void write(ByteString key, ByteString rangeEnd, boolean alsoReads) throws EtcdFailed {
    keys(WRITE, key, rangeEnd);
    if (alsoReads) {
      keys(READ, key, rangeEnd);
    }
  }

  private void contend(ByteString name, long lease) throws EtcdFailed {
    keys(READ, queue(name));
    keys(WRITE, queue(name));
    lease(lease);
  }

  /// Returns the key range in which the contenders for a lock or an election queue up.
  private static KeyRange queue(ByteString name) {
    return KeyRange.ofPrefix(name.concat(SLASH).toByteArray());
  }

  private void keys(Action action, ByteString key, ByteString rangeEnd) throws EtcdFailed {
    keys(action, EtcdKeys.range(key.toByteArray(), rangeEnd.toByteArray()));
  }

  private void keys(Action action, KeyRange keys) throws EtcdFailed {
    require(identity.may(action, keys));
  }

  /// Requires write access to all keys of a lease, because whoever revokes or renews the lease
  /// controls when those keys are deleted.
  ///
  /// @param id the lease's id, or 0 if the request creates a new lease
  private void lease(long id) throws EtcdFailed {
    require(identity.mayLease());
    if (id != 0 && !identity.mayAll(WRITE)) {
      leases.add(id);
    }
  }

  /// Requires permission to take a snapshot. A snapshot contains the whole store, including data
  /// that etcd's API cannot otherwise reach. etcd's `root` role alone is not enough for that,
  /// because a client may be able to grant itself that role.
  private void snapshot(Call call) throws EtcdFailed {
    require(identity.isRoot());
    // A grant's rights come from `dcore access grant`, not from etcd's roles.
    if (identity.source() != Identity.Source.GRANT
        && !call.port.options().allowsSnapshot(call.caller())) {
      throw new EtcdFailed(
          identity.denial(),
          identity.denial().code(),
          "dcore: a snapshot holds the whole store, so the agent must name this client in"
              + " --etcd-snapshot-client, or its password must be a token with the role administer");
    }
  }

  private void require(boolean allowed) throws EtcdFailed {
    if (!allowed) {
      throw new EtcdFailed(identity.denial());
    }
  }
}
