package dev.dcore.kernel.internal.base.limits;

import java.time.Duration;

/// The first call to a peer costs both nodes two TLS handshakes, because streams are one-way.
public final class Handshakes {
  /// The limit for a handshake, which waits for both nodes' CPUs and behind other handshakes. A
  /// protocol that turns to another peer after a timeout waits this long too, or slowness would
  /// cause further handshakes. A call to a dead or unreachable member fails much sooner.
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The maximum pause after a step of a handshake. A step normally takes a few milliseconds, but
  /// class loading or CPU contention can make it much longer. The loop does not need an equally
  /// long pause to catch up after such a step.
  public static final long PAUSE_NANOS_MAX = Duration.ofMillis(20).toNanos();

  /// More waiting handshakes than this count as a flood, in which the newest starts first.
  public static final int IN_ORDER_MAX = 64;

  /// A stream that has written nothing for this long is closed, so its next frame needs a
  /// handshake. The membership protocol's periodic messages are more frequent than this.
  public static final Duration IDLE = Duration.ofSeconds(60);

  private Handshakes() {}
}
