package dev.dcore.sim.transport;

import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated one-way TCP stream between two nodes. It delivers frames in order, at most once, and
/// under flow control. Lost frames are retransmitted with exponential backoff, and the stream
/// closes after as many attempts as the real transport makes.
final class SimStream {
  private static final long CONNECT_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /// The initial retransmission timeout (RFC 6298, section 5), at Linux's minimum.
  private static final long RETRANSMIT_NANOS = Duration.ofMillis(200).toNanos();

  private record Queued(long ticket, byte[] frame) {}

  private record InFlight(byte[] frame, long sentNanos, long arrivesNanos) {}

  private enum State {
    CONNECTING,
    OPEN,
    CLOSED
  }

  private final SimNetwork network;
  private final EventQueue queue;
  private final Endpoint from;
  private final Address to;
  private final SimTransport.Draws randomness;
  private final Consumer<SimStream> onClosed;
  private final long id;
  private final long openedNanos;
  private final Deque<Queued> outbox = new ArrayDeque<>();
  private final Deque<InFlight> inFlight = new ArrayDeque<>();
  private State state = State.CONNECTING;
  private @Nullable Endpoint receiver;
  private int outboxBytes;
  private int unconsumedBytes;
  private boolean full;
  private int retransmissions;
  private long usedNanos;

  SimStream(
      SimNetwork network,
      Endpoint from,
      Address to,
      SimTransport.Draws randomness,
      Consumer<SimStream> onClosed) {
    this.network = network;
    this.queue = network.queue();
    this.from = from;
    this.to = to;
    this.randomness = randomness;
    this.onClosed = onClosed;
    this.id = network.register(this);
    this.openedNanos = queue.nowNanos();
    network.tap().streamOpened(from.index());
    queue.in(network.signalNanos(from.index(), network.indexOf(to)), this::connect);
  }

  long id() {
    return id;
  }

  Address to() {
    return to;
  }

  Endpoint from() {
    return from;
  }

  @Nullable Endpoint receiver() {
    return receiver;
  }

  /// When the last frame was sent.
  long usedNanos() {
    return usedNanos;
  }

  void send(long ticket, byte[] frame) {
    Endpoint peer = receiver;
    // A real stream closes when it is idle. That matters only if a handshake has a price.
    if (queue.nowNanos() - usedNanos > Handshakes.IDLE.toNanos()
        && state == State.OPEN
        && inFlight.isEmpty()
        && peer != null
        && isCharged(peer)) {
      state = State.CONNECTING;
      shakeHands(peer);
    }
    usedNanos = queue.nowNanos();
    if (outboxBytes + frame.length > Transport.OUTBOX_BYTES_MAX) {
      full = true;
      notifySender(new TransportEvent.StreamFull(to, ticket));
      return;
    }
    outbox.add(new Queued(ticket, frame));
    outboxBytes += frame.length;
    pump();
  }

  void consumed(int bytes) {
    queue.in(
        network.profile().delayMinNanos(),
        () -> {
          unconsumedBytes -= bytes;
          pump();
        });
  }

