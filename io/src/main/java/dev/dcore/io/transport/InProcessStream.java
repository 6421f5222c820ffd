package dev.dcore.io.transport;

import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.Transport;
import dev.dcore.kernel.transport.TransportEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A stream from one node of this process to another, with its outbox and its window.
///
/// Each end changes only what is its own, on its own loop, and tells the other by a task.
final class InProcessStream {
  /// The receiver says so often how far it is. With less than a window, the sender never waits for
  /// the rest.
  private static final int CONSUMED_STEP_BYTES = Transport.WINDOW_BYTES / 4;

  /// Reason when the receiver has stopped.
  static final String GONE = "the peer closed the stream";

  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final InProcessTransport sender;
  private final @Nullable InProcessTransport receiver;
  private final Address from;
  private final Way way;

  // The sender's.
  private final Deque<byte[]> outbox = new ArrayDeque<>();
  private long heldBytes;
  private long unconsumedBytes;
  private boolean full;
  private boolean closed;

  // The receiver's.
  private int consumedBytes;

  /// @param receiver null when no node is there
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

  void send(long ticket, byte[] frame) {
    if (closed) {
      return;
    }
    if (heldBytes + frame.length > way.bytesMax(ticket)) {
      full = true;
      tellSender(new TransportEvent.StreamFull(way.to(), ticket));
      return;
    }
    heldBytes += frame.length;
    outbox.add(frame);
    pump();
  }

  /// Hands frames over while the window has room.
  private void pump() {
    if (receiver == null) {
      return;
    }
    while (!outbox.isEmpty() && unconsumedBytes <= Transport.WINDOW_BYTES) {
      byte[] frame = outbox.removeFirst();
      heldBytes -= frame.length;
      unconsumedBytes += frame.length;
      if (!receiver.later(() -> receiver.onFrame(this, frame))) {
        fail(GONE);
        return;
      }
    }
    if (full && heldBytes <= Transport.OUTBOX_BYTES_MAX / 2) {
      full = false;
      tellSender(new TransportEvent.StreamWritable(way.to()));
    }
  }

  /// The sender is gone; it is not told.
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
                  sender.tell(new TransportEvent.ConnectionRefused(way.to()));
                }
                sender.tell(new TransportEvent.StreamClosed(way.to(), reason));
              });
    }
  }

  private void tellSender(TransportEvent event) {
    boolean _ = sender.later(() -> sender.tell(event));
  }

  /// Called by the receiver.
  void consumed(int bytes) {
    consumedBytes += bytes;
    if (consumedBytes >= CONSUMED_STEP_BYTES) {
      int all = consumedBytes;
      consumedBytes = 0;
      boolean _ =
          sender.later(
              () -> {
                unconsumedBytes -= all;
                pump();
              });
    }
  }

  /// Ends it, and tells the sender why. Called by any end.
  void refuse(String reason) {
    boolean _ = sender.later(() -> fail(reason));
  }
}
