package dev.dcore.io.internal.http;

import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.platform.ClientMemory;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection in a [ConnectionTable], and the last handler of its pipeline. A subclass
/// adds the protocol. Confined to the event loop, except where noted.
public abstract class ClientConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  /// Estimated additional memory for a connection to a port that offers TLS.
  private static final int TLS_BYTES = 16 << 10;

  protected final Channel channel;
  private final Memory memory;
  private @Nullable Future<?> timeout;

  /// Creates a connection. No memory is reserved until [Memory#tryOpen].
  ///
  /// @param use the account in `budget` that is charged
  /// @param bytes the estimated memory of the connection without TLS
  @SuppressWarnings("this-escape") // The budget cannot close a connection that holds no memory yet.
  protected ClientConnection(
      Channel channel, ClientMemory budget, ClientMemory.Use use, long bytes, boolean tls) {
    this.channel = channel;
    this.memory = new Memory(budget, use, bytes + (tls ? TLS_BYTES : 0));
  }

  /// Sets up the pipeline.
  ///
  /// @param withinLimit false if the port has all its connections in use, and must refuse this one
  protected abstract void begin(boolean withinLimit);

  /// Whether the connection has been served, so that it may be evicted for memory at once.
  protected abstract boolean isUsed();

  /// Called just before the connection is closed to make room for another.
  protected abstract void onEvicted();

  /// Called when the time given to [#startTimeout] has passed.
  protected abstract void onTimeout();

  /// Closes the connection. May be called on any thread.
  public abstract void close();

  public final Channel channel() {
    return channel;
  }

  public final Memory memory() {
    return memory;
  }

  /// Returns the client's address, or null if it disconnected at once. May be called on any thread.
  public final @Nullable InetAddress client() {
    return channel.remoteAddress() instanceof InetSocketAddress from ? from.getAddress() : null;
  }

  /// Starts the connection's only timeout, in place of one that is running.
  protected final void startTimeout(Duration wait) {
    cancelTimeout();
    timeout = channel.eventLoop().schedule(this::onTimeout, wait.toNanos(), TimeUnit.NANOSECONDS);
  }

  protected final void cancelTimeout() {
    Future<?> running = timeout;
    if (running != null) {
      running.cancel(false);
      timeout = null;
    }
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LoopThread.escalate(cause);
    LOG.debug("closing the connection of {}: {}", channel.remoteAddress(), cause.toString());
    close();
  }

  /// The connection's share of [ClientMemory], the process-wide budget for serving clients. That
  /// budget closes the connection if the replicated state needs the memory. Messages are counted
  /// separately. Thread-safe.
  public final class Memory {
    private final ClientMemory budget;

    // Guarded by this.
    private ClientMemory.Claim claim;
    private long bytes;
    private boolean closed;
    private volatile boolean open;

    private Memory(ClientMemory budget, ClientMemory.Use use, long bytes) {
      this.budget = budget;
      this.claim = budget.claim(use, ClientConnection.this::close);
      this.bytes = bytes;
    }

    /// Reserves the connection's base memory, unless it is already reserved.
    public synchronized boolean tryOpen() {
      open = open || claim.tryAdd(bytes);
      return open;
    }

    public boolean isOpen() {
      return open;
    }

    public synchronized boolean tryAdd(long extraBytes) {
      boolean fits = claim.tryAdd(extraBytes);
      bytes += fits ? extraBytes : 0;
      return fits;
    }

    /// Gives back memory from [#tryAdd].
    public synchronized void release(long extraBytes) {
      claim.add(-extraBytes);
      bytes -= extraBytes;
    }

    /// Like [#tryAdd], and charges all of the connection's memory to another account from now on.
    public synchronized boolean tryMove(ClientMemory.Use use, long extraBytes) {
      ClientMemory.Claim next = budget.claim(use, ClientConnection.this::close);
      if (closed || !next.tryAdd(bytes + extraBytes)) {
        return false;
      }
      claim.close();
      claim = next;
      bytes += extraBytes;
      return true;
    }

    synchronized void close() {
      closed = true;
      claim.close();
    }
  }
}
