package dev.dcore.node.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.Awaited;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the health checks of an agent whose seed never answers. Its admin API listens on a
/// non-loopback address of this machine, so the test's requests are treated as remote.
@Tag("real-time")
final class ProbeTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  @TempDir private static Path directory;
  private static ServerSocket seed;
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    Optional<InetAddress> own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
            .findFirst();
    assumeTrue(own.isPresent(), "this machine has only loopback addresses");
    seed = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    agent =
        Agent.start(
            Node.builder().name("a").expect(3).seeds("127.0.0.1:" + seed.getLocalPort()),
            directory,
            new InetSocketAddress(own.get(), 0));
  }

  @AfterAll
  static void stop() throws Exception {
    if (agent != null) {
      agent.node().halt();
      agent.close();
      seed.close();
    }
  }

  @Test
  void anAgentThatWaitsForItsPeersIsLiveAndHasStarted() throws Exception {
    for (String path : new String[] {"/health/live", "/health/startup"}) {
      assertEquals(200, Awaited.value(() -> get(path).statusCode(), status -> status == 200));
    }
    assertEquals(Phase.JOINING, agent.node().phase());
  }

  @Test
  void onlyACallerWithATokenLearnsWhy() throws Exception {
    HttpResponse<String> anonymous = get("/health/ready");
    String token = AdminClient.token(directory.resolve(AdminServer.TOKEN_FILE));

    assertEquals(503, anonymous.statusCode());
    assertEquals(
        "{\"ok\":false,\"reasons\":[],\"error\":\"the check failed: send a token to learn why\","
            + "\"code\":\"UNAVAILABLE\"}\n",
        anonymous.body());
    String told =
        Awaited.value(
            () -> get("/health/ready", "Authorization", "Bearer " + token).body(),
            body -> body.contains("joining"));
    assertTrue(told.contains("a is joining"), told);
  }

  @Test
  void probesAreNotAuditedAndOpenNothingElse() throws Exception {
    var _ = get("/health/ready");
    assertEquals(401, get("/metrics").statusCode());

    Path log = directory.resolve("audit.log");
    String lines =
        Awaited.value(
            () -> Files.exists(log) ? Files.readString(log) : "", it -> it.contains("/metrics"));
    assertTrue(lines.contains("/metrics"), lines);
    assertFalse(lines.contains("/health"), lines);
  }

  @Test
  void aFailedCheckHasTheDeclaredFields() throws Exception {
    JsonObject responses =
        AdminClient.of(agent.facts(), directory)
            .get("/v1/openapi.json")
            .object("paths")
            .object("/health/ready")
            .object("get")
            .object("responses");

    assertEquals(
        responses.object("200").object("content"), responses.object("503").object("content"));
  }

  private static HttpResponse<String> get(String path, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + agent.facts().admin() + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
