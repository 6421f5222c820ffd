package dev.dcore.sim.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelId;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.AlreadyConnectedException;

/// Presents the server side of a simulated TCP connection as a Netty channel. Its input and output
/// can be shut down separately. Confined to its event loop.
final class SimChannel extends AbstractChannel implements DuplexChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  /// The maximum number of bytes that Netty reads from a socket at once.
  private static final int READ_BYTES_MAX = 64 << 10;

  private final TcpEnd end;
  private final SimEventLoop loop;
  private final ChannelConfig config;
  private boolean open = true;
  private boolean inputShutdown;
  private boolean outputShutdown;
  private boolean readWanted;
  private boolean windowFull;
  private boolean pollScheduled;

  /// A deterministic ID. Netty's default depends on the real machine, its clock and a random
  /// number.
  private record Id(String asShortText) implements ChannelId {
    @Override
    public String asLongText() {
      return asShortText;
    }

    @Override
    public int compareTo(ChannelId other) {
      return asShortText.compareTo(other.asLongText());
    }
  }

  SimChannel(TcpEnd end, SimEventLoop loop) {
    super(null, new Id(Integer.toString(end.remote().getPort())));
    this.end = end;
    this.loop = loop;
    this.config =
        new DefaultChannelConfig(this) {
          @Override
          protected void autoReadCleared() {
            readWanted = false;
          }
        };
    end.onChange(this::pollSoon);
  }

  private void pollSoon() {
    if (open && !pollScheduled && (windowFull || canRead())) {
      pollScheduled = true;
      loop.later(this::poll);
    }
  }

  private boolean canRead() {
    return open && readWanted && !inputShutdown && !end.readWouldBlock();
  }

  private void poll() {
    pollScheduled = false;
    if (windowFull) {
      windowFull = false;
      ((SimUnsafe) unsafe()).resumeWriting();
    }
    if (canRead()) {
      readWanted = false;
      readOnce();
    }
  }

  private void readOnce() {
    byte[] bytes = new byte[Math.clamp(end.available(), 1, READ_BYTES_MAX)];
    try {
      if (end.read(bytes, 0, bytes.length) < 0) {
        var _ = shutdownInput();
      } else {
        pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes)).fireChannelReadComplete();
      }
    } catch (IOException e) {
      pipeline().fireExceptionCaught(e);
      var _ = close();
    }
  }

  @Override
  protected void doBeginRead() {
    readWanted = true;
    pollSoon();
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer pending) throws IOException {
    while (!windowFull && pending.current() instanceof ByteBuf next) {
      byte[] bytes = ByteBufUtil.getBytes(next);
      int count = end.write(bytes, 0, bytes.length);
      windowFull = count < bytes.length;
      if (windowFull) {
        next.skipBytes(count);
      } else {
        pending.remove();
      }
    }
  }

  @Override
  protected void doShutdownOutput() {
    outputShutdown = true;
    end.shutdownOutput();
  }

  @Override
  protected void doClose() {
    open = false;
    end.close();
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new AlreadyConnectedException();
  }

  @Override
  public ChannelFuture shutdownInput(ChannelPromise promise) {
    inputShutdown = true;
    pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    return promise.setSuccess();
  }

  @Override
  public ChannelFuture shutdownInput() {
    return shutdownInput(newPromise());
  }

  @Override
  public ChannelFuture shutdownOutput(ChannelPromise promise) {
    ((SimUnsafe) unsafe()).shutdownOutput(promise);
    return promise;
  }

  @Override
  public ChannelFuture shutdownOutput() {
    return shutdownOutput(newPromise());
  }

  @Override
  public ChannelFuture shutdown(ChannelPromise promise) {
    var _ = shutdownInput();
    return shutdownOutput(promise);
  }

  @Override
  public ChannelFuture shutdown() {
    return shutdown(newPromise());
  }

  @Override
  public boolean isInputShutdown() {
    return inputShutdown;
  }

  @Override
  public boolean isOutputShutdown() {
    return outputShutdown;
  }

  @Override
  public boolean isShutdown() {
    return inputShutdown && outputShutdown;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open;
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  protected SocketAddress localAddress0() {
    return end.local();
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return end.remote();
  }

  @Override
  protected boolean isCompatible(EventLoop other) {
    return other instanceof SimEventLoop;
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new SimUnsafe();
  }

  private final class SimUnsafe extends AbstractUnsafe {
    @Override
    public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
      safeSetFailure(promise, new AlreadyConnectedException());
    }

    void resumeWriting() {
      flush0();
    }
  }
}
