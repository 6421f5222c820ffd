package dev.dcore.kernel.overload;

import java.time.Duration;

/// The first call to a peer costs both nodes two TLS handshakes, because streams are one-way.
public final class Handshakes {
  /// The limit for a handshake, which waits for both nodes' CPUs and behind other handshakes. A
  /// protocol that turns to another peer after a timeout waits this long too, or slowness would
  /// cause further handshakes. A call to a dead or unreachable member fails much sooner.
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Handshakes() {}
}
