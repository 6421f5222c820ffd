package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A one-way stream that this node has opened to a peer, with its send queue, the *outbox*.
///
/// ```text
///              connected               broken, closed by the peer, stalled
///   OPENING ----------------> OPEN -----------------------------------------> CLOSED
///      |                        |  idle for a while (the node gets no event)     ^
///      |                        +------------------------------------------------+
///      +-------------------------------- not connected --------------------------+
/// ```
///
/// Frames wait on the heap, and are copied to the socket in chunks while it is writable. So Netty
/// holds at most a chunk or two of native memory for a peer that does not read.
final class OutboundStream extends ChannelInboundHandlerAdapter {
  /// Maximum size of one socket write. Each completed write resets the idle timeout.
  static final int CHUNK_BYTES = 64 << 10;

  /// Maximum number of chunks that a stream writes before it yields to other streams. Without a
  /// limit, one stream could occupy the loop while it writes megabytes.
  private static final int CHUNKS_BEFORE_YIELD = 4;

  /// How often the socket's TCP state is polled while it has unacknowledged data.
  private static final Duration POLL_PERIOD = Duration.ofMillis(250);

  /// Maximum number of datagrams queued while connecting: enough for a probe and some gossip.
  private static final int DATAGRAMS_MAX = 16;

  private enum State {
    OPENING,
    OPEN,
    CLOSED
  }

  private final NettyTransport transport;

  /// Identifies the stream: the peer, and whether it carries application data.
  private final Way way;

  private final Runnable writeTask = this::write;
  private final Deque<byte[]> outbox = new ArrayDeque<>();
  private State state = State.OPENING;
  private @Nullable Channel channel;

  /// How many bytes of the first frame in the outbox have already been written.
  private int headOffset;

  private long unsentBytes;
  private boolean full;
  private boolean tcpCheckScheduled;

  /// Whether the stream should close as soon as its outbox is empty.
  private boolean retired;

  /// The datagrams that wait for the connection. Only the WebSocket transport has any.
  private final Deque<byte[]> datagrams = new ArrayDeque<>();

  private boolean hadFrames;

  OutboundStream(NettyTransport transport, Way way) {
    this.transport = transport;
    this.way = way;
  }

  Way way() {
    return way;
  }

  Address to() {
    return way.to();
  }

  /// Queues a frame. If the outbox is full, the frame is dropped, and an event reports its
  /// `ticket`, the sender's ID for the frame. If the stream has broken, the frame is dropped
  /// silently, because the node is about to learn of the failure anyway.
  void send(long ticket, byte[] frame) {
    hadFrames = true;
    if (state == State.CLOSED) {
      return;
    }
    if (unsentBytes + frame.length > way.bytesMax(ticket)) {
      full = true;
      transport.emit(new TransportEvent.StreamFull(to(), ticket));
      return;
    }
    unsentBytes += frame.length;
    outbox.add(frame);
    scheduleWrite();
  }

  /// Sends a datagram ahead of the queued frames, or drops it if the socket is not writable.
  void sendDatagram(byte[] datagram) {
    Channel socket = channel;
    if (state == State.OPENING && datagrams.size() < DATAGRAMS_MAX) {
      datagrams.add(datagram);
    } else if (state == State.OPEN && socket != null && socket.isWritable()) {
      var _ = socket.writeAndFlush(WebSockets.datagram(socket.alloc(), datagram));
      scheduleTcpCheck();
    }
  }

  /// Whether the node has sent any frames on this stream. The failure of a stream that carried only
  /// datagrams is not reported to the node.
  boolean hadFrames() {
    return hadFrames;
  }

  boolean opening() {
    return state == State.OPENING;
  }

  /// Handles the result of a connection attempt. If several attempts run in parallel, only the
  /// first result counts, and later connections are closed.
  void onConnect(ChannelFuture connecting) {
    if (state != State.OPENING) {
      LoopThread.drop(connecting.channel());
    } else if (connecting.isSuccess()) {
      state = State.OPEN;
      Channel connected = connecting.channel();
      channel = connected;
      connected
          .pipeline()
          .addLast(
              new IdleStateHandler(
                  0, NettyTransport.OUTBOUND_IDLE.toSeconds(), 0, TimeUnit.SECONDS))
          .addLast(this);
      // Check the peer again, because it may have become untrusted during the handshake.
      transport.check(this);
      datagrams.forEach(this::sendDatagram);
      datagrams.clear();
      scheduleWrite();
    } else {
      fail("no connection: ", connecting.cause());
    }
  }

  /// Closes the stream once its outbox is empty, so that the next frame opens a new connection.
  /// Draining first keeps the frames in order.
  void retire() {
    retired = true;
    if (state == State.OPEN && unsentBytes == 0) {
      end();
      transport.forget(this);
    }
  }

