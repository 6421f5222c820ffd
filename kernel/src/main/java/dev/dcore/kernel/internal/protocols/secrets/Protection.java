package dev.dcore.kernel.internal.protocols.secrets;

import java.util.Locale;

/// How strictly a node with keys and a certificate enforces encryption. To secure an unencrypted
/// cluster, move all nodes to the next stage one by one, and repeat until they reach the last
/// stage. Nodes in adjacent stages can always communicate.
public enum Protection {
  /// Sends plaintext, and accepts both plaintext and encrypted traffic.
  PREPARED,

  /// Sends encrypted traffic, and still accepts both.
  SENDING,

  /// Sends and accepts only encrypted traffic.
  COMPLETE;

  /// Returns the name in lower case, as users type it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
