package dev.dcore.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The encoding of etcd's JSON gateway. A request body is a sequence of objects. A response stream
/// has one line `{"result":…}` per message. If the call fails, the last line is `{"error":…}`.
final class JsonEncoding implements Encoding {
  static final String CONTENT_TYPE = "application/json";

  /// Maximum nesting depth of a request, enough for 32 nested transactions. It is checked before
  /// parsing, because the parser is recursive.
  private static final int DEPTH_MAX = 100;

  /// The memory needed to print a response as JSON, as a multiple of its protobuf size.
  private static final int PRINTING_COPIES = 4;

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private final Exchange exchange;
  private final Method method;
  private final int textBytesMax;
  private boolean responseStarted;
  private boolean anyRead;

  // How many bytes have been scanned in search of the end of the current JSON object. This field
  // and the next three let the scan resume when more bytes arrive.
  private int scanned;
  private int depth;
  private boolean insideString;
  private boolean escaped;

  JsonEncoding(Exchange exchange, Method method, EtcdLimits limits) {
    // Allow twice the protobuf limit: Base64 adds a third, and field names add more.
    this.textBytesMax = 2 * Encoding.messageBytesMax(limits);
    this.exchange = exchange;
    this.method = method;
  }

  @Override
  public @Nullable Message read(ByteBuf input, boolean ended) throws EtcdFailed {
    while (scanned < input.readableBytes()) {
      byte next = input.getByte(input.readerIndex() + scanned);
      if (depth == 0 && Character.isWhitespace(next)) {
        input.skipBytes(1);
      } else if (scanByte(next)) {
        String text = input.readCharSequence(scanned, StandardCharsets.UTF_8).toString();
        scanned = 0;
        return parse(text);
      }
    }
    if (ended && scanned > 0) {
      throw Status.refusal(Code.INVALID_ARGUMENT, "unexpected EOF");
    }
    return ended && !anyRead && method.kind() != Method.Kind.BOTH_STREAM ? parse("{}") : null;
  }

  /// Scans one byte, and returns whether it ends the object.
  private boolean scanByte(byte next) throws EtcdFailed {
    if (++scanned > textBytesMax) {
      throw new EtcdFailed(EtcdError.REQUEST_TOO_LARGE);
    }
    if (depth == 0 && next != '{') {
      throw Status.refusal(Code.INVALID_ARGUMENT, "the request is not a JSON object");
    }
    if (insideString) {
      insideString = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '"') {
      insideString = true;
    } else if (next == '{' || next == '[') {
      depth++;
    } else if (next == '}' || next == ']') {
      depth--;
    }
    if (depth > DEPTH_MAX) {
      throw Status.refusal(Code.INVALID_ARGUMENT, "the request is nested too deeply");
    }
    return depth == 0;
  }

  private Message parse(String text) throws EtcdFailed {
    anyRead = true;
    return JsonRequests.parse(text, method.request());
  }

  @Override
  public long responseBytesMax(Budget budget) {
    return budget.responseBytesMax(PRINTING_COPIES);
  }

  /// Returns how many bytes an unsent response counts against the memory budget. This is three
  /// times its protobuf size, because JSON is larger and is queued in off-heap memory, which is
  /// scarce.
  @Override
  public long heldBytes(int size) {
    return 3L * size;
  }

  @Override
  public ChannelFuture write(Message response) {
    boolean first = !responseStarted;
    responseStarted = true;
    if (method.kind() == Method.Kind.UNARY) {
      return exchange.respond(HttpResponseStatus.OK, CONTENT_TYPE, bytes(print(response)));
    }
    if (first) {
      exchange.begin(CONTENT_TYPE);
    }
    return exchange.write(bytes("{\"result\":" + print(response) + "}\n"));
  }

  @Override
  public void finish(Status status) {
    if (method.kind() == Method.Kind.UNARY) {
      if (!responseStarted) {
        refuse(exchange, status);
      }
    } else if (!responseStarted) {
      var _ = exchange.respond(status.http(), CONTENT_TYPE, lastLine(status));
    } else {
      if (!status.isOk()) {
        var _ = exchange.write(lastLine(status));
      }
      exchange.end();
    }
  }

  /// Answers a request with an error in the gateway's format.
  static void refuse(Exchange exchange, Status status) {
    Wire.GatewayError.Builder error =
        Wire.GatewayError.newBuilder()
            .setError(status.text())
            .setMessage(status.text())
            .setCode(status.code().number());
    var _ = exchange.respond(status.http(), CONTENT_TYPE, bytes(print(error.build())));
  }

  private static byte[] lastLine(Status status) {
    Wire.GatewayStreamError.Builder error =
        Wire.GatewayStreamError.newBuilder()
            .setGrpcCode(status.code().number())
            .setHttpCode(status.http().code())
            .setMessage(status.text())
            .setHttpStatus(status.http().reasonPhrase());
    return bytes(status.isOk() ? "" : "{\"error\":" + print(error.build()) + "}\n");
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException("cannot print a response as JSON", e);
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