  /// Closes the stream, drops its undelivered frames, and notifies the sender.
  void close(String reason) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    outbox.clear();
    Endpoint target = receiver;
    if (target != null) {
      inFlight.forEach(frame -> reportToTap(target, frame, NetworkTap.LOST));
    }
    inFlight.clear();
    network.forget(this);
    onClosed.accept(this);
    notifySender(new TransportEvent.StreamClosed(to, reason));
  }

  private void connect() {
    if (state != State.CONNECTING || senderGone()) {
      return;
    }
    Endpoint listener = network.at(to);
    int target = network.indexOf(to);
    if (target >= 0 && !isReachableBothWays(target)) {
      if (queue.nowNanos() - openedNanos >= CONNECT_TIMEOUT_NANOS) {
        close("connect timed out");
      } else {
        queue.in(Transport.CONNECT_PERIOD_NANOS, this::connect);
      }
    } else if (listener == null || network.refuses(from.index(), target)) {
      notifySender(new TransportEvent.ConnectionRefused(to));
      close("connection refused");
    } else if (!from.trusts(listener) || !listener.trusts(from)) {
      close("the peer's certificate is for another cluster");
    } else {
      receiver = listener;
      long handshake = network.handshakeNanos(from.index(), listener.index(), randomness.jitter());
      queue.in(handshake + handshakeRetransmissions(listener), () -> shakeHands(listener));
    }
  }

  private void shakeHands(Endpoint peer) {
    if (state == State.CONNECTING && isCharged(peer)) {
      queue.in(
          Handshakes.TIMEOUT.toNanos(),
          () -> {
            if (state == State.CONNECTING) {
              close("the handshake took too long");
            }
          });
    }
    network
        .handshakes()
        .begin(
            from.index(),
            peer.index(),
            () -> state == State.CONNECTING,
            () -> {
              state = State.OPEN;
              pump();
            });
  }

  private boolean isCharged(Endpoint peer) {
    return network.cpu().isLimited(from.index()) || network.cpu().isLimited(peer.index());
  }

  /// Hands frames to the network while the window has room.
  private void pump() {
    Endpoint target = receiver;
    if (state != State.OPEN || target == null || senderGone()) {
      return;
    }
    while (!outbox.isEmpty() && fitsWindow(outbox.getFirst().frame().length)) {
      byte[] frame = outbox.removeFirst().frame();
      outboxBytes -= frame.length;
      unconsumedBytes += frame.length;
      network.counters().countFrame(frame.length);
      network.tap().streamFrame(from.index(), target.index(), frame);
      long delay =
          network.delayNanos(from.index(), target.index(), frame.length, randomness.jitter());
      int lost = 0;
      while (lost <= Transport.RETRANSMISSIONS_MAX
          && randomness.loss().chance(network.loss(from.index(), target.index()))) {
        delay += retransmitNanos(lost++);
      }
      if (lost > Transport.RETRANSMISSIONS_MAX) {
        queue.in(delay, this::giveUp);
      }
      inFlight.add(new InFlight(frame, queue.nowNanos(), queue.nowNanos() + delay));
      if (inFlight.size() == 1) {
        queue.in(delay, this::deliver);
      }
    }
    if (full && outboxBytes <= Transport.OUTBOX_BYTES_MAX / 2) {
      full = false;
      notifySender(new TransportEvent.StreamWritable(to));
    }
  }

  private boolean fitsWindow(int bytes) {
    return unconsumedBytes == 0 || unconsumedBytes + bytes <= Transport.WINDOW_BYTES;
  }

  private void deliver() {
    Endpoint target = receiver;
    if (state != State.OPEN || target == null || senderGone()) {
      return;
    }
    if (network.holdsMessages(from.address()) || network.holdsMessages(to)) {
      queue.in(RETRANSMIT_NANOS, this::deliver);
      return;
    }
    if (!isReachableBothWays(target.index())) {
      if (retransmissions == Transport.RETRANSMISSIONS_MAX) {
        giveUp();
      } else {
        queue.in(retransmitNanos(retransmissions++), this::deliver);
      }
      return;
    }
    retransmissions = 0;
    if (!target.alive()) {
      close("connection reset");
      return;
    }
    InFlight head = inFlight.removeFirst();
    reportToTap(target, head, queue.nowNanos());
    target.receive(new TransportEvent.StreamReceived(id, from.address(), head.frame()));
    if (state == State.OPEN && !inFlight.isEmpty()) {
      queue.at(Math.max(queue.nowNanos(), inFlight.getFirst().arrivesNanos()), this::deliver);
    }
  }

  private void reportToTap(Endpoint target, InFlight message, long arrivedNanos) {
    network
        .tap()
        .streamFramePassed(
            from.index(), target.index(), message.frame, message.sentNanos, arrivedNanos);
  }

  private void giveUp() {
    close("the peer's system does not acknowledge data");
  }

  /// Returns the retransmission timeout, which doubles with each attempt.
  ///
  /// @param earlierRetransmissions the number of earlier retransmissions
  static long retransmitNanos(int earlierRetransmissions) {
    return RETRANSMIT_NANOS << earlierRetransmissions;
  }

  /// Returns the delay that lost handshake packets add. The client retries after a loss in either
  /// direction.
  private long handshakeRetransmissions(Endpoint listener) {
    long waited = 0;
    while (waited < CONNECT_TIMEOUT_NANOS
        && (randomness.loss().chance(network.loss(from.index(), listener.index()))
            || randomness.loss().chance(network.loss(listener.index(), from.index())))) {
      waited += Transport.CONNECT_PERIOD_NANOS;
    }
    return waited;
  }

  private boolean isReachableBothWays(int target) {
    return network.passes(from.index(), target) && network.passes(target, from.index());
  }

  /// Returns whether the sender has died, for example in a power loss. If so, closes the stream and
  /// drops its frames.
  private boolean senderGone() {
    if (!from.alive()) {
      close("the sender is gone");
    }
    return !from.alive();
  }

  /// Notifies the sender in a separate simulation event, so that the sender is never called back
  /// while it is still calling the transport.
  private void notifySender(TransportEvent event) {
    queue.in(
        0,
        () -> {
          if (from.alive()) {
            from.receive(event);
          }
        });
  }
}
