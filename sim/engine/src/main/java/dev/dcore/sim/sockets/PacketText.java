package dev.dcore.sim.sockets;

/// A short description of a packet, for the report of a simulation run.
///
/// @param notable whether the report should highlight the packet, for example because it starts an
///   HTTP request or response
record PacketText(String description, boolean notable) {
  private static final int LINE_BYTES_MAX = 200;

  static PacketText of(String description) {
    return new PacketText(description, false);
  }

  /// Describes a packet by its HTTP request line or status code if it has one, and otherwise by its
  /// size and port.
  ///
  /// @param port the server's port
  static PacketText of(byte[] bytes, int offset, int length, int port) {
    String head = HttpMessage.head(bytes, offset, Math.min(length, LINE_BYTES_MAX));
    if (head != null) {
      return new PacketText(Character.isDigit(head.charAt(0)) ? "HTTP " + head : head, true);
    }
    return of(length + " bytes, port " + port);
  }
}
