package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.junit.DcoreCluster;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends raw HTTP/2 frames, because a gRPC client would hide a lost connection, and would
/// acknowledge the server's pings.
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

  /// Netty's encoder would compress the message, so finding it shows that the constant was sent.
  @Test
  void aShedCallGetsAConstantAnswerAndIsCounted() throws Exception {
    String received = fallBehind();

    assertTrue(
        received.contains("\0\7:status\003200\0\14content-type\20application/grpc"), received);
    assertTrue(received.contains("\0\13grpc-status\0018"), received);
    String metrics = PlainSocket.get(server.endpoint(), "/metrics");
    assertTrue(metrics.contains("grpc_code=\"ResourceExhausted\",grpc_method=\"Range\""), metrics);
  }

  @Test
  void aLateCallIsServedOnlyIfItReleasesALock() throws Exception {
    try (GrpcClient other = new GrpcClient(server.endpoint())) {
      for (String key : List.of("a/694d77aa9e38260f", "a/694d77aa9e382610", "a/b", "a/c")) {
        long _ = other.put(key, utf8("v"));
      }
      String _ = fallBehind();

      call("DeleteRange", deletion("a/b"));
      call("Txn", inTransaction(deletion("a/c")));
      call("DeleteRange", deletion("a/694d77aa9e38260f"));
      call("Txn", inTransaction(deletion("a/694d77aa9e382610")));
      String _ = sendAndPing();

      GrpcClient.await("the locks are released", () -> other.list("a/6").getCount() == 0);
      assertEquals(2, other.list("a/").getCount());
    }
  }

  private static Wire.DeleteRequest deletion(String key) {
    return Wire.DeleteRequest.newBuilder().setKey(utf8(key)).build();
  }

  private static Wire.TxnRequest inTransaction(Wire.DeleteRequest deletion) {
    return Wire.TxnRequest.newBuilder()
        .addSuccess(Wire.Operation.newBuilder().setRequestDeleteRange(deletion))
        .build();
  }

  /// Makes calls until the unacknowledged pings look like a backlog. Returns the first refusals.
  private String fallBehind() throws Exception {
    StringBuilder received = new StringBuilder();
    GrpcClient.await(
        "a call is shed",
        () -> {
          for (int i = 0; i < 16; i++) {
            call("Range", Wire.RangeRequest.newBuilder().setKey(utf8("k")).build());
          }
          return received.replace(0, received.length(), sendAndPing()).indexOf("too many") >= 0;
        });
    return received.toString();
  }

  /// Calls the KV service with a timeout of 100 ms.
  private void call(String method, Message request) {
    int stream =
        open(
            "\203\206"
                + literal(":path", "/etcdserverpb.KV/" + method)
                + literal("content-type", GrpcEncoding.CONTENT_TYPE)
                + literal("grpc-timeout", "100m"));
    String body = new String(GrpcEncoding.frame(request), ISO_8859_1);
    frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, body);
  }

  private static String literal(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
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
