package dev.dcore.io.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.Tcp;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// An [HttpPort] with one connection, without sockets or threads. The calling thread acts as the
/// event loop and also runs the handlers. The client sends whenever the server reads, so a handler
/// never has to wait. After its last byte, the client closes its sending side.
final class EmbeddedPort implements Tcp.Listener {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
  private final ClientMemory memory = new ClientMemory(new MemoryBudget(1L << 30));
  private final HalfClosingChannel channel = new HalfClosingChannel();
  private final Queue<Runnable> exchanges = new ArrayDeque<>();
  private final List<HttpMethod> methods = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final ByteBuf unsent;
  private final int pieceBytes;
  private Consumer<Channel> accepted;
  private long bufferedBytesMax;

  EmbeddedPort(byte[] input, int pieceBytes) {
    this.unsent = Unpooled.wrappedBuffer(input);
    this.pieceBytes = pieceBytes;
  }

  /// Returns all that the server writes. Fails unless the server then closes the connection and
  /// releases its memory.
  String serve(RequestHandler handler) {
    HttpPort.Binder binder =
        callback -> {
          accepted = callback;
          return this;
        };
    assertDoesNotThrow(
            () -> new HttpPort(HttpLimits.DEFAULT, memory, new QueueingExecutor(), binder))
        .serve(handler);
    while (!exchanges.isEmpty()) {
      exchanges.remove().run();
    }
    StringBuilder output = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      output.append(part.toString(ISO_8859_1));
      part.release();
    }
    assertEquals(List.of(), failures);
    assertFalse(channel.isOpen(), "the connection is left open");
    assertEquals(0, bufferedBytes(), "bytes in leaked buffers");
    for (ClientMemory.Use use : ClientMemory.Use.values()) {
      assertEquals(0, memory.heldBytes(use), use::name);
    }
    return output.toString();
  }

  /// Returns the methods of the requests that were decoded.
  List<HttpMethod> methods() {
    return methods;
  }

  long bufferedBytesMax() {
    return bufferedBytesMax;
  }

  private long bufferedBytes() {
    return allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory();
  }

  @Override
  public void accept() {
    channel.config().setAllocator(allocator);
    accepted.accept(channel);
    channel.pipeline().addBefore(channel.pipeline().lastContext().name(), null, new Recorder());
    send();
  }

  @Override
  public boolean later(Runnable task) {
    task.run();
    send();
    return true;
  }

  private void send() {
    while (channel.isOpen() && channel.config().isAutoRead() && !channel.inputShutdown) {
      int count = Math.min(pieceBytes, unsent.readableBytes());
      if (count > 0) {
        channel.writeInbound(allocator.heapBuffer(count).writeBytes(unsent, count));
        bufferedBytesMax = Math.max(bufferedBytesMax, bufferedBytes());
      } else {
        var _ = channel.shutdownInput();
      }
    }
    channel.runPendingTasks();
  }

  @Override
  public InetSocketAddress address() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean unbind() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void stop() {
    throw new UnsupportedOperationException();
  }

  private final class Recorder extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof HttpRequest request) {
        methods.add(request.method());
      }
      ctx.fireChannelRead(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      failures.add(cause);
      ctx.fireExceptionCaught(cause);
    }
  }

  private final class QueueingExecutor extends ThreadPoolExecutor {
    QueueingExecutor() {
      super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
    }

    @Override
    public void execute(Runnable exchange) {
      exchanges.add(exchange);
    }
  }

  private static final class HalfClosingChannel extends EmbeddedChannel implements DuplexChannel {
    private boolean inputShutdown;
    private boolean outputShutdown;

    @Override
    public boolean isInputShutdown() {
      return inputShutdown;
    }

    @Override
    public ChannelFuture shutdownInput() {
      return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
      inputShutdown = true;
      pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
      return promise.setSuccess();
    }

    @Override
    public boolean isOutputShutdown() {
      return outputShutdown;
    }

    @Override
    public ChannelFuture shutdownOutput() {
      return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
      outputShutdown = true;
      return promise.setSuccess();
    }

    @Override
    public boolean isShutdown() {
      return inputShutdown && outputShutdown;
    }

    @Override
    public ChannelFuture shutdown() {
      return shutdown(newPromise());
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
      var _ = shutdownInput();
      return shutdownOutput(promise);
    }
  }
}
