package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.node.internal.base.LastResult;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// gRPC over HTTP/2. The status travels in trailers, and each message is framed:
///
/// ```text
/// 0       1 if the message is compressed
/// 1..4    length of the message, big-endian
/// 5..     the message
/// ```
final class GrpcEncoding implements Encoding {
  static final String CONTENT_TYPE = "application/grpc";

  static final int FRAME_HEADER_BYTES = 5;

  /// Maximum nesting depth of a protobuf message. Each nested transaction adds two levels, and the
  /// innermost operation adds two more.
  private static final int DEPTH_MAX = 2 * (EtcdRules.OPERATIONS_MAX + 2);

  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");

  /// Encodes responses as gRPC frames. All calls share one instance, which caches the last frame,
  /// because the same message is often sent to many watchers in a row. Used only on the server's
  /// event loop.
  static final class Frames {
    private final LastResult<CachedFrame> last =
        new LastResult<>(new CachedFrame(null, new byte[0]));

    private record CachedFrame(@Nullable Message message, byte[] frame) {}

    @SuppressWarnings("ReferenceEquality") // Comparing messages would cost as much as framing.
    private byte[] of(Message response) {
      CachedFrame previous = last.get();
      return response == previous.message
          ? previous.frame
          : last.offer(new CachedFrame(response, frame(response)), response.getSerializedSize())
              .frame;
    }
  }

  private final Http2Exchange exchange;
  private final Message prototype;
  private final Frames frames;
  private final int messageBytesMax;
  private boolean headersSent;

  GrpcEncoding(Http2Exchange exchange, Message prototype, Frames frames, EtcdLimits limits) {
    this.messageBytesMax = Encoding.messageBytesMax(limits);
    this.frames = frames;
    this.exchange = exchange;
    this.prototype = prototype;
  }

  @Override
  public @Nullable Message read(ByteBuf input, boolean ended) throws EtcdFailed {
    if (input.readableBytes() >= FRAME_HEADER_BYTES) {
      long length = input.getUnsignedInt(input.readerIndex() + 1);
      if (input.getByte(input.readerIndex()) != 0) {
        throw Status.refusal(Code.UNIMPLEMENTED, "grpc: compressed messages are not supported");
      }
      if (length > messageBytesMax) {
        throw Status.refusal(
            Code.RESOURCE_EXHAUSTED,
            "grpc: received message larger than max (" + length + " vs. " + messageBytesMax + ")");
      }
      if (input.readableBytes() >= FRAME_HEADER_BYTES + length) {
        int start = input.arrayOffset() + input.readerIndex() + FRAME_HEADER_BYTES;
        input.skipBytes(FRAME_HEADER_BYTES + (int) length);
        return parse(UnsafeByteOperations.unsafeWrap(input.array(), start, (int) length));
      }
    }
    if (ended && input.isReadable()) {
      throw Status.refusal(Code.INTERNAL, "grpc: the request ends within a message");
    }
    return null;
  }

  private Message parse(ByteString bytes) throws EtcdFailed {
    CodedInputStream in = bytes.newCodedInput();
    in.enableAliasing(true);
    in.setRecursionLimit(DEPTH_MAX);
    try {
      // An unknown field would otherwise take a hundred times its size in memory.
      return DiscardUnknownFieldsParser.wrap(prototype.getParserForType()).parseFrom(in);
    } catch (InvalidProtocolBufferException e) {
      throw Status.refusal(Code.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
    }
  }

  @Override
  public ChannelFuture write(Message response) {
    byte[] frame = frames.of(response);
    if (!headersSent) {
      headersSent = true;
      exchange.begin(CONTENT_TYPE);
    }
    return exchange.write(frame);
  }

  static byte[] frame(Message response) {
    int length = response.getSerializedSize();
    byte[] frame = new byte[FRAME_HEADER_BYTES + length];
    ByteBuffer.wrap(frame).putInt(1, length);
    try {
      response.writeTo(CodedOutputStream.newInstance(frame, FRAME_HEADER_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException("a message exceeded its computed serialized size", e);
    }
    return frame;
  }

  @Override
  public void finish(Status status) {
    exchange.end(trailers(status, !headersSent));
  }

  /// @param only whether the trailers are the whole response
  static Http2Headers trailers(Status status, boolean only) {
    Http2Headers trailers =
        only
            ? Http2Exchange.headers(HttpResponseStatus.OK, CONTENT_TYPE)
            : new DefaultHttp2Headers(false, 2);
    trailers.addInt(STATUS, status.code().number());
    if (!status.isOk()) {
      trailers.add(MESSAGE, percentEncoded(status.text()));
    }
    return trailers;
  }

  private static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each >= ' ' && each <= '~' && each != '%') {
        encoded.append((char) each);
      } else {
        HexFormat.of().withUpperCase().toHexDigits(encoded.append('%'), each);
      }
    }
    return encoded.toString();
  }
}
