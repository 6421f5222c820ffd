package dev.dcore.io.runtime;

import dev.dcore.io.internal.net.InProcessTransport;
import dev.dcore.io.internal.net.NettyTransport;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;

/// The transport through which a node reaches other nodes. All members of a cluster must use the
/// same one.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public enum TransportKind {
  /// UDP and TCP on one port.
  TCP,

  /// WebSockets on one TCP port, for proxies and firewalls that allow only HTTP.
  WEBSOCKET,

  /// In-memory delivery between nodes in one process. It is fast and uses no network port.
  IN_PROCESS;

  /// @hidden
  @Internal
  public NodeTransport.Binder binder() {
    return switch (this) {
      case TCP -> NettyTransport::bind;
      case WEBSOCKET -> NettyTransport::bindWebSocket;
      case IN_PROCESS -> InProcessTransport::bind;
    };
  }
}
