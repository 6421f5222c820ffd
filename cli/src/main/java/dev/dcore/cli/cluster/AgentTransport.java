package dev.dcore.cli.cluster;

import dev.dcore.io.runtime.TransportKind;
import java.util.Locale;

/// The values of `--transport`.
enum AgentTransport {
  TCP(TransportKind.TCP),
  WEBSOCKET(TransportKind.WEBSOCKET);

  private final TransportKind kind;

  AgentTransport(TransportKind kind) {
    this.kind = kind;
  }

  TransportKind kind() {
    return kind;
  }

  /// Returns the name as it is written on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
