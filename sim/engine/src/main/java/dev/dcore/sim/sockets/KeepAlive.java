package dev.dcore.sim.sockets;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.dcore.sim.time.Event;
import dev.dcore.sim.time.EventQueue;

/// The keepalive timer of one [TcpEnd] (RFC 1122, 4.2.3.6). It probes a silent peer, and drops the
/// connection when too many probes in a row get no answer.
final class KeepAlive extends Event {
  private final TcpEnd end;
  private final EventQueue queue;
  private long lastReceivedNanos;
  private int unansweredProbes;

  KeepAlive(TcpEnd end, EventQueue queue) {
    this.end = end;
    this.queue = queue;
    this.lastReceivedNanos = queue.nowNanos();
  }

  /// Resets the idle time when a segment or an acknowledgement arrives from the peer.
  void onPeerActivity() {
    lastReceivedNanos = queue.nowNanos();
    unansweredProbes = 0;
  }

  long idleNanos() {
    return queue.nowNanos() - lastReceivedNanos;
  }

  /// Sets or cancels the timer after a change of the connection's state or options.
  void update() {
    if (scheduled()) {
      queue.cancel(this);
    }
    if (end.needsKeepAlive()) {
      long left = Math.max(0, nanos("TCP_KEEPIDLE") - idleNanos());
      queue.in(unansweredProbes > 0 ? nanos("TCP_KEEPINTERVAL") : left, this);
    }
  }

  @Override
  protected void run() {
    if (end.isSending()) {
      // No probes are sent while data is in flight, because the retransmission timeout then detects
      // a dead peer. Check again later.
      queue.in(nanos("TCP_KEEPIDLE"), this);
      return;
    }
    if (unansweredProbes >= end.options.number("TCP_KEEPCOUNT")) {
      end.drop(TcpEnd.Failure.TIMED_OUT);
    } else if (idleNanos() >= nanos("TCP_KEEPIDLE")) {
      unansweredProbes++;
      end.probe();
    }
    update();
  }

  private long nanos(String option) {
    return SECONDS.toNanos(end.options.number(option));
  }
}
