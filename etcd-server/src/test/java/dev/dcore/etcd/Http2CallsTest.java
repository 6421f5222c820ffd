package dev.dcore.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.LocalCluster;
import dev.dcore.node.junit.DcoreCluster;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Resets streams with raw HTTP/2 frames, because a gRPC client would hide a lost connection.
@Tag("real-time")
@DcoreCluster(nodes = 1)
class Http2CallsTest {
  /// Headers in HPACK: `:method POST`, `:scheme http`, and a literal `:path`.
  private static final String PUT = "\203\206\4\12/v3/kv/put";

  private static final String VERSION = "\203\206\4\10/version";

  private final EtcdDoor server;
  private final PlainSocket client;
  private final StringBuilder unsent = new StringBuilder();
  private int lastStream = -1;

  Http2CallsTest(LocalCluster cluster) throws IOException {
    server =
        new EtcdDoor(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), Port.Limits.DEFAULT);
    server.serveInsecure(cluster.node(1));
    client = new PlainSocket(server.endpoint()).beginHttp2();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  @Test
  void aClientMayCancelAllItsStreamsAtOnce() throws IOException {
    IntStream.generate(() -> open(PUT))
        .limit(Http2Calls.STREAMS_MAX)
        .boxed()
        .toList()
        .forEach(this::cancel);
    int _ = open(PUT);

    assertTrue(sendAndPing().endsWith("answered"));
  }

  /// The server drops each queued response with a reset of its own.
  @Test
  void aClientMayCancelCallsWhoseResponsesAreUnsent() throws IOException {
    frame(Http2FrameTypes.SETTINGS, 0, 0, "\0\4" + int32(0)); // No stream may receive data.
    for (int i = 0; i < 1_000; i++) {
      cancel(open(VERSION));
    }

    assertTrue(sendAndPing().endsWith("answered"));
  }

  @Test
  void aClientThatOnlyOpensAndResetsStreamsIsDisconnected() throws IOException {
    int resets = 0;
    String received;
    do {
      for (int i = 0; i < 256; i++, resets++) {
        cancel(open(PUT));
      }
      received = sendAndPing();
    } while (received.endsWith("answered") && resets < 2 * RapidResets.ALLOWANCE_MAX);

    assertTrue(received.contains(int32(Http2Error.ENHANCE_YOUR_CALM.code()) + "dcore: "), received);
    assertTrue(resets > RapidResets.ALLOWANCE_MAX);
  }

  private int open(String headers) {
    lastStream += 2;
    frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, lastStream, headers);
    return lastStream;
  }

  private void cancel(int stream) {
    frame(Http2FrameTypes.RST_STREAM, 0, stream, int32(Http2Error.CANCEL.code()));
  }

  /// Returns what the server sends until it answers a ping or closes the connection.
  private String sendAndPing() throws IOException {
    frame(Http2FrameTypes.PING, 0, 0, "answered");
    client.write(unsent.toString());
    unsent.setLength(0);
    return client.readThrough("answered");
  }

  private void frame(int type, int flags, int stream, String payload) {
    unsent
        .append(int32(payload.length() * 256L + type))
        .append((char) flags)
        .append(int32(stream))
        .append(payload);
  }

  private static String int32(long value) {
    return new String(ByteBuffer.allocate(4).putInt((int) value).array(), ISO_8859_1);
  }
}
