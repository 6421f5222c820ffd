package dev.dcore.io.transport;

import dev.dcore.kernel.base.Invariant;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the TLS handshakes of callers to half of the loop's time, so that a crowd of them cannot
/// delay probes and heartbeats. After each step of a handshake, all handshakes pause for as long as
/// the step took. A connection that waits is not read, so its bytes stay in the socket. At most
/// [NettyTransport#HANDSHAKES_MAX] wait. Confined to the loop.
///
/// Handshakes that have begun take turns with new ones, of which the newest is first. In one queue,
/// a crowd that comes faster than it is served would let none finish: each would get its first step
/// when it is the oldest, and be closed for a newer one before its second.
final class HandshakePace {
  /// A step takes milliseconds. One that took longer was loading classes or waiting for a
  /// processor, and the loop has caught up after this time.
  static final long PAUSE_NANOS_MAX = Duration.ofMillis(20).toNanos();

  private final LongSupplier nanos;
  private final BiConsumer<Duration, Runnable> timer;
  private final SequencedSet<Gate> fresh = new LinkedHashSet<>();
  private final SequencedSet<Gate> continuing = new LinkedHashSet<>();
  private boolean pausing;
  private boolean lastWasFresh;

  /// @param timer runs a task on the loop after some time
  HandshakePace(LongSupplier nanos, BiConsumer<Duration, Runnable> timer) {
    this.nanos = nanos;
    this.timer = timer;
  }

  /// A handler that stands before a connection's encryption until its handshake is done.
  ChannelHandler until(Future<?> handshake) {
    return new Gate(handshake);
  }

  private void step() {
    pausing = !fresh.isEmpty() || !continuing.isEmpty();
    if (pausing) {
      lastWasFresh = continuing.isEmpty() || (!lastWasFresh && !fresh.isEmpty());
      long began = nanos.getAsLong();
      try {
        (lastWasFresh ? fresh.removeLast() : continuing.removeFirst()).pass();
      } finally {
        long took = nanos.getAsLong() - began;
        timer.accept(Duration.ofNanos(Math.min(took, PAUSE_NANOS_MAX)), this::step);
      }
    }
  }

  private final class Gate extends ChannelInboundHandlerAdapter {
    private final Future<?> handshake;
    private final Queue<Object> held = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private boolean begun;

    Gate(Future<?> handshake) {
      this.handshake = handshake;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      context = ctx;
      held.add(message);
      ctx.channel().config().setAutoRead(false);
      (begun ? continuing : fresh).add(this);
      if (!pausing) {
        step();
      }
    }

    /// The encryption would ask for more bytes.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {}

    void pass() {
      ChannelHandlerContext ctx = Invariant.present(context, "a gate waits after a read");
      begun = true;
      // First, since a full window turns it off again.
      ctx.channel().config().setAutoRead(true);
      while (!held.isEmpty()) {
        ctx.fireChannelRead(held.remove());
      }
      ctx.fireChannelReadComplete();
      if (handshake.isDone() && !ctx.isRemoved()) {
        ctx.pipeline().remove(this);
      }
    }

    /// A peer may send its last frames with the end of its handshake, and close.
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      fresh.remove(this);
      if (continuing.remove(this)) {
        pass();
      }
      while (!held.isEmpty()) {
        ReferenceCountUtil.release(held.remove());
      }
      ctx.fireChannelInactive();
    }
  }
}
