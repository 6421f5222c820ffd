package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests an agent behind a real nginx proxy.
@Tag("real-time")
@Needs("nginx")
class BehindNginxTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  enum Proxy {
    DEFAULT(""),
    STREAMING("proxy_http_version 1.1; proxy_request_buffering off;"),
    SMALL_AND_WITHOUT_KEEP_ALIVE("client_max_body_size 200k; keepalive_timeout 0;"),
    WITHOUT_AGENT("if ($uri != /v1/proof) { return 502; }");

    final String settings;

    Proxy(String settings) {
      this.settings = settings;
    }
  }

  private static final Map<Proxy, Integer> PORTS = new EnumMap<>(Proxy.class);
  private static Agent agent;
  private static String token;
  private static Process nginx;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Path home = directory.resolve("n1");
    agent =
        Agent.start(
            Node.builder().name("n1").bind("127.0.0.1:0").expect(1).insecure(true),
            home,
            new InetSocketAddress(LOOPBACK, 0));
    token = AdminClient.of(agent.facts(), home).token();
    StringBuilder file =
        new StringBuilder(
            "daemon off; master_process off; pid pid; events {} http { access_log off;");
    for (String each : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      file.append(each).append("_temp_path temp;");
    }
    for (Proxy each : Proxy.values()) {
      PORTS.put(each, Ports.free());
      file.append(
          "server { listen 127.0.0.1:%d; location / { proxy_pass http://%s; %s } }"
              .formatted(PORTS.get(each), agent.facts().admin(), each.settings));
    }
    Files.writeString(directory.resolve("nginx.conf"), file + "}");
    nginx =
        new ProcessBuilder(
                "/usr/sbin/nginx", "-e", "stderr", "-p", directory + "/", "-c", "nginx.conf")
            .redirectError(directory.resolve("nginx.log").toFile())
            .start();
    // nginx writes its pid file once it is listening.
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!Files.exists(directory.resolve("pid"))) {
      assertTrue(
          nginx.isAlive() && System.nanoTime() < end,
          Files.readString(directory.resolve("nginx.log")));
      Thread.sleep(10);
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    nginx.destroyForcibly().waitFor();
    agent.close();
  }

  private static AdminClient through(Proxy proxy) {
    return new AdminClient("n1", new Address("127.0.0.1", PORTS.get(proxy)), token);
  }

  private static DcoreClient.Agent at(Proxy proxy) {
    return new DcoreClient.Agent(through(proxy).address().toString(), token);
  }

  @Test
  void aWatchDeliversEachChangeAtOnce() throws Exception {
    try (AdminClient.Events watch =
        through(Proxy.DEFAULT).stream("/v1/kv/watch", "prefix", "watched")) {
      assertTrue(String.valueOf(watch.next(Long.MAX_VALUE)).contains("begin"));
      agent.node().keyValues().put("watched", "v");
      assertTrue(String.valueOf(watch.next(Long.MAX_VALUE)).contains("put"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "STREAMING"})
  void writesOfSeveralMebibytesSucceedInOrder(Proxy proxy) throws Exception {
    try (DcoreClient client = DcoreClient.connect(at(proxy))) {
      List<CompletableFuture<KvAnswer.Stored>> puts = new ArrayList<>();
      for (int i = 0; i < 250; i++) {
        puts.add(client.keyValues().bytes().put(Bytes.utf8(proxy.name()), new byte[10_000]));
      }
      for (int i = 0; i < puts.size(); i++) {
        assertEquals(i + 1, puts.get(i).get().version());
      }
    }
  }

  @Test
  void aWriteAboveTheLimitOfTheProxyIsRefusedAndTheNextSucceeds() throws Exception {
    try (DcoreClient client = DcoreClient.connect(at(Proxy.SMALL_AND_WITHOUT_KEEP_ALIVE))) {
      Exception refused =
          assertThrows(
              Exception.class, () -> client.keyValues().put("large", "v".repeat(210 << 10)));

      assertEquals(ErrorCode.LIMIT_EXCEEDED, ErrorCode.of(refused), refused.toString());
      client.keyValues().put("large", "small");
      assertEquals("small", client.keyValues().get("large").orElseThrow());
    }
  }

  @Test
  void aClientMovesOnFromAProxyThatHasLostItsAgent() throws Exception {
    try (DcoreClient client = DcoreClient.connect(at(Proxy.WITHOUT_AGENT), at(Proxy.STREAMING))) {
      client.keyValues().put("moved", "v");
    }
    IOException write =
        assertThrows(IOException.class, () -> through(Proxy.WITHOUT_AGENT).post("/v1/lease"));
    assertEquals(ErrorCode.INDETERMINATE, ErrorCode.of(write));
  }
}
