package dev.dcore.kernel.internal.store.etcd;

/// The errors of etcd's API. Clients match on both the message and the gRPC status code, so the
/// messages copied from etcd must not change. Stored responses identify an error by its ordinal, so
/// add new constants at the end.
public enum EtcdError {
  EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),

  /// The request had no effect.
  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),

  /// A write may have taken effect, or may still take effect.
  TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),

  /// The request had no effect.
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),

  SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
  ELECTION_NOT_LEADER(Code.UNKNOWN, "election: not leader"),
  ELECTION_NO_LEADER(Code.UNKNOWN, "election: no leader"),
  MISSING_LEADER_KEY(Code.UNKNOWN, "\"leader\" field must be provided"),

  // This error and the next six are specific to dcore; etcd has no equivalents.
  RESERVED_KEY(
      Code.PERMISSION_DENIED, "dcore: keys that begin with dcore/ are reserved; use another key"),
  KEY_TOO_LONG(Code.INVALID_ARGUMENT, "dcore: a key can have at most 65536 bytes"),
  LEASE_FULL(
      Code.FAILED_PRECONDITION,
      "dcore: a lease can have at most 10000 keys, or 12 MiB of them; use another lease"),
  TOO_MANY_KEYS(
      Code.INVALID_ARGUMENT,
      "dcore: the request reads or deletes too many keys for one write; split its ranges"),
  RESPONSE_TOO_LARGE(
      Code.INVALID_ARGUMENT, "dcore: the response would be too large; read the keys in pages"),
  NOT_UPGRADED(
      Code.FAILED_PRECONDITION,
      "dcore: not all replicas of the store are known to support etcd's API yet; start all voters"
          + " of a new store, or upgrade all agents"),

  /// The store refused the request, which had no effect. [EtcdFailed] adds the reason.
  REFUSED(Code.FAILED_PRECONDITION, "dcore: the store refused the request"),

  // The remaining errors belong to etcd's Auth service. They never appear in stored responses.
  ROOT_USER_MISSING(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  ROOT_ROLE_MISSING(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  USER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  ROLE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  PERMISSION_NOT_GRANTED(
      Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  AUTH_FAILED(
      Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  INVALID_AUTH_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),

  /// Clients that are configured with a password recognize this error, and continue without
  /// authentication.
  AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),

  /// The caller's rights have changed since they were checked. The request had no effect.
  AUTH_OLD_REVISION(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old");

  /// The gRPC status codes that etcd's API uses, under gRPC's names.
  public enum Code {
    OK(0),
    CANCELED(1),
    UNKNOWN(2),
    INVALID_ARGUMENT(3),
    DEADLINE_EXCEEDED(4),
    NOT_FOUND(5),
    PERMISSION_DENIED(7),
    RESOURCE_EXHAUSTED(8),
    FAILED_PRECONDITION(9),
    OUT_OF_RANGE(11),
    UNIMPLEMENTED(12),
    INTERNAL(13),
    UNAVAILABLE(14),
    UNAUTHENTICATED(16);

    private final int number;

    Code(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  private final Code code;
  private final String text;

  EtcdError(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  public Code code() {
    return code;
  }

  public String text() {
    return text;
  }
}
