package dev.dcore.io.internal.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.contracts.TestFrames;
import dev.dcore.kernel.contracts.TransportEndpoint;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamClosed;
import dev.dcore.kernel.transport.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks how the WebSocket transport handles other kinds of peers, such as TCP nodes, browsers and
/// proxies.
@Tag("real-time")
final class WebSocketPeersTest {
  private static final String UPGRADE =
      """
      GET /dcore/node HTTP/1.1\r
      host: node\r
      upgrade: websocket\r
      connection: upgrade\r
      sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r
      sec-websocket-version: 13\r
      dcore-address: 127.0.0.1:7001\r
      \r
      """;

  private final RealNetwork webSockets = new RealNetwork(NettyTransport::bindWebSocket);
  private final RealNetwork plain = new RealNetwork(NettyTransport::bind);

  @AfterEach
  void closeEndpoints() {
    webSockets.close();
    plain.close();
  }

  @Test
  void transportMismatchIsReported() {
    TransportEndpoint one = webSockets.open();
    TransportEndpoint other = plain.open();

    one.onLoop(port -> port.sendStream(other.address(), 1, TestFrames.frame(1, 100)));
    other.onLoop(port -> port.sendStream(one.address(), 1, TestFrames.frame(1, 100)));

    for (TransportEndpoint each : List.of(one, other)) {
      assertTrue(plain.await(() -> each.closedCount() == 1));
      String reason = each.events(StreamClosed.class).getFirst().reason();
      assertTrue(reason.contains("the same transport"), reason);
    }
  }

  @Test
  void otherRequestsOfHttpAreRefused() throws IOException {
    TransportEndpoint node = webSockets.open();
    try (Socket browser = new Socket(node.address().host(), node.address().port())) {
      browser.getOutputStream().write("GET / HTTP/1.1\r\nhost: x\r\n\r\n".getBytes(US_ASCII));

      String answer = new String(browser.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(answer.startsWith("HTTP/1.1 404 "), answer);
    }
    assertEquals(0, node.eventCount());
  }

  /// The cases are an unknown message type, an empty message and an oversized frame.
  @ParameterizedTest
  @ValueSource(strings = {"07", "", "00ffffffff"})
  void messageThatNoNodeSendsClosesItsConnection(String message) throws IOException {
    TransportEndpoint node = webSockets.open();
    try (Socket stranger = new Socket(node.address().host(), node.address().port())) {
      stranger.getOutputStream().write(UPGRADE.getBytes(US_ASCII));
      byte[] content = HexFormat.of().parseHex(message);
      // The masking key is all zeros.
      byte[] head = {(byte) 0x82, (byte) (0x80 | content.length), 0, 0, 0, 0};
      stranger.getOutputStream().write(head);
      stranger.getOutputStream().write(content);

      String answer = new String(stranger.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(answer.startsWith("HTTP/1.1 101 "), answer);
    }
    assertEquals(0, node.eventCount());
  }

  @Test
  void proxyReceivesTheHostHeaderAndItsErrorIsReported() throws IOException {
    TransportEndpoint node = webSockets.open();
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Address to = new Address("localhost", proxy.getLocalPort());
      node.onLoop(port -> port.sendStream(to, 1, TestFrames.frame(1, 100)));
      try (Socket accepted = proxy.accept()) {
        BufferedReader request =
            new BufferedReader(new InputStreamReader(accepted.getInputStream(), US_ASCII));
        List<String> head = request.lines().takeWhile(line -> !line.isEmpty()).toList();
        assertTrue(head.contains("host: " + to), head::toString);
        accepted
            .getOutputStream()
            .write("HTTP/1.1 502 Bad Gateway\r\ncontent-length: 0\r\n\r\n".getBytes(US_ASCII));
        assertTrue(webSockets.await(() -> node.closedCount() == 1));
      }
    }
    String reason = node.events(StreamClosed.class).getFirst().reason();
    assertTrue(reason.endsWith("responded with 502 Bad Gateway"), reason);
  }
}
