package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.transport.Address;

/// Identifies an outbound stream. A node has two streams to each peer: one for the cluster's
/// protocols, and one for application data.
///
/// @param data true for the application data stream, which [Transport#sendData] uses
public record Way(Address to, boolean data) {
  /// The queue limit for application requests and responses, which scales with the heap.
  private static final long DATA_BYTES_MAX =
      Math.max(64L << 20, Runtime.getRuntime().maxMemory() / 8);

  /// Additional queue capacity that only flow-controlled senders may use, so that their frames
  /// still fit when requests have filled the queue.
  private static final long EXTRA_BYTES_MAX = 32L << 20;

  /// Returns the queue size limit, in bytes, that applies to a new frame.
  ///
  /// @param ticket the sender's id for the frame, which the transport reports back if it drops the
  ///   frame. The special value 0 marks a sender that does its own flow control. Such a sender gets
  ///   a higher limit
  public long bytesMax(long ticket) {
    if (!data) {
      return Transport.OUTBOX_BYTES_MAX;
    }
    return ticket == 0 ? DATA_BYTES_MAX + EXTRA_BYTES_MAX : DATA_BYTES_MAX;
  }
}
