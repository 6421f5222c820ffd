package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.transport.Address;

/// A node's interface to the network. Calls never block and never call back: results arrive later
/// on the node's event loop as [TransportEvent]s. Only that loop may use this interface.
///
/// The real and simulated transports pass the same contract tests. A datagram arrives whole or not
/// at all. The frames of a stream arrive in order, each once, until the stream is closed. If the
/// receiver is too slow, its receive window fills first, and then the sender's queue (the
/// *outbox*). After that, the stream refuses new frames.
public interface Transport {
  /// The maximum datagram size. Such a datagram fits in an Ethernet frame even through tunnels,
  /// which avoids fragmentation. RFC 8899 assumes only 1,200 bytes, but today's IPv4 paths carry
  /// more.
  int DATAGRAM_BYTES_MAX = 1_400;

  /// The maximum size of a stream frame, enough for the full state of 100,000 members.
  int STREAM_FRAME_BYTES_MAX = 16 << 20;

  /// The maximum bytes that a sender may queue for one peer before they are handed to the network.
  /// One frame of the maximum size always fits.
  int OUTBOX_BYTES_MAX = STREAM_FRAME_BYTES_MAX + (1 << 20);

  /// The size of the receive window. The transport stops reading from a stream when it has
  /// delivered this many bytes that the node has not yet [#consumed]. One frame is always read,
  /// whatever its size.
  int WINDOW_BYTES = 1 << 20;

  /// The number of consecutive TCP retransmissions after which a stream counts as broken. They take
  /// about 1.5 seconds on a low-latency link. Without this limit, the operating system would retry
  /// for 15 minutes with exponential backoff, and a stream could stay stalled long after the
  /// network has recovered.
  int RETRANSMISSIONS_MAX = 3;

  /// The interval between connection attempts while a peer does not answer. The transport retries
  /// by itself, because the operating system would wait longer after each attempt.
  long CONNECT_PERIOD_NANOS = 500_000_000;

  /// Sends one datagram. It may be silently lost, delayed, duplicated or reordered.
  ///
  /// @param frame at most [#DATAGRAM_BYTES_MAX]; not modified afterwards by either side
  void sendDatagram(Address to, byte[] frame);

  /// Queues one frame on the stream to the peer, opening the stream if necessary.
  ///
  /// If the outbox is full, the frame is dropped and [TransportEvent.StreamFull] reports its
  /// ticket. [TransportEvent.StreamWritable] follows when the outbox is half empty. If the stream
  /// cannot be opened or breaks, or the peer's operating system stops acknowledging data, all
  /// queued frames are lost and one [TransportEvent.StreamClosed] is delivered. The next frame
  /// opens a new stream.
  ///
  /// @param ticket the sender's own number for this frame
  void sendStream(Address to, long ticket, byte[] frame);

  /// Like [#sendStream], but uses a second stream to the peer, so that bulk application data does
  /// not delay heartbeats or votes. There is no ordering between the two streams.
  default void sendData(Address to, long ticket, byte[] frame) {
    sendStream(to, ticket, frame);
  }

  /// Reports that the node has processed a received frame, which frees that many bytes of the
  /// peer's window.
  void consumed(long inboundStream, int bytes);
}
