package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import dev.dcore.kernel.access.Action;
import dev.dcore.kernel.etcd.EtcdFailed;
import dev.dcore.kernel.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.LinkedHashSet;
import java.util.Set;

/// Checks the caller's permissions for one request. Each API method has a [Need], which calls the
/// checks that apply to that method. A failed check throws at once.
///
/// Lease checks are deferred. This class only collects the lease ids, and the [Gate] later reads
/// each lease's keys and checks them.
final class Demands {
  private final Call call;
  private final Identity identity;
  private final Set<Long> leases = new LinkedHashSet<>(0);

  Demands(Call call, Identity identity) {
    this.call = call;
    this.identity = identity;
  }

  Identity identity() {
    return identity;
  }

  /// Returns the leases still to check: the caller needs write access to all their keys.
  Set<Long> leases() {
    return leases;
  }

  /// Denies the request unless `allowed` is true.
  void require(boolean allowed) throws EtcdFailed {
    if (!allowed) {
      throw new EtcdFailed(identity.denial());
    }
  }

  /// Requires permission to perform the action on every key in the range.
  void keys(Action action, KeyRange keys) throws EtcdFailed {
    require(identity.may(action, keys));
  }

  void keys(Action action, ByteString key, ByteString rangeEnd) throws EtcdFailed {
    keys(action, EtcdKeys.range(key.toByteArray(), rangeEnd.toByteArray()));
  }

  void key(Action action, ByteString key) throws EtcdFailed {
    keys(action, key, ByteString.EMPTY);
  }

  /// Requires write access to all keys of a lease, because whoever revokes or renews the lease
  /// controls when those keys are deleted.
  ///
  /// @param id the lease's id, or 0 if the request creates a new lease
  void lease(long id) throws EtcdFailed {
    require(identity.mayLease());
    if (id != 0 && !identity.mayAll(Action.WRITE)) {
      leases.add(id);
    }
  }

  /// Requires permission to take a snapshot. A snapshot contains the whole store, including data
  /// that etcd's API cannot otherwise reach. etcd's `root` role alone is not enough for that,
  /// because a client may be able to grant itself that role.
  void snapshot() throws EtcdFailed {
    require(identity.isRoot());
    // A grant's rights come from `dcore access grant`, not from etcd's roles.
    if (identity.source() != Identity.Source.GRANT
        && !call.options().allowsSnapshot(call.caller())) {
      throw new EtcdFailed(
          identity.denial(),
          identity.denial().code(),
          "dcore: a snapshot holds the whole store, so the agent must name this client in"
              + " --etcd-snapshot-client, or its password must be a token with the role administer");
    }
  }
}
