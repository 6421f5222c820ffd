package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.access.AccessMachine.Stored;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A caller and its permissions, as determined by [Identities]. Immutable.
///
/// @param source how the caller was authenticated
/// @param pass the caller's name and rights, which are sent to the store with each request
/// @param roles the caller's etcd roles
/// @param accountsVersion the version of etcd's users and roles from which this identity was
///   derived, or null if it does not depend on them
/// @param byCertificate whether this identity comes from a client certificate. A later `dcore
///   access grant` for the certificate's name takes precedence over such an identity
/// @param refusal why authentication failed, or null if it succeeded
record Identity(
    Source source,
    Pass pass,
    List<String> roles,
    @Nullable Stored accountsVersion,
    boolean byCertificate,
    @Nullable EtcdError refusal) {
  enum Source {
    /// Authentication failed.
    NOBODY,
    /// The caller is a cluster member, or authentication is disabled and the caller is a client
    /// that needs no password.
    TRUSTED,
    /// An etcd user, authenticated by token or certificate.
    ACCOUNT,
    /// The caller received its rights from `dcore access grant`, and was authenticated by token or
    /// certificate.
    GRANT
  }

  /// The range that etcd's clients use for all keys. It starts at a zero byte, as no key is empty.
  static final KeyRange ALL_KEYS = new KeyRange(new byte[1], null);

  private static final Pass NO_RIGHTS = new Pass("", null, Rights.NONE, List.of(), null);

  static Identity unauthenticated(EtcdError why, @Nullable Stored accountsVersion) {
    return new Identity(Source.NOBODY, NO_RIGHTS, List.of(), accountsVersion, false, why);
  }

  static Identity granted(Pass pass) {
    return new Identity(Source.GRANT, pass, List.of(), null, false, null);
  }

  /// Returns whether the caller has an authenticated name.
  boolean isNamed() {
    return source == Source.ACCOUNT || source == Source.GRANT;
  }

  boolean may(Action action, KeyRange keys) {
    return source != Source.NOBODY && pass.rights().allowsThroughEtcd(action, keys);
  }

  boolean mayAll(Action action, List<byte[]> keys) {
    return keys.stream().allMatch(key -> pass.rights().allows(action, key));
  }

  /// Returns whether the action is permitted on every key.
  boolean mayAll(Action action) {
    return may(action, ALL_KEYS);
  }

  /// Returns whether the caller may use leases at all. A lease's keys are checked separately.
  boolean mayLease() {
    return source == Source.GRANT ? pass.rights().allowsLeases() : source != Source.NOBODY;
  }

  /// Returns whether the caller may manage etcd's users and roles.
  boolean isRoot() {
    return switch (source) {
      case NOBODY -> false;
      case TRUSTED -> true;
      case ACCOUNT -> roles.contains(Accounts.ROOT);
      case GRANT -> pass.refusal(Role.ADMINISTER).isEmpty();
    };
  }

  /// Returns the error with which to deny this caller's request.
  EtcdError denial() {
    return refusal == null ? EtcdError.PERMISSION_DENIED : refusal;
  }
}
