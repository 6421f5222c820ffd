package dev.dcore.node.admin;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Awaited;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The agent keeps serving when clients disconnect, stop reading or send large requests.
@Tag("real-time")
class AdminClientsTest {
  /// Several times the agent's limit on concurrent streams.
  private static final int ABANDONED = Soak.size("dcore.abandoned", 2_000, 10_000);

  private static final String OK = "HTTP/1.1 200";

  @TempDir private static Path directory;
  private static Agent agent;
  private static InetSocketAddress admin;
  private static String authorization;

  @BeforeAll
  static void start() throws Exception {
    agent =
        Agent.start(
            Node.builder().name("n1").voters(Node.identity(directory).toString()),
            directory,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    agent.node().awaitUp(PATIENCE);
    Address address = Address.parse(agent.facts().admin());
    admin = new InetSocketAddress(address.host(), address.port());
    String token = AdminClient.token(directory.resolve(AdminServer.TOKEN_FILE));
    authorization = "Authorization: Bearer " + token + "\r\n";
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  @Tag("soak")
  void theAgentSurvivesThousandsOfAbandonedStreams() throws Exception {
    for (int i = 0; i < ABANDONED; i++) {
      try (Socket client = open("GET /v1/events HTTP/1." + i % 2, "")) {
        assertEquals('H', client.getInputStream().read());
        if (i % 4 < 2) {
          client.setSoLinger(true, 0); // As a process that is killed.
        }
      }
    }
    assertStatus(200, ask("GET /v1/status HTTP/1.0", ""));
    assertEquals(OK, Awaited.value(AdminClientsTest::statusOfAStream, OK::equals));
  }

  private static String statusOfAStream() throws IOException {
    try (Socket client = open("GET /v1/events HTTP/1.1", "")) {
      return new String(client.getInputStream().readNBytes(OK.length()), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void unreadBackupDownloadsAreLimited() throws Exception {
    // Make the backup larger than the socket buffers of a client that does not read.
    byte[] value = new byte[AdminServer.VALUE_BYTES_MAX];
    new Random(7).nextBytes(value);
    KeyValues keys = agent.node().keyValues().bytes();
    for (int i = 0; i < 30; i++) {
      var _ =
          keys.put(("large" + i).getBytes(StandardCharsets.UTF_8), value)
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    List<Socket> stuck = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Socket client = open("GET /v1/store/backup HTTP/1.0", "");
      assertEquals('H', client.getInputStream().read());
      stuck.add(client);
    }

    assertStatus(503, ask("GET /v1/store/backup HTTP/1.0", ""));
    assertStatus(200, ask("GET /v1/kv/list HTTP/1.0", ""));

    for (Socket each : stuck) {
      each.close();
    }
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (ask("GET /v1/store/backup HTTP/1.0", "").startsWith("HTTP/1.1 503")) {
      assertTrue(System.nanoTime() < deadline, "a place is not given back");
    }
  }

  @Test
  void largeValuesAreComparedInTheBody() throws Exception {
    String first = "\u00c3\u00bc".repeat(AdminServer.VALUE_BYTES_MAX / 2);
    String second = "\0".repeat(AdminServer.VALUE_BYTES_MAX);
    assertSwapped(true, "", first);
    assertSwapped(true, "&expectedBytes=" + first.length(), first + second);
    assertSwapped(false, "&expectedBytes=" + first.length(), first + second);
    assertSwapped(true, "&expectedBytes=" + second.length(), second);
    assertSwapped(true, "&expected=", "old");
    assertSwapped(true, "&expected=old", "new");

    assertStatus(413, cas("", first + "x"));
    assertStatus(400, cas("&expectedBytes=4", "abc"));
    assertStatus(400, cas("&expected=a&expectedBytes=1", "abc"));
    assertStatus(414, cas("&expected=" + "%C3%BC".repeat(140_000), "x"));
  }

  private static void assertSwapped(boolean swapped, String more, String body) throws IOException {
    String answer = cas(more, body);
    assertStatus(200, answer);
    assertTrue(answer.contains("\"swapped\":" + swapped), () -> answer.substring(0, 300));
  }

  private static String cas(String more, String body) throws IOException {
    return ask("PUT /v1/kv/cas?key=swapped" + more + " HTTP/1.0", body);
  }

  @Test
  void errorsDoNotEchoHugeInput() throws Exception {
    String huge = "x".repeat(100_000);
    for (String target :
        List.of(
            "/v1/kv?key=" + huge,
            "/v1/explain?member=" + huge,
            "/" + huge,
            "/v1/tags?set=" + huge)) {
      String method = target.contains("tags") ? "POST " : "GET ";
      String answer = ask(method + target + " HTTP/1.0", "");
      assertTrue(answer.startsWith("HTTP/1.1 40") && answer.length() < 500, answer);
    }
  }

  private static void assertStatus(int status, String answer) {
    assertTrue(
        answer.startsWith("HTTP/1.1 " + status + " "), () -> answer.lines().toList().toString());
  }

  private static String ask(String request, String body) throws IOException {
    try (Socket client = open(request, body)) {
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  /// @param body one character per byte
  private static Socket open(String request, String body) throws IOException {
    Socket client = new Socket(admin.getAddress(), admin.getPort());
    client.setSoTimeout(PATIENCE_MILLIS);
    String text =
        request + "\r\n" + authorization + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    client.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    return client;
  }
}
