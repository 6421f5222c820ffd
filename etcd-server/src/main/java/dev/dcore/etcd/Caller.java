package dev.dcore.etcd;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// What a client's connection proves about the client's identity. This holds for all calls on the
/// connection. [Identities] combines it with each call's auth token to determine the permissions.
///
/// @param proof how the connection was authenticated
/// @param certificate the name in the client's valid certificate, or null if it presented none
/// @param address the client's address
record Caller(Proof proof, @Nullable String certificate, InetSocketAddress address) {
  enum Proof {
    /// No certificate, or a rejected one. Each call needs a token from a password login.
    NONE,
    /// The port trusts every local user: [EtcdOptions.Security#INSECURE].
    LOCAL,
    /// A client certificate.
    CLIENT,
    /// A member certificate, which also allows joining the cluster.
    MEMBER
  }

  /// Returns whether calls must be authenticated by a password login.
  boolean needsPassword() {
    return proof == Proof.NONE;
  }
}
