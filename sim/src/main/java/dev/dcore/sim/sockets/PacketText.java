package dev.dcore.sim.sockets;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A short description of a packet, for the report of a simulation run.
///
/// @param notable whether the report should highlight the packet, for example because it starts an
///   HTTP request or response
public record PacketText(String description, boolean notable) {
  private static final int LINE_BYTES_MAX = 200;

  /// Matches the start of an HTTP message. Group 1 is a method and target, and group 2 a status.
  public static final Pattern HTTP =
      Pattern.compile("([A-Z]{3,7} \\S+) HTTP/1\\.[01]\r\n|HTTP/1\\.[01] (\\d{3})");

  static PacketText of(String description) {
    return new PacketText(description, false);
  }

  /// Describes a packet by its HTTP request line or status code if it has one, and otherwise by its
  /// size and port.
  ///
  /// @param port the server's port
  static PacketText of(byte[] bytes, int offset, int length, int port) {
    if (bytes[offset] >= 'A' && bytes[offset] <= 'Z') {
      int count = Math.min(length, LINE_BYTES_MAX);
      Matcher line = HTTP.matcher(new String(bytes, offset, count, StandardCharsets.ISO_8859_1));
      if (line.lookingAt()) {
        return new PacketText(
            line.group(1) != null ? line.group(1) : "HTTP " + line.group(2), true);
      }
    }
    return of(length + " bytes, port " + port);
  }
}
