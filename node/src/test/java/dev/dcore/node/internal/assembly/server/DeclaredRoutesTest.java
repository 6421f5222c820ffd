package dev.dcore.node.internal.assembly.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.OpenApi;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.endpoints.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the server, the client, the OpenAPI document and the manual match the route
/// declarations.
@Tag("real-time")
final class DeclaredRoutesTest {
  private static final Path PAGE = Path.of("../docs/reference/http-api.md");

  private static final String REWRITE =
      "./dcore test -pl node -Dtest=DeclaredRoutesTest -Ddcore.golden=rewrite";

  /// Everything on the page after this marker is generated.
  private static final String GENERATED = REWRITE + "`. -->\n";

  record Echo(
      String name,
      byte[] key,
      @Param(min = 1, max = 9, orElse = "3") int count,
      @Nullable Duration pause,
      @Nullable Role role,
      boolean loud,
      List<String> tag,
      @Param(body = 4) String text) {
    Echo {
      if (name.isEmpty()) {
        throw new IllegalArgumentException("the name is empty");
      }
    }
  }

  private static final Endpoint<Echo, Echo> ECHO =
      Endpoint.post("/echo/{name}", "Returns the request.")
          .takes(Echo.class)
          .returns(Echo.class)
          .needs(Role.OPERATE);

  record Failing(String how) {}

  private static final Endpoint<Failing, None> FAILING_READ =
      Endpoint.get("/failing", "Fails.").takes(Failing.class).needs(Role.READ);
  private static final Endpoint<Failing, None> FAILING_WRITE =
      Endpoint.post("/failing", "Fails.").takes(Failing.class).needs(Role.OPERATE);

  @TempDir private static Path directory;
  private static Agent agent;
  private static AdminClient client;
  private static Set<String> shipped;
  private static JsonObject document;

  @BeforeAll
  static void start() throws Exception {
    Routes.Subject echo =
        (_, table) -> {
          RouteTable routes = (RouteTable) table;
          shipped = new TreeSet<>();
          routes.byPath.forEach(
              (path, methods) ->
                  methods.keySet().forEach(method -> shipped.add(method + " " + path)));
          Server server = routes.server("test");
          server.serve(ECHO, asked -> asked);
          server.serve(FAILING_READ, asked -> fail(asked));
          server.serve(FAILING_WRITE, asked -> fail(asked));
        };
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1"), directory, anyPort, echo);
    client = AdminClient.of(agent.facts(), directory);
    document = client.get(OpenApi.DOCUMENT.path());
    JsonObject paths = document.object("paths");
    paths.remove(ECHO.path());
    paths.remove(FAILING_READ.path());
    document.put("paths", paths);
  }

  private static None fail(Failing asked) throws Exception {
    var stopped = new IllegalStateException("stopped");
    return switch (asked.how()) {
      case "not taken" -> Routes.await(CompletableFuture.<None>failedFuture(stopped));
      case "late" -> Routes.await(CompletableFuture.<None>failedFuture(new TimeoutException()));
      case "opening" ->
          Server.<None, RuntimeException>beforeWriting(
              () -> {
                throw stopped;
              });
      default -> throw stopped;
    };
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void everyShippedRouteIsDeclaredWithAUniqueName() throws IOException {
    Set<String> declared = new TreeSet<>();
    List<String> names = new ArrayList<>();
    JsonObject paths = document.object("paths");
    for (String path : paths.keySet()) {
      for (String method : paths.object(path).keySet()) {
        declared.add(method.toUpperCase(Locale.ROOT) + " " + path.replaceFirst("\\{.*", ""));
        names.add(paths.object(path).object(method).exact("operationId"));
      }
    }
    Set<String> undeclared = new TreeSet<>(shipped);
    undeclared.removeAll(declared);

    assertEquals(Set.of(), undeclared, "declare each as an Endpoint, and serve it with a Server");
    assertEquals(shipped.size(), Set.copyOf(names).size());
  }

  /// In OpenAPI 3.0.3, `nullable` applies only together with `type`, and linters reject it
  /// otherwise.
  @Test
  void everyNullableSchemaHasAType() throws IOException {
    JsonObject schemas = document.object("components").object("schemas");
    List<String> nullable = new ArrayList<>();
    for (String name : schemas.keySet()) {
      JsonObject fields = schemas.object(name).object("properties");
      for (String field : fields.keySet()) {
        if (fields.object(field).containsKey("nullable")) {
          nullable.add(name + "." + field);
          assertTrue(fields.object(field).containsKey("type"), nullable.getLast());
        }
      }
    }
    assertTrue(nullable.contains("NetworkPlace.coordinate"), nullable.toString());
  }

  @Test
  void theManualHasTheReference() throws IOException {
    String written = Files.readString(PAGE);
    String page =
        written.substring(0, written.indexOf(GENERATED)) + GENERATED + ReferencePage.of(document);
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(PAGE, page);
    }
    assertEquals(Files.readString(PAGE), page, "to rewrite: " + REWRITE);
  }

