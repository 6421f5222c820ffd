package dev.dcore.etcd;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;

/// The security settings and limits of an [EtcdDoor], the server for etcd's API. Immutable.
///
/// ```java
/// EtcdOptions options = EtcdOptions.DEFAULT.withSecurity(Security.SERVER_TLS).withTls12(true);
/// ```
@Api
public final class EtcdOptions {
  /// Mutual TLS 1.3, and etcd's default limits.
  public static final EtcdOptions DEFAULT =
      new EtcdOptions(Security.MUTUAL_TLS, false, EtcdLimits.DEFAULT, Set.of());

  /// How connections are protected, and how clients authenticate.
  public enum Security {
    /// TLS. Every client must present a certificate signed by the cluster's CA.
    MUTUAL_TLS,
    /// TLS. A client authenticates with a certificate or a password.
    SERVER_TLS,
    /// No TLS, on any address. Every client needs a password. Anyone who can read the traffic sees
    /// passwords, keys and values.
    PLAINTEXT,
    /// No TLS, on loopback only. Clients need no password, unless etcd's authentication is enabled.
    INSECURE;

    /// Returns whether connections are encrypted, for which the node needs a certificate.
    public boolean hasTls() {
      return this == MUTUAL_TLS || this == SERVER_TLS;
    }
  }

  private final Security security;
  private final boolean tls12;
  private final EtcdLimits limits;
  private final Set<String> snapshotClients;

  private EtcdOptions(
      Security security, boolean tls12, EtcdLimits limits, Set<String> snapshotClients) {
    this.security = security;
    this.tls12 = tls12;
    this.limits = limits;
    this.snapshotClients = snapshotClients;
  }

  /// Returns a copy with this security mode.
  public EtcdOptions withSecurity(Security security) {
    return new EtcdOptions(
        Objects.requireNonNull(security, "security"), tls12, limits, snapshotClients);
  }

  /// Returns a copy that accepts or rejects TLS 1.2, in addition to accepting 1.3. TLS 1.2 is
  /// limited to cipher suites with forward secrecy and authenticated encryption.
  public EtcdOptions withTls12(boolean accepted) {
    return new EtcdOptions(security, accepted, limits, snapshotClients);
  }

  /// Returns a copy with this request size limit, like etcd's `--max-request-bytes`.
  ///
  /// @throws IllegalArgumentException unless it is between 1.5 MiB, the default, and 3.5 MiB
  public EtcdOptions withMaxRequestBytes(int bytes) {
    return with(new EtcdLimits(bytes, limits.operationsMax()));
  }

  /// Returns a copy with this limit of operations per transaction, like etcd's `--max-txn-ops`.
  ///
  /// @throws IllegalArgumentException unless it is between 128, the default, and 32,768
  public EtcdOptions withMaxTxnOps(int operations) {
    return with(new EtcdLimits(limits.requestBytesMax(), operations));
  }

  private EtcdOptions with(EtcdLimits other) {
    return new EtcdOptions(security, tls12, other, snapshotClients);
  }

  /// Returns a copy that lets these clients take a snapshot, which is a backup of the whole store.
  /// By default, only a client with a member certificate may take one.
  ///
  /// @param names the names in the clients' certificates, or `*` for every client. If etcd's
  ///   authentication is enabled, these clients also need the role `root`
  public EtcdOptions withSnapshotClients(Collection<String> names) {
    return new EtcdOptions(security, tls12, limits, Set.copyOf(names));
  }

  boolean allowsSnapshot(Caller caller) {
    return switch (caller.proof()) {
      case NONE, LOCAL -> snapshotClients.contains("*");
      case CLIENT ->
          snapshotClients.contains("*") || snapshotClients.contains(caller.certificate());
      case MEMBER -> true;
    };
  }

  /// Returns the security mode.
  public Security security() {
    return security;
  }

  EtcdLimits limits() {
    return limits;
  }

  boolean acceptsTls12() {
    return tls12;
  }
}
