package dev.dcore.io.internal.loop;

/// The messages and bytes that a node has sent and received since it started.
public record Traffic(
    Volume datagramsSent, Volume datagramsReceived, Volume framesSent, Volume framesReceived) {
  /// A number of messages and their total size.
  ///
  /// @param bytes the size of the payloads, without network headers
  public record Volume(long messages, long bytes) {}
}
