package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the TLS handshakes of one event loop in turns, so that a flood of them cannot delay its
/// other work, and those that have begun finish. A *step* passes the bytes received on one
/// connection to its TLS handler. On a node's loop, all handshakes then pause for as long as the
/// step took. A waiting connection is not read, so its bytes stay in the socket. Confined to the
/// loop.
///
/// Steps alternate between the longest-waiting handshake in progress and one that has not started.
/// Handshakes start in order of arrival, so that later ones cannot starve them. In a flood, the
/// newest starts first (adaptive LIFO), because the transport evicts the oldest handshake when
/// there are more than [NettyTransport#HANDSHAKES_MAX]. Every handshake would otherwise be among
/// the oldest by the time of its first step, and would be evicted before its second. Clients'
/// handshakes also count as a flood once one has waited long, since its client is about to give up.
public final class HandshakePace {
  /// A client's handshake that has waited this long shows a flood. Few clients wait ten times as
  /// long.
  private static final long CLIENT_WAIT_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /// The fatal TLS alert `internal_error`, with which a server reports a lack of resources.
  private static final byte[] OVERLOAD_ALERT = {21, 3, 3, 0, 2, 2, 80};

  private final LongSupplier nanos;
  private final BiConsumer<Duration, Runnable> timer;
  private final SequencedSet<Gate> notStarted = new LinkedHashSet<>();
  private final SequencedSet<Gate> inProgress = new LinkedHashSet<>();
  private long pauseNanosMax = Handshakes.PAUSE_NANOS_MAX;
  private long waitNanosMax = Long.MAX_VALUE;
  private boolean pausing;
  private boolean lastStepStartedHandshake;

  /// @param timer a function that runs a task on the loop after a delay
  HandshakePace(LongSupplier nanos, BiConsumer<Duration, Runnable> timer) {
    this.nanos = nanos;
    this.timer = timer;
  }

  /// Returns the pace for a port that serves clients. Its loop sends no heartbeats, so it only
  /// polls its sockets between two steps.
  public static HandshakePace ofClients(EventLoop loop) {
    HandshakePace pace =
        new HandshakePace(
            System::nanoTime,
            (delay, task) -> {
              var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            });
    pace.pauseNanosMax = 0;
    pace.waitNanosMax = CLIENT_WAIT_NANOS_MAX;
    return pace;
  }

  /// Returns a handler that throttles the input of a TLS handler until its handshake is done.
  public ChannelHandler until(Future<?> handshake) {
    return new Gate(handshake, false);
  }

  /// As [#until], for a handshake that no flood of new ones may starve: an outbound one, or a
  /// probe's.
  public ChannelHandler firstUntil(Future<?> handshake) {
    return new Gate(handshake, true);
  }

  /// Tells a peer that still awaits its first step that it will not be served. It would otherwise
  /// mistake the closed connection for a node without encryption.
  static void reportOverload(Channel channel) {
    Gate gate = channel.pipeline().get(Gate.class);
    if (gate != null && gate.context != null && !gate.started) {
      var _ = gate.context.writeAndFlush(Unpooled.wrappedBuffer(OVERLOAD_ALERT));
    }
  }

  private void step() {
    pausing = !notStarted.isEmpty() || !inProgress.isEmpty();
    if (pausing) {
      lastStepStartedHandshake =
          inProgress.isEmpty() || (!lastStepStartedHandshake && !notStarted.isEmpty());
      long startNanos = nanos.getAsLong();
      try {
        (lastStepStartedHandshake ? nextToStart() : inProgress.removeFirst()).deliverInput();
      } finally {
        long elapsedNanos = nanos.getAsLong() - startNanos;
        timer.accept(Duration.ofNanos(Math.min(elapsedNanos, pauseNanosMax)), this::step);
      }
    }
  }

  private Gate nextToStart() {
    boolean flood =
        notStarted.size() > Handshakes.IN_ORDER_MAX
            || nanos.getAsLong() - notStarted.getFirst().queuedNanos > waitNanosMax;
    return flood ? notStarted.removeLast() : notStarted.removeFirst();
  }

  /// Buffers one connection's input until its handshake may take the next step.
  private final class Gate extends ChannelInboundHandlerAdapter {
    private final Future<?> handshake;
    private final Queue<Object> buffered = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private boolean started;

    private long queuedNanos;

    /// Whether the TLS handler has yet to learn that it is connected, and so to send its first
    /// message.
    private boolean holdsConnect;

    Gate(Future<?> handshake, boolean started) {
      this.handshake = handshake;
      this.started = started;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      holdsConnect = started && ctx.channel().parent() == null;
      if (holdsConnect) {
        queue(ctx);
      } else {
        ctx.fireChannelActive();
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      buffered.add(message);
      queue(ctx);
    }

    private void queue(ChannelHandlerContext ctx) {
      context = ctx;
      queuedNanos = nanos.getAsLong();
      ctx.channel().config().setAutoRead(false);
      (started ? inProgress : notStarted).add(this);
      if (!pausing) {
        step();
      }
    }

    /// Swallows the event, because the TLS handler would react by reading more bytes despite the
    /// pause.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {}

    void deliverInput() {
      ChannelHandlerContext ctx =
          Invariant.present(context, "a queued gate must have received input");
      started = true;
      // Resume reading before delivering the input. The input may fill a flow-control window and so
      // pause reading again, and that pause must not be undone.
      ctx.channel().config().setAutoRead(true);
      if (holdsConnect) {
        holdsConnect = false;
        ctx.fireChannelActive();
      }
      while (!buffered.isEmpty()) {
        ctx.fireChannelRead(buffered.remove());
      }
      ctx.fireChannelReadComplete();
      if (handshake.isDone() && !ctx.isRemoved()) {
        ctx.pipeline().remove(this);
      }
    }

    /// A client may send its request with the end of its handshake, and then close its side.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof ChannelInputShutdownEvent && inProgress.remove(this)) {
        deliverInput();
      }
      ctx.fireUserEventTriggered(event);
    }

    /// Delivers held input, because a peer may send frames right after its handshake and then
    /// close.
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      notStarted.remove(this);
      if (inProgress.remove(this)) {
        deliverInput();
      }
      while (!buffered.isEmpty()) {
        ReferenceCountUtil.release(buffered.remove());
      }
      ctx.fireChannelInactive();
    }
  }
}
