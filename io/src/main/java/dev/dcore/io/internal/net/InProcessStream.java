package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A one-way stream between two nodes of an [InProcessTransport], with a send queue and a
/// flow-control window.
///
/// Each end changes only its own fields, on its own event loop, and notifies the other with a task.
final class InProcessStream {
  /// The receiver sends an acknowledgement each time it has consumed this many bytes. This must be
  /// less than the flow-control window, or the sender could wait forever for an acknowledgement.
  private static final int ACK_THRESHOLD_BYTES = Transport.WINDOW_BYTES / 4;

  /// The error when the receiver has stopped.
  static final String CLOSED_BY_PEER = "the peer closed the stream";

  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final InProcessTransport sender;
  private final @Nullable InProcessTransport receiver;
  private final Address from;

  /// Identifies the stream: the peer, and whether it carries application data.
  private final Way way;

  // The frames waiting to be sent. Only the sender's loop accesses this field and the next four.
  private final Deque<byte[]> outbox = new ArrayDeque<>();
  private long queuedBytes;
  private long unconsumedBytes;
  private boolean full;
  private boolean closed;

  // The number of bytes consumed but not yet acknowledged. Only the receiver's loop accesses it.
  private int consumedBytes;

  /// Creates a stream.
  ///
  /// @param receiver the destination node, or null if no node listens at the address
  InProcessStream(InProcessTransport sender, Way way, @Nullable InProcessTransport receiver) {
    this.sender = sender;
    this.receiver = receiver;
    this.from = sender.advertised();
    this.way = way;
  }

  long id() {
    return id;
  }

  Address from() {
    return from;
  }

  Way way() {
    return way;
  }

  /// Queues a frame. If the queue is full, drops the frame and reports `ticket`, the caller's id
  /// for it, in a `StreamFull` event.
  void send(long ticket, byte[] frame) {
    if (closed) {
      return;
    }
    if (queuedBytes + frame.length > way.bytesMax(ticket)) {
      full = true;
      notifySender(new TransportEvent.StreamFull(way.to(), ticket));
      return;
    }
    queuedBytes += frame.length;
    outbox.add(frame);
    drainOutbox();
  }

  /// Passes queued frames to the receiver while the flow-control window has room.
  private void drainOutbox() {
    if (receiver == null) {
      return;
    }
    while (!outbox.isEmpty() && unconsumedBytes <= Transport.WINDOW_BYTES) {
      byte[] frame = outbox.removeFirst();
      queuedBytes -= frame.length;
      unconsumedBytes += frame.length;
      // `later` submits a task to the receiver's event loop, and returns false if the receiver has
      // stopped.
      if (!receiver.later(() -> receiver.onFrame(this, frame))) {
        fail(CLOSED_BY_PEER);
        return;
      }
    }
    if (full && queuedBytes <= Transport.OUTBOX_BYTES_MAX / 2) {
      full = false;
      notifySender(new TransportEvent.StreamWritable(way.to()));
    }
  }

  /// Closes the stream without notifying the sender.
  void end() {
    closed = true;
    outbox.clear();
    if (receiver != null) {
      boolean _ = receiver.later(() -> receiver.onInboundEnded(this));
    }
  }

  private void fail(String reason) {
    if (!closed) {
      end();
      boolean _ =
          sender.later(
              () -> {
                sender.forget(this);
                if (receiver == null) {
                  sender.deliver(new TransportEvent.ConnectionRefused(way.to()));
                }
                sender.deliver(new TransportEvent.StreamClosed(way.to(), reason));
              });
    }
  }

  private void notifySender(TransportEvent event) {
    boolean _ = sender.later(() -> sender.deliver(event));
  }

  /// Called by the receiver when it has processed this many bytes. Once enough have accumulated,
  /// they are acknowledged, which lets the sender send more.
  void consumed(int bytes) {
    consumedBytes += bytes;
    if (consumedBytes >= ACK_THRESHOLD_BYTES) {
      int acknowledgedBytes = consumedBytes;
      consumedBytes = 0;
      boolean _ =
          sender.later(
              () -> {
                unconsumedBytes -= acknowledgedBytes;
                drainOutbox();
              });
    }
  }

  /// Closes the stream, and reports the reason to the sender. Either end may call it.
  void refuse(String reason) {
    boolean _ = sender.later(() -> fail(reason));
  }
}
