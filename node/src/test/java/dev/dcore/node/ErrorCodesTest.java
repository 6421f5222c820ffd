package dev.dcore.node;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Checks that failures in a real cluster have the codes listed in `docs/reference/errors.md`. All
/// calls go to a follower, so the leader's errors cross the network.
@Tag("real-time")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErrorCodesTest {
  private static final String TOKEN = "secret";
  private static final int VALUE_BYTES_MAX = 200_000;
  private static final StoreLimits SMALL =
      new StoreLimits(100, VALUE_BYTES_MAX, 2 * VALUE_BYTES_MAX, 8, VALUE_BYTES_MAX / 2);

  /// A value or job that is within the size limit but does not fit in the store.
  private static final String LARGE = "x".repeat(VALUE_BYTES_MAX - 100);

  /// A row of the manual's table.
  private record Row(String effect, String retry, List<String> statuses) {}

  private final Map<ErrorCode, Row> table = new TreeMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private LocalCluster cluster;
  private Node leader;
  private Node follower;
  private HttpPort port;
  private Routes routes;

  @BeforeAll
  void start() throws Exception {
    readTable();
    cluster =
        LocalCluster.start(
            3,
            node ->
                node.stateMachine(GroupConfig.everyStore(new KvMachine(SMALL), new TreeMap<>())));
    int leads = cluster.leader();
    leader = cluster.node(leads);
    follower = cluster.node(leads % 3 + 1);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port = AdminServer.listen(any);
    routes =
        AdminServer.routes(
            follower, TOKEN, AgentFacts.ofThisProcess(follower, port.address()), List.of());
    port.serve(routes, null);
    var _ =
        leader
            .messages()
            .on(
                "fails",
                String.class,
                (_, _) -> {
                  throw new IOException("it broke");
                });
  }

  private void readTable() throws IOException {
    for (String line : Files.readAllLines(Path.of("../docs/reference/errors.md"))) {
      if (line.startsWith("| `")) {
        String[] cells = line.split(" ?\\| ?", -1);
        Row row = new Row(cells[2], cells[3], List.of(cells[4].split(", ")));
        table.put(ErrorCode.valueOf(cells[1].replace("`", "")), row);
      }
    }
  }

  @AfterAll
  void stop() {
    http.close();
    port.close();
    routes.close();
    cluster.close();
  }

  @Test
  void theManualHasEveryCodeWithItsEffectAndRetry() {
    assertEquals(List.of(ErrorCode.values()), new ArrayList<>(table.keySet()));
    table.forEach(
        (code, row) -> {
          assertEquals(code.indeterminate() ? "yes" : "no", row.effect(), code.name());
          String otherwise = code.indeterminate() ? "only if idempotent" : "no";
          assertEquals(code.retryable() ? "with backoff" : otherwise, row.retry(), code.name());
          assertListed(code, RequestRefused.of(new DcoreException(code, "why")).status());
        });
    for (int status :
        new int[] {400, 401, 403, 404, 405, 408, 409, 413, 414, 417, 431, 500, 501, 503, 505}) {
      assertListed(RequestRefused.codeOf(status), status);
    }
  }

  @Test
  void refusalsOfTheStore() {
    KeyValues keys = follower.keyValues().bytes();
    assertFails(ErrorCode.STORE_FULL, keys.put(utf8("k"), utf8(LARGE)));
    assertFails(ErrorCode.LIMIT_EXCEEDED, keys.put(utf8("k".repeat(101)), utf8("v")));
    assertFails(ErrorCode.NOT_FOUND, keys.put(utf8("k"), utf8("v"), 4711));
    assertFails(ErrorCode.INVALID_ARGUMENT, keys.grantLease(Duration.ofMillis(1)));
    assertFails(ErrorCode.UNSUPPORTED, group().submit(new byte[] {77}));
    assertFails(ErrorCode.STORE_FULL, follower.queue("q", String.class).put(LARGE));
    assertFails(ErrorCode.STORE_FULL, follower.durableTopic("t", String.class).publish(LARGE));
  }

  @Test
  void aChangeOfTheConfigurationHasTheCodeOfTheStore() {
    byte[] large = utf8(LARGE);
    var refused =
        assertThrows(KvStoreFailed.class, () -> follower.configuration().set("k", large, "me"));

    assertEquals(ErrorCode.STORE_FULL, refused.code(), refused.getMessage());
    assertTrue(refused.sentence().startsWith("the store "), refused.getMessage());
  }

  @Test
  void aRefusalOfAForwardedChangeOfVoters() {
    assertFails(ErrorCode.INVALID_ARGUMENT, group().reconfigure(List.of()));
  }

  @Test
  void failuresOfMessages() {
    Messages messages = follower.messages();
    assertFails(ErrorCode.NOT_FOUND, messages.send("nobody", "hello"));
    assertFails(ErrorCode.NOT_FOUND, request("nobody", "fails"));
    assertFails(ErrorCode.UNSUPPORTED, request(leader.name(), "unknown"));
    assertFails(ErrorCode.INDETERMINATE, request(leader.name(), "fails"));
  }

  @Test
  void errorsInJson() throws Exception {
    assertAnswers(ErrorCode.UNAUTHENTICATED, "wrong", "GET", "/v1/members", "");
    assertAnswers(ErrorCode.INVALID_ARGUMENT, TOKEN, "GET", "/v1/kv?kye=k", "");
    assertAnswers(ErrorCode.NOT_FOUND, TOKEN, "GET", "/v1/kv?key=absent", "");
    assertAnswers(ErrorCode.STORE_FULL, TOKEN, "PUT", "/v1/kv?key=k", LARGE);
    assertAnswers(ErrorCode.LIMIT_EXCEEDED, TOKEN, "PUT", "/v1/kv?key=k", LARGE + LARGE);
    String request = "/v1/message/request?timeout=60000&to=" + leader.name() + "&name=";
    assertAnswers(ErrorCode.UNSUPPORTED, TOKEN, "POST", request + "unknown", "\"x\"");
    assertAnswers(ErrorCode.INDETERMINATE, TOKEN, "POST", request + "fails", "\"x\"");
  }

  @Test
  void aClientGetsTheCodeThatAMemberGets() {
    try (DcoreClient client =
        DcoreClient.connect(new DcoreClient.Agent(routes.facts().admin(), TOKEN))) {
      assertEquals(
          ErrorCode.STORE_FULL,
          assertThrows(GroupFailed.class, () -> client.keyValues().put("k", LARGE)).code());
    }
  }

  @Test
  void anErrorWithoutACodeGetsThatOfItsStatus() {
    assertEquals(ErrorCode.NOT_FOUND, new AdminClient.Refused(404, "there is no key").code());
    assertEquals(ErrorCode.INDETERMINATE, new AdminClient.Refused(500, "the store is full").code());
    assertEquals(
        ErrorCode.FAILED_PRECONDITION, new AdminClient.Refused(409, "the store is full").code());
  }

  /// Runs last, because it kills a majority of the cluster.
  @Test
  @Order(Integer.MAX_VALUE)
  void aReadWithoutAMajorityMayBeRetried() {
    for (int number = 1; number <= 3; number++) {
      if (!cluster.node(number).equals(follower)) {
        cluster.kill(number);
      }
    }
    byte[] read = KvMessages.QUERIES.encode(new KvQuery.Get(utf8("k"), 0));
    CompletableFuture<?> answer =
        group().query(read, ReadLevel.LINEARIZABLE, Duration.ofMillis(100));

    ErrorCode code = ErrorCode.of(assertThrows(CompletionException.class, answer::join));
    assertTrue(code.retryable(), code.name());
  }

  private Group group() {
    return follower.group().orElseThrow();
  }

  private CompletableFuture<String> request(String member, String name) {
    return follower.messages().request(member, name, "x", String.class, PATIENCE);
  }

  private static void assertFails(ErrorCode expected, CompletableFuture<?> call) {
    Throwable cause = assertThrows(CompletionException.class, call::join).getCause();
    assertTrue(cause instanceof DcoreException, String.valueOf(cause));
    assertEquals(expected, ErrorCode.of(cause), cause.getMessage());
  }

  private void assertAnswers(
      ErrorCode expected, String token, String method, String target, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + routes.facts().admin() + target))
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(expected.name(), JsonObject.parse(answer.body()).text("code"), answer.body());
    assertListed(expected, answer.statusCode());
  }

  private void assertListed(ErrorCode code, int status) {
    assertTrue(
        table.get(code).statuses().contains(String.valueOf(status)), code + " with " + status);
  }
}
