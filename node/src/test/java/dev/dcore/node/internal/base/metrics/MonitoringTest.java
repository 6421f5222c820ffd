package dev.dcore.node.internal.base.metrics;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Awaited;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.monitoring.NodeMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Tests the metrics and health checks of two agents with a replicated store. One agent is halted
/// near the end.
@Tag("real-time")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\w+) (\\w+)");

  /// Matches Micrometer's built-in metrics.
  private static final Pattern OF_THE_PROCESS = Pattern.compile("(jvm|process|system)_.*");

  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  @TempDir private static Path directory;
  private static Agent first;
  private static Agent second;

  @BeforeAll
  static void start() throws Exception {
    Credentials.makeAuthority(directory.resolve("ca"), "dcore");
    first = agent("n1");
    second = agent("n2", first.node().address().toString());
    first.node().awaitUp(PATIENCE);
    second.node().awaitUp(PATIENCE);
  }

  private static Agent agent(String name, String... seeds) throws Exception {
    return Agent.start(
        Node.builder()
            .name(name)
            .seeds(seeds)
            .expect(2)
            .authorityDirectory(directory.resolve("ca")),
        directory.resolve(name),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @AfterAll
  static void stop() {
    second.close();
    first.close();
  }

  private static HttpResponse<String> get(Agent agent, String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + agent.facts().admin() + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /// Scrapes both agents and returns the type of every series that has samples, by name.
  private static Map<String, String> printed() throws Exception {
    Map<String, String> types = new TreeMap<>();
    for (Agent each : Set.of(first, second)) {
      String text = get(each, "/metrics").body();
      TYPE.matcher(text)
          .results()
          .filter(found -> !OF_THE_PROCESS.matcher(found.group(1)).matches())
          .forEach(found -> types.put(found.group(1), found.group(2)));
    }
    return types;
  }

  private static Map<String, String> listed() {
    Map<String, String> types = new TreeMap<>();
    for (Metric each : Metric.values()) {
      switch (each.type()) {
        case GAUGE -> types.put(each.series(), "gauge");
        case COUNTER -> types.put(each.series(), "counter");
        case TIMER -> {
          types.put(each.series(), "histogram");
          types.put(each.series() + "_max", "gauge");
        }
      }
    }
    return types;
  }

  @Test
  @Order(1)
  void agentsPrintWhatTheTableLists() throws Exception {
    Address node = first.node().address();
    try (Socket stranger = new Socket(node.host(), node.port())) {
      stranger.getOutputStream().write("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII));
      byte[] _ = stranger.getInputStream().readAllBytes(); // Until it is refused.
    }
    Map<String, String> printed = printed();
    // Counting began with that scrape, so it may have missed all the startup events.
    Group group = first.node().group().orElseThrow();
    first.node().keyValues().bytes().put(new byte[] {1}, new byte[] {1}).join();
    var _ =
        first
            .node()
            .keyValues()
            .bytes()
            .get(new byte[] {1}, ReadLevel.FOLLOWER)
            .join(); // It is here, too.
    var _ = group.checkpoint().join();
    byte[] quota = QuotaMachine.COMMANDS.encode(new QuotaMachine.SetLimit("team/", 1));
    var _ = group.submit(NamedMachines.request(QuotaMachine.NAME, quota)).join();
    var _ =
        AdminClient.of(first.facts(), directory.resolve("n1"))
            .post("/v1/access", "name", "alice", "role", "read", "expires", "864000000");
    long _ = first.node().crdts().counter("visits").add(1);
    var _ = first.node().queue("\"mails\" {a\\b}", byte[].class).put(new byte[1]).join();
    var orders = first.node().durableTopic("orders", byte[].class);
    orders.seek("absent", 1).join();
    for (int i = 0; i < 34; i++) {
      long _ = orders.publish(new byte[500 << 10]).join();
    }
    var _ = first.node().aggregates().publish("load", () -> 1);
    long until = System.nanoTime() + PATIENCE.toNanos();
    // Wait for the first probes, the leader's first replies and the first log entry.
    while (!printed.equals(listed()) && System.nanoTime() < until) {
      first.node().keyValues().bytes().put(new byte[] {1}, new byte[] {1}).join();
      Thread.sleep(100);
      printed = printed();
    }
    assertEquals(lines(listed()), lines(printed));
  }

  @Test
  @Order(2)
  void theManualListsTheTablesThatAgentsMeasure() throws Exception {
    var _ = first.node().configuration().set("limit", new byte[7]);
    Map<String, Double> used = measured(Metric.TABLE_USED, "table");

    String manual = Files.readString(Path.of("../docs/reference/metrics.md"));
    assertEquals(
        Pattern.compile("(?m)^\\| `(?!dcore_|gossip_)(\\w+)`")
            .matcher(manual)
            .results()
            .map(row -> row.group(1))
            .collect(Collectors.toSet()),
        used.keySet());
    Map.of("members", 1.0, "grants", 1.0, "quotas", 1.0, "setting_bytes", 7.0)
        .forEach((table, count) -> assertEquals(count, used.get(table), table));
  }

  @Test
  @Order(2)
  void aTokenIsReportedWithItsLifetime() throws Exception {
    assertEquals(
        864_000, measured(Metric.CREDENTIAL_LIFETIME, "holder").getOrDefault("alice", 0.0), 3_600);
  }

  private static Map<String, Double> measured(Metric metric, String label) throws Exception {
    return Sample.parse(get(first, "/metrics").body()).stream()
        .filter(each -> each.series().equals(metric.series()))
        .collect(Collectors.toMap(each -> each.labels().get(label), Sample::value));
  }

  private static String lines(Map<String, String> all) {
    return all.entrySet().stream().map(String::valueOf).collect(Collectors.joining("\n"));
  }

  /// After the first test, the leader and the follower together print every metric.
  @Test
  @Order(2)
  @Needs("promtool")
  void promtoolAcceptsWhatAgentsPrint() throws Exception {
    for (Agent each : Set.of(first, second)) {
      String text = get(each, "/metrics").body();
      assertTrue(text.contains(Metric.PHASE.series()), text); // It accepts an empty text, too.
      Process check =
          new ProcessBuilder("promtool", "check", "metrics")
              .redirectInput(Files.writeString(directory.resolve("metrics.txt"), text).toFile())
              .redirectErrorStream(true)
              .start();
      String said = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, check.waitFor(), said);
    }
  }

  @Test
  @Order(2)
  void aReaderGetsOpenMetricsWhenItAsksForThem() throws Exception {
    HttpResponse<String> answer =
        get(first, "/metrics", "Accept", "application/openmetrics-text;version=1.0.0,text/plain");
    assertEquals(AgentMetrics.OPEN_METRICS, answer.headers().firstValue("Content-Type").get());
    assertTrue(answer.body().endsWith("# EOF\n"), answer.body());
  }

  @Test
  @Order(3)
  void aWrongTokenIsNotTreatedAsAnonymous() throws Exception {
    assertEquals(401, get(first, "/metrics", "Authorization", "Bearer wrong").statusCode());
  }

  @Test
  @Order(4)
  void aProgramBindsANodeToItsRegistry() throws Exception {
    double alive = Awaited.value(MonitoringTest::aliveInANewRegistry, count -> count == 2);

    assertEquals(2, alive);
  }

  private static double aliveInANewRegistry() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new NodeMetrics(second.node()).bindTo(registry);
    return registry.get("dcore.members").tag("state", "alive").gauge().value();
  }

  /// Polls until the check passes. An agent reports itself unhealthy if it stalls for a second, or
  /// while its store is electing a leader.
  private static HttpResponse<String> whenWell(Agent agent, String path) throws Exception {
    return Awaited.value(() -> get(agent, path), answer -> answer.statusCode() == 200);
  }

  @Test
  @Order(5)
  void anAgentThatDrainsIsNotReady() throws Exception {
    assertEquals("{\"ok\":true,\"reasons\":[]}\n", whenWell(second, "/health/ready").body());
    second.node().drain(true).join();
    HttpResponse<String> answer =
        Awaited.value(() -> get(second, "/health/ready"), it -> !it.body().contains("overloaded"));
    assertEquals(503, answer.statusCode());
    String why = "n2 is draining and takes no new work";
    assertEquals(
        "{\"ok\":false,\"reasons\":[\""
            + why
            + "\"],\"error\":\""
            + why
            + "\",\"code\":\"UNAVAILABLE\"}\n",
        answer.body());
    assertEquals(200, get(second, "/health/startup").statusCode());
  }

  /// Without the other voter the store has no majority.
  @Test
  @Order(6)
  void anAgentWithoutAMajorityIsLiveAndNotReady() throws Exception {
    second.node().halt();
    assertEquals(503, get(first, "/health/ready").statusCode());
    assertEquals(200, whenWell(first, "/health/live").statusCode());
    long until = System.nanoTime() + PATIENCE.toNanos();
    while (Alert.NO_LEADER.worst(Sample.parse(get(first, "/metrics").body())).isEmpty()) {
      assertTrue(System.nanoTime() < until, "no alert");
      Thread.sleep(100);
    }
  }

  @Test
  void noLabelHasAClientsText() throws Exception {
    var _ = get(first, "/metrics"); // Counting begins with the first scrape.
    var _ = get(first, "/v1/madeup");
    URI known = URI.create("http://" + first.facts().admin() + "/v1/tags?madeup=1");
    HttpRequest odd =
        HttpRequest.newBuilder(known).method("MADEUP", HttpRequest.BodyPublishers.noBody()).build();
    var _ = CLIENT.send(odd, HttpResponse.BodyHandlers.discarding());

    String metrics = get(first, "/metrics").body();

    assertTrue(metrics.contains("route=\"none\""), metrics);
    assertEquals(
        List.of(), metrics.lines().filter(line -> line.matches("(?i).*madeup.*")).toList());
  }

  /// `-Ddcore.golden=rewrite` regenerates the table of metrics.
  @Test
  void thePageHasTheTable() throws IOException {
    StringBuilder table =
        new StringBuilder("| metric | type | labels | meaning |\n|---|---|---|---|\n");
    for (Metric each : Metric.values()) {
      table
          .append("| `")
          .append(each.series())
          .append("` | ")
          .append(each.type().name().toLowerCase(java.util.Locale.ROOT))
          .append(" | ")
          .append(
              each.labels().stream()
                  .map(label -> "`" + label + "`")
                  .collect(Collectors.joining(", ")))
          .append(" | ")
          .append(each.meaning())
          .append(" |\n");
    }
    assertSection("metrics", table.toString());
  }

  /// `-Ddcore.golden=rewrite` regenerates the table of alerts.
  @Test
  void thePageHasTheAlerts() throws IOException {
    StringBuilder table = new StringBuilder("| alert | severity | problem |\n|---|---|---|\n");
    for (Alert each : Alert.values()) {
      table.append(
          "| %s | %s | %s |\n"
              .formatted(each.title(), each.severity().label(), each.problem("AGENT", "N")));
    }
    assertSection("alerts", table.toString());
  }

  private static void assertSection(String name, String now) throws IOException {
    Path file = Path.of("../docs/reference", name + ".md");
    String page = Files.readString(file);
    int begin = page.indexOf("<!-- " + name + ":begin -->\n");
    int end = page.indexOf("<!-- " + name + ":end -->");
    int from = page.indexOf('\n', begin) + 1;
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(file, page.substring(0, from) + now + page.substring(end));
      return;
    }
    assertEquals(
        now,
        page.substring(from, end),
        "to rewrite: ./dcore test -pl node -Dtest=MonitoringTest -Ddcore.golden=rewrite");
  }
}
