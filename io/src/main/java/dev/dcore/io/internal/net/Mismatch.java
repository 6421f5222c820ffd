package dev.dcore.io.internal.net;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Signals that a connection failed because its two ends disagree about encryption, trust or
/// transport. Retries fail in the same way until an operator reconfigures one of the two nodes.
public final class Mismatch extends IOException {
  private static final long serialVersionUID = 1;

  /// What the ends disagree about.
  public enum Kind {
    /// The peer has rejected this node's certificate.
    OWN_CERTIFICATE,
    /// This node has rejected the peer's certificate.
    PEER_CERTIFICATE,
    /// One end uses encryption or WebSockets, and the other does not.
    PROTOCOL
  }

  private final Kind kind;

  Mismatch(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
