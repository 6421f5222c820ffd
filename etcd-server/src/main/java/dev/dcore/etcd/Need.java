package dev.dcore.etcd;

/// Who may call a [Method] of etcd's API. The [Authorizer] checks it with [PermissionCheck].
enum Need {
  /// Anyone. Used for health probes and logins.
  NOTHING,

  /// Any authenticated user, and anyone on a connection that needs no password. This is used for
  /// the member's status, which reveals no keys and must be available without a quorum.
  CONNECTION,

  /// Any authenticated user. The method must itself limit its response to what the caller may read.
  USER,

  /// Whoever has the rights on the keys and leases that the request names.
  KEYS,

  ROOT,

  /// Root, and whoever asks about their own account or one of their own roles.
  ROOT_OR_OWN,

  /// Root, if the agent also lets this client take snapshots.
  SNAPSHOT
}