  /// Closes the stream if its peer is no longer trusted.
  void check(Encryption encryption) {
    Channel open = state == State.OPEN ? channel : null;
    if (open != null) {
      try {
        encryption.check(open);
      } catch (IOException e) {
        fail("", e);
      }
    }
  }

  /// Ends the stream and reports that to the node.
  void fail(String reason) {
    close(reason, null);
  }

  private void fail(String prefix, @Nullable Throwable cause) {
    close(prefix + NettyTransport.describe(cause), cause);
  }

  private void close(String reason, @Nullable Throwable cause) {
    if (state != State.CLOSED) {
      end();
      transport.onOutboundClosed(this, reason, cause);
    }
  }

  /// Closes the stream without notifying the node.
  void end() {
    state = State.CLOSED;
    outbox.clear();
    unsentBytes = 0;
    if (channel != null) {
      LoopThread.drop(channel);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    scheduleWrite();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    fail("the peer closed the stream");
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    boolean http = WebSockets.isHttpResponse(message);
    boolean encrypted = TlsDetector.isRefusal(message);
    ReferenceCountUtil.release(message);
    if (http || encrypted) {
      String reason = http ? WebSockets.PEER_REQUIRES_WEBSOCKETS : TlsDetector.ONLY_ENCRYPTED;
      close(reason, new Mismatch(Mismatch.Kind.PROTOCOL, reason, null));
    } else {
      fail("the peer sent data on a one-way stream");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LoopThread.escalate(cause);
    fail("the stream broke: ", Encryption.translate(cause));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent) {
      if (unsentBytes > 0) {
        fail("the peer read nothing for " + NettyTransport.OUTBOUND_IDLE.toSeconds() + " s");
      } else {
        end();
        transport.forget(this);
      }
    }
  }

  /// Schedules a write, so that the frames from one iteration of the loop share a system call.
  private void scheduleWrite() {
    if (channel != null && !outbox.isEmpty()) {
      transport.writes().schedule(writeTask);
    }
  }

  private void write() {
    Channel socket = channel;
    if (socket == null) {
      return;
    }
    for (int left = CHUNKS_BEFORE_YIELD;
        left > 0 && !outbox.isEmpty() && socket.isWritable();
        left--) {
      fillChunk(socket);
      socket.flush();
    }
    if (socket.isWritable()) {
      scheduleWrite();
    }
    scheduleTcpCheck();
  }

  private void scheduleTcpCheck() {
    if (!tcpCheckScheduled) {
      tcpCheckScheduled = true;
      transport.later(POLL_PERIOD, this::checkRetransmissions);
    }
  }

  /// Fails the stream after too many TCP retransmissions, instead of waiting out TCP's exponential
  /// backoff. Only Linux reports their number; elsewhere the stream resumes when TCP recovers.
  private void checkRetransmissions() {
    tcpCheckScheduled = false;
    if (state == State.OPEN && channel instanceof EpollSocketChannel socket && socket.isOpen()) {
      EpollTcpInfo tcp = socket.tcpInfo();
      if (tcp.retransmits() >= Transport.RETRANSMISSIONS_MAX) {
        // Reset the connection, or the OS could still deliver its frames after those of a new
        // stream.
        socket.config().setSoLinger(0);
        fail("the peer's system does not acknowledge data");
      } else if (tcp.unacked() > 0 || unsentBytes > 0) {
        scheduleTcpCheck();
      }
    }
  }

  /// Writes one chunk to the socket. Large frames are split across chunks. Small frames are copied
  /// into one chunk, which is cheaper than a separate buffer and write for each.
  private void fillChunk(Channel socket) {
    ByteBuf chunk = socket.alloc().directBuffer((int) Math.min(unsentBytes, CHUNK_BYTES));
    while (chunk.isWritable() && !outbox.isEmpty()) {
      byte[] frame = outbox.getFirst();
      int piece = Math.min(chunk.writableBytes(), frame.length - headOffset);
      chunk.writeBytes(frame, headOffset, piece);
      headOffset += piece;
      if (headOffset == frame.length) {
        headOffset = 0;
        outbox.removeFirst();
      }
    }
    int bytes = chunk.readableBytes();
    var _ = socket.write(chunk).addListener(_ -> onWritten(bytes));
  }

  private void onWritten(int bytes) {
    if (state == State.CLOSED) {
      return;
    }
    unsentBytes -= bytes;
    if (retired && unsentBytes == 0) {
      retire();
      return;
    }
    if (full && unsentBytes <= Transport.OUTBOX_BYTES_MAX / 2) {
      full = false;
      transport.emit(new TransportEvent.StreamWritable(to()));
    }
  }
}