  @Test
  void aRequestArrivesAsItWasSent() throws IOException {
    byte[] key = {0, -1, '+'};
    List<String> tags = List.of("a=b", "ü &");
    Echo sent = new Echo("a b+c", key, 9, Duration.ofSeconds(1), Role.READ, true, tags, "é");

    Echo got = Caller.of(client).call(ECHO, sent);

    assertArrayEquals(key, got.key());
    assertEquals(
        sent,
        new Echo(
            got.name(),
            key,
            got.count(),
            got.pause(),
            got.role(),
            got.loud(),
            got.tag(),
            got.text()));
  }

  /// This matters because a client retries a write on another agent after a 503.
  @ParameterizedTest
  @CsvSource({
    "not taken, 503 UNAVAILABLE",
    "opening, 503 UNAVAILABLE",
    "late, 500 INDETERMINATE",
    "midway, 500 INDETERMINATE"
  })
  void onlyAnUnstartedWriteIsReportedAsHavingNoEffect(String how, String ofWrite) {
    assertEquals(ofWrite, failure(FAILING_WRITE, how));
    assertEquals("503 UNAVAILABLE", failure(FAILING_READ, how));
  }

  private static String failure(Endpoint<Failing, None> endpoint, String how) {
    var refused =
        assertThrows(
            AdminClient.Refused.class, () -> Caller.of(client).call(endpoint, new Failing(how)));
    return refused.status() + " " + refused.code();
  }

  /// For these parameters, release 0.2 treats every value except `true` as false.
  @ParameterizedTest
  @ValueSource(strings = {"", "0", "1", "False"})
  void releasedFlagsTakeAnyValue(String value) throws IOException {
    assertEquals("e", client.post("/v1/event?name=e&coalesced=" + value).text("sent"));
    // Only a well-formed request gets the 409 for disabled faults or for a missing group.
    for (String target :
        List.of("/v1/chaos?fault=pause+n1&force=", "/v1/quorum?policy=none&force=")) {
      var refused = assertThrows(AdminClient.Refused.class, () -> client.post(target + value));
      assertEquals(409, refused.status(), refused.getMessage());
    }
  }

  /// An older agent would refuse a parameter that it does not know.
  @Test
  void defaultsAreNotSent() throws IOException {
    Echo plain = new Echo("a", new byte[0], 3, null, null, false, List.of(), "");

    assertEquals("/echo/a?key=", ECHO.target(plain));
    assertEquals(3, Caller.of(client).call(ECHO, plain).count());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a|the parameter key is missing",
        "?key=k|the name is empty",
        "a?key=k&count=10|count must be a number from 1 to 9",
        "a?key=k&pause=-1|pause must be a number of milliseconds, 0 or more",
        "a?key=k&pause=9223372036855|pause must be a number of milliseconds, 0 or more",
        "a?key=k&role=boss|role must be metrics, read, operate or administer",
        "a?key=k&loud=yes|loud must be true or false",
        "a?text=t|unknown parameter \"text\": /echo/a takes key, count, pause, role, loud, tag"
      })
  void aWrongRequestIsRefusedInOneSentence(String target, String sentence) {
    var refused = assertThrows(AdminClient.Refused.class, () -> client.post("/echo/" + target));

    assertEquals("400 " + sentence, refused.status() + " " + refused.getMessage());
  }
}
