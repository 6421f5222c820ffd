package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.transport.NetworkTap;

/// Measures the network traffic of a cluster, including the headers of lower layers.
///
/// A datagram counts with its frame header and tag, plus 28 bytes of IPv4 and UDP headers. Streams
/// are estimated as TCP over IPv4 on Ethernet, with timestamps:
///
/// - 52 bytes of headers per segment of up to 1,448 bytes;
/// - a 52-byte acknowledgement for every second segment;
/// - seven empty segments to open and close a stream, two of them with 8 more bytes of options.
@Internal
public final class Traffic implements NetworkTap {
  private static final int UDP_HEADER_BYTES = 28;
  private static final int TCP_HEADER_BYTES = 52;
  private static final int SEGMENT_BYTES_MAX = 1_448;
  private static final int OPEN_AND_CLOSE_BYTES = 7 * TCP_HEADER_BYTES + 2 * 8;

  private long datagrams;
  private long datagramBytes;
  private long streams;
  private long streamBytes;

  @Override
  public void datagram(int from, byte[] frame) {
    datagrams++;
    datagramBytes += frame.length + UDP_HEADER_BYTES;
  }

  @Override
  public void streamOpened(int from) {
    streams++;
    streamBytes += OPEN_AND_CLOSE_BYTES;
  }

  @Override
  public void streamFrame(int from, int to, byte[] frame) {
    int segments = (frame.length + SEGMENT_BYTES_MAX - 1) / SEGMENT_BYTES_MAX;
    streamBytes +=
        frame.length + segments * TCP_HEADER_BYTES + (segments + 1) / 2 * TCP_HEADER_BYTES;
  }

  public long datagrams() {
    return datagrams;
  }

  /// Returns the bytes sent in datagrams, including IP and UDP headers.
  public long datagramBytes() {
    return datagramBytes;
  }

  public long streams() {
    return streams;
  }

  /// Returns the bytes sent on streams, including an estimate of the IP and TCP overhead.
  public long streamBytes() {
    return streamBytes;
  }

  public long bytes() {
    return datagramBytes + streamBytes;
  }
}
