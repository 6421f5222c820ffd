package dev.dcore.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;

/// Copies consecutive small writes into one buffer. HTTP/2 writes each frame as two buffers, and
/// the socket's bookkeeping for a buffer costs more than copying a small one.
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  /// Maximum size of a write that is coalesced. A larger write is not worth copying.
  static final int SMALL_BYTES_MAX = 4 << 10;

  /// Buffered writes are passed down the pipeline when their total reaches this size. Netty does
  /// not count these bytes against the channel's write buffer water marks, so this limit is kept
  /// far below those marks.
  static final int WAITING_BYTES_MAX = 32 << 10;

  private final List<ByteBuf> parts = new ArrayList<>();
  private final List<ChannelPromise> promises = new ArrayList<>();
  private int bytes;

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf part && part.readableBytes() <= SMALL_BYTES_MAX) {
      parts.add(part);
      promises.add(promise);
      bytes += part.readableBytes();
      if (bytes >= WAITING_BYTES_MAX) {
        writeBuffered(ctx);
      }
    } else {
      writeBuffered(ctx);
      var _ = ctx.write(message, promise);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    writeBuffered(ctx);
    ctx.flush();
  }

  /// Passes the buffered writes down the pipeline when the connection has closed. They fail there,
  /// which completes their promises.
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    writeBuffered(ctx);
  }

  private void writeBuffered(ChannelHandlerContext ctx) {
    if (parts.isEmpty()) {
      return;
    }
    ByteBuf combined = ctx.alloc().ioBuffer(bytes);
    for (ByteBuf part : parts) {
      combined.writeBytes(part, part.readerIndex(), part.readableBytes());
      part.release();
    }
    List<ChannelPromise> included = List.copyOf(promises);
    parts.clear();
    promises.clear();
    bytes = 0;
    var _ =
        ctx.write(combined)
            .addListener(
                result -> {
                  for (ChannelPromise each : included) {
                    boolean _ =
                        result.isSuccess() ? each.trySuccess() : each.tryFailure(result.cause());
                  }
                });
  }
}
