package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/// Answers the calls of one connection that are shed, all of a turn in one buffer. If a refusal
/// costs the share r of a success, then at twice the capacity only (1 − 2r) / (1 − r) of it is left
/// for successes. So a shed call gets no [Call] and no audit entry, and its answer is a constant.
/// Confined to the event loop.
final class ShedCalls {
  private static final Http2Headers TRAILERS =
      GrpcEncoding.trailers(Status.of(EtcdError.TOO_MANY_REQUESTS), true);

  private static final byte[] ENCODED_TRAILERS = withoutIndexing(TRAILERS);

  private final Connection connection;
  private final Http2ConnectionHandler handler;
  private List<Http2Stream> unanswered = new ArrayList<>();
  private boolean tableResized;

  ShedCalls(Connection connection, Http2ConnectionHandler handler) {
    this.connection = connection;
    this.handler = handler;
  }

  /// Encodes headers as literals that leave HPACK's table alone (RFC 7541, section 6.2.2). Each
  /// name and value must be shorter than 127 bytes.
  private static byte[] withoutIndexing(Http2Headers headers) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (var header : headers) {
      block.write(0);
      for (CharSequence text : List.of(header.getKey(), header.getValue())) {
        block.write(text.length());
        text.chars().forEach(block::write);
      }
    }
    return block.toByteArray();
  }

  /// The next headers must confirm the new size of HPACK's table, which only Netty's encoder can
  /// do. Few clients set that size, so theirs always take this slower path.
  void onTableResized() {
    tableResized = true;
  }

  void add(ChannelHandlerContext ctx, Http2Stream stream, Method method) {
    if (unanswered.isEmpty()) {
      connection.port.later(() -> answer(ctx));
    }
    unanswered.add(stream.headersSent(false));
    EtcdMetrics.MethodMeters meters = connection.port.routes().metrics.methodMeters(method);
    if (meters != null) {
      meters.onShed();
    }
  }

  private void answer(ChannelHandlerContext ctx) {
    List<Http2Stream> streams = unanswered;
    unanswered = new ArrayList<>();
    connection.port.routes().service.onShed(streams.size());
    streams.removeIf(each -> each.state() == Http2Stream.State.CLOSED || each.isResetSent());
    if (tableResized) {
      for (Http2Stream each : streams) {
        var _ = handler.encoder().writeHeaders(ctx, each.id(), TRAILERS, 0, true, ctx.newPromise());
      }
    } else {
      // The streams stay open until then, so their limit bounds the answers that wait to be read.
      ChannelFuture written = ctx.write(frames(ctx, streams));
      var _ =
          written.addListener(
              _ -> streams.forEach(each -> handler.closeStreamLocal(each, written)));
    }
    connection.flushSoon();
  }

  private static ByteBuf frames(ChannelHandlerContext ctx, List<Http2Stream> streams) {
    int frameBytes = Http2CodecUtil.FRAME_HEADER_LENGTH + ENCODED_TRAILERS.length;
    ByteBuf frames = ctx.alloc().ioBuffer(streams.size() * frameBytes);
    for (Http2Stream each : streams) {
      frames
          .writeMedium(ENCODED_TRAILERS.length)
          .writeByte(Http2FrameTypes.HEADERS)
          .writeByte(Http2Flags.END_HEADERS | Http2Flags.END_STREAM)
          .writeInt(each.id())
          .writeBytes(ENCODED_TRAILERS);
    }
    return frames;
  }
}
