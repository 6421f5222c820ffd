package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Way;
import dev.dcore.kernel.chaos.Link;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Delays the frames of one stream for [FaultyTransport], as TCP would on a slow or lossy link.
/// While the stream is open, no frame is lost or reordered: a dropped frame is retransmitted with
/// exponential backoff. After [Transport#RETRANSMISSIONS_MAX] retransmissions the stream breaks,
/// and its queued frames are lost. The next frame starts a new connection attempt, which times out
/// after a few seconds.
///
/// The simulator's streams behave in the same way.
final class LateStream {
  /// Linux's minimum retransmission timeout (RFC 6298 section 5).
  private static final long RETRANSMIT_NANOS = Duration.ofMillis(200).toNanos();

  private static final String NO_ACK_REASON = "the peer's system does not acknowledge data";
  private static final long CONNECT_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /// A frame that is being delayed.
  ///
  /// @param ticket the ID that the sender gave to this send operation
  /// @param breaks whether all retransmissions of this frame are lost, so that the stream breaks
  ///   when the frame is due
  private record DelayedFrame(long ticket, byte[] frame, long dueNanos, boolean breaks) {}

  private final FaultyTransport transport;

  /// Identifies the stream: the peer, and whether it carries application data.
  private final Way way;

  private final Deque<DelayedFrame> delayedFrames = new ArrayDeque<>();
  private long delayedBytes;
  private boolean full;
  private boolean timerSet;
  private boolean connected = true;
  private long connectStartNanos;
  private int retransmissions;

  LateStream(FaultyTransport transport, Way way) {
    this.transport = transport;
    this.way = way;
  }

  Address to() {
    return way.to();
  }

  void add(long ticket, byte[] frame) {
    if (delayedBytes + frame.length > way.bytesMax(ticket)) {
      full = true;
      transport.emit(new TransportEvent.StreamFull(to(), ticket));
      return;
    }
    Link link = transport.faults().to(to());
    long now = transport.nowNanos();
    long due = now + transport.delayNanos(link);
    // Decide at random how many transmissions of this frame are lost. Each loss adds a
    // retransmission timeout to the delay.
    int lost = 0;
    while (!link.isCut()
        && lost <= Transport.RETRANSMISSIONS_MAX
        && transport.chance(link.drop())) {
      due += RETRANSMIT_NANOS << lost++;
    }
    if (!delayedFrames.isEmpty()) {
      due = Math.max(due, delayedFrames.getLast().dueNanos());
    } else if (!connected) {
      connectStartNanos = now;
    }
    delayedFrames.add(new DelayedFrame(ticket, frame, due, lost > Transport.RETRANSMISSIONS_MAX));
    delayedBytes += frame.length;
    scheduleDelivery(due - now);
  }

  /// Discards all queued frames.
  void clear() {
    delayedFrames.clear();
    delayedBytes = 0;
    full = false;
  }

  private void scheduleDelivery(long nanos) {
    if (!timerSet) {
      timerSet = true;
      transport.after(
          Math.max(0, nanos),
          () -> {
            timerSet = false;
            deliver();
          });
    }
  }

  private void deliver() {
    boolean cut = transport.faults().to(to()).isCut() || transport.faults().from(to()).isCut();
    if (cut && !delayedFrames.isEmpty()) {
      onCut();
      return;
    }
    retransmissions = 0;
    connected |= !cut;
    long now = transport.nowNanos();
    while (!delayedFrames.isEmpty() && delayedFrames.getFirst().dueNanos() <= now) {
      DelayedFrame head = delayedFrames.removeFirst();
      if (head.breaks()) {
        fail(NO_ACK_REASON);
        return;
      }
      delayedBytes -= head.frame().length;
      transport.forward(way, head.ticket(), head.frame());
    }
    if (full && delayedBytes <= Transport.OUTBOX_BYTES_MAX / 2) {
      full = false;
      transport.emit(new TransportEvent.StreamWritable(to()));
    }
    if (!delayedFrames.isEmpty()) {
      scheduleDelivery(delayedFrames.getFirst().dueNanos() - now);
    } else if (connected) {
      transport.forget(way);
    }
  }

  /// Handles a partitioned link: retries later, or fails the stream after the last attempt.
  private void onCut() {
    if (!connected) {
      if (transport.nowNanos() - connectStartNanos >= CONNECT_TIMEOUT_NANOS) {
        fail("no connection: connect timed out");
      } else {
        scheduleDelivery(Transport.CONNECT_PERIOD_NANOS);
      }
    } else if (retransmissions == Transport.RETRANSMISSIONS_MAX) {
      fail(NO_ACK_REASON);
    } else {
      scheduleDelivery(RETRANSMIT_NANOS << retransmissions++);
    }
  }

  private void fail(String reason) {
    clear();
    connected = false;
    retransmissions = 0;
    transport.emit(new TransportEvent.StreamClosed(to(), reason));
  }
}
