package dev.dcore.node.admin;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.json.JsonLine;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class AdminServerTest {
  private record Answer(int status, String body) {}

  @TempDir private Path directory;
  private Agent agent;
  private String token;

  @BeforeEach
  void start() throws Exception {
    agent =
        Agent.start(
            Node.builder().name("n1"),
            directory,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            (node, routes) ->
                routes.get(
                    "/app/greeting",
                    List.of("to"),
                    request ->
                        Routes.json(
                            new JsonObject().with(node.name(), "hello " + request.text("to")))));
    token = AdminClient.token(directory.resolve(AdminServer.TOKEN_FILE));
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  @Test
  void aWrongTokenOpensNothing() throws Exception {
    token = "0".repeat(32);
    assertEquals(401, ask("GET", "/v1/members").status());
  }

  /// A granted token would be valid only on this agent.
  @Test
  void anAgentWithoutCredentialsGrantsNothing() throws Exception {
    Answer answer = ask("POST", "/v1/access?name=alice&role=read");
    assertEquals(409, answer.status());
    assertTrue(answer.body().contains("no credentials"), answer.body());
  }

  @Test
  @Needs("posix")
  void theTokenIsForItsOwnerOnly() throws Exception {
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(directory.resolve(AdminServer.TOKEN_FILE))));
  }

  @Test
  void eachStartHasItsTokenUnlessTheUserGaveOne() throws Exception {
    assertNotEquals(token, AdminServer.loadOrCreateToken(directory));
    Files.writeString(directory.resolve(AdminServer.TOKEN_FILE), "0123456789abcdef\n");
    assertEquals("0123456789abcdef", AdminServer.loadOrCreateToken(directory));
  }

  @Test
  void aProgramAtTheAgentsFormerPortGetsNoTokenEvenIfItRelaysTheChallenge() throws Exception {
    AdminClient genuine = AdminClient.of(agent.facts(), directory);
    assertEquals("n1", genuine.get("/v1/status").text("name"));
    try (Impostor impostor = new Impostor(genuine)) {
      AdminClient misled = AdminClient.of(impostor.facts(agent.facts().pid()), directory);
      impostor.assertGetsNoToken(misled.within(PATIENCE).over(null));
      Files.delete(directory.resolve(AgentFacts.FILE));
      impostor.assertGetsNoToken(misled);
    }
  }

  @Test
  void aTokenGoesToAnAddressOnlyIfTheListenerKnowsIt() throws Exception {
    AdminClient genuine = new AdminClient("n1", Address.parse(agent.facts().admin()), token);
    assertEquals("n1", genuine.get("/v1/status").text("name"));
    try (Impostor impostor = new Impostor(genuine)) {
      impostor.assertGetsNoToken(
          new AdminClient("n1", Address.parse(impostor.facts(0).admin()), token));
    }
    AdminClient wrong = new AdminClient("n1", genuine.address(), "access-1");
    assertEquals(401, assertThrows(AdminClient.Refused.class, () -> wrong.get("/")).status());
  }

  @Test
  @Needs("linux")
  void aProgramThatHeldThePortDuringARestartCannotRelayTheProof() throws Exception {
    Address address = Address.parse(agent.facts().admin());
    var port = new InetSocketAddress(address.host(), address.port());
    agent.close();
    token = "0123456789abcdef";
    Files.writeString(directory.resolve(AdminServer.TOKEN_FILE), token);
    AdminClient client = new AdminClient("n1", address, token).within(PATIENCE);
    var connecting = new FutureTask<>(client::openSocket);
    Socket misled;
    try (ServerSocket squatter = new ServerSocket()) {
      squatter.bind(port);
      Thread.startVirtualThread(connecting);
      misled = squatter.accept();
    }
    agent = Agent.start(Node.builder().name("n1"), directory, port);

    try (misled;
        Socket relay = new Socket(address.host(), address.port())) {
      forward(misled, relay);
      forward(relay, misled);
      String error = assertThrows(ExecutionException.class, connecting::get).getMessage();
      assertTrue(error.contains("the token was not sent"), error);
    }
  }

  private static void forward(Socket from, Socket to) {
    Thread.startVirtualThread(
        new FutureTask<>(() -> from.getInputStream().transferTo(to.getOutputStream())));
  }

  @Test
  void anAgentWithoutAProofKeyGetsNoToken(@TempDir Path home) throws Exception {
    Files.writeString(home.resolve(AdminServer.TOKEN_FILE), "mine");
    try (Impostor listener = new Impostor(AdminClient.of(agent.facts(), directory))) {
      AgentFacts facts = listener.facts(ProcessHandle.current().pid());
      Files.write(home.resolve(AgentFacts.FILE), JsonLine.of(facts.json()));
      listener.assertGetsNoToken(AdminClient.of(facts, home));
    }
  }

  @Test
  void membersHaveTheirDocumentedFields() throws Exception {
    List<Object> members = JSON.std.listFrom(ask("GET", "/v1/members").body());
    assertEquals(
        List.of(
            "name",
            "id",
            "state",
            "phase",
            "address",
            "incarnation",
            "rttMillis",
            "zone",
            "tags",
            "protocols"),
        List.copyOf(((Map<?, ?>) members.getFirst()).keySet()));
  }

  @Test
  void statusSaysWhatAgentJsonSays() throws Exception {
    Map<String, Object> status = JSON.std.mapFrom(ask("GET", "/v1/status").body());
    Map<String, Object> file = JSON.std.mapFrom(Files.readString(directory.resolve("agent.json")));
    assertTrue(file.remove("proofKey") instanceof String key && !status.containsValue(key));
    assertTrue(status.entrySet().containsAll(file.entrySet()), status::toString);
    assertEquals(ProcessHandle.current().pid(), ((Number) file.get("pid")).longValue());
  }

  @Test
  void statusCountsWhatTheNodeRefused() throws Exception {
    assertFalse(JSON.std.mapFrom(ask("GET", "/v1/status").body()).containsKey("refused"));
    Address node = agent.node().address();
    try (Socket stranger = new Socket(node.host(), node.port())) {
      stranger.getOutputStream().write("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII));
      byte[] _ = stranger.getInputStream().readAllBytes(); // Until it is refused.
    }

    assertEquals(
        Map.of("the stream is not encrypted", 1),
        JSON.std.mapFrom(ask("GET", "/v1/status").body()).get("refused"));
  }

  @Test
  void anEventIsSentOrRefused() throws Exception {
    assertEquals(202, ask("POST", "/v1/event?name=deploy").status());
    assertEquals(400, ask("POST", "/v1/event?name=a+b").status());
    assertEquals(400, ask("POST", "/v1/event").status());
  }

  @Test
  void tagsAreChangedOneByOne() throws Exception {
    ask("POST", "/v1/tags?set=zone%3Da&set=rack%3Dr+1");
    Map<String, Object> after =
        JSON.std.mapFrom(ask("POST", "/v1/tags?delete=zone&set=os%3Dlinux").body());
    assertEquals(Map.of("rack", "r 1", "os", "linux"), after.get("tags"));
    assertEquals(after, JSON.std.mapFrom(ask("GET", "/v1/tags").body()));
  }

  @Test
  void anInvalidTagIsRefused() throws Exception {
    assertEquals(400, ask("POST", "/v1/tags?set=zone").status());
    assertEquals(400, ask("POST", "/v1/tags?set=a+b%3Dc").status());
  }

  @Test
  void wrongArgumentsOfMessagesAreNamed() throws Exception {
    Answer published = ask("POST", "/v1/message/publish?topic=");
    assertEquals(400, published.status());
    assertTrue(published.body().contains("must have 1 to 200 characters"), published.body());
    assertEquals(400, ask("GET", "/v1/message/subscribe?topic=").status());
    Answer tag = ask("POST", "/v1/message/query?name=uptime&tag=zone");
    assertEquals(400, tag.status());
    assertTrue(tag.body().contains("tag must be KEY=VALUE"), tag.body());
  }

  @Test
  void theNetworkHasItsDocumentedFields() throws Exception {
    Map<String, Object> topology = JSON.std.mapFrom(ask("GET", "/v1/topology").body());
    assertEquals(List.of("observer", "members", "roundTrips"), List.copyOf(topology.keySet()));
    Map<?, ?> member = (Map<?, ?>) ((List<?>) topology.get("members")).getFirst();
    assertEquals(List.of("name", "zone", "state", "coordinate"), List.copyOf(member.keySet()));
    Map<String, Object> reachability = JSON.std.mapFrom(ask("GET", "/v1/reachability").body());
    assertEquals(
        List.of("observer", "members", "paths", "broken", "silent"),
        List.copyOf(reachability.keySet()));
    Map<String, Object> rtt = JSON.std.mapFrom(ask("GET", "/v1/rtt?from=n1&to=n1").body());
    assertEquals(
        List.of("from", "to", "estimatedMillis", "error", "measuredMillis", "note"),
        List.copyOf(rtt.keySet()));
    assertEquals(404, ask("GET", "/v1/rtt?from=n1&to=n2").status());
  }

  @Test
  void anApplicationAddsRoutes() throws Exception {
    AdminClient client = AdminClient.of(agent.facts(), directory);
    assertEquals("hello you & me", client.get("/app/greeting", "to", "you & me").text("n1"));
    assertEquals(404, ask("GET", "/app/farewell").status());
  }

  @Test
  void anUnknownPathIsOneSentence() throws Exception {
    Answer answer = ask("GET", "/v2/members");
    assertEquals(404, answer.status());
    assertEquals(List.of("error", "code"), List.copyOf(JSON.std.mapFrom(answer.body()).keySet()));
  }

  @Test
  void aWrongMethodIsRefused() throws Exception {
    assertEquals(405, ask("GET", "/v1/leave").status());
  }

  @Test
  void aMissingParameterIsRefused() throws Exception {
    assertEquals(400, ask("GET", "/v1/explain").status());
  }

  @Test
  void anUnknownMemberIsNotFound() throws Exception {
    assertEquals(404, ask("GET", "/v1/explain?member=nobody").status());
  }

  @Test
  void drainIsSeenAndUndone() throws Exception {
    agent.node().awaitUp(PATIENCE);
    assertEquals(200, ask("POST", "/v1/drain?on=true").status());
    assertTrue(ask("GET", "/v1/members").body().contains("\"phase\":\"draining\""));
    assertEquals(200, ask("POST", "/v1/drain?on=false").status());
    assertEquals("up", JSON.std.mapFrom(ask("GET", "/v1/status").body()).get("phase"));
    assertEquals(400, ask("POST", "/v1/drain?on=maybe").status());
  }

  @Test
  void theAgentItselfIsNotForcedToLeave() throws Exception {
    assertEquals(409, ask("POST", "/v1/force-leave?member=n1").status());
    assertEquals(404, ask("POST", "/v1/force-leave?member=nobody").status());
    assertEquals(409, ask("POST", "/v1/write-off?member=n1").status());
    assertEquals(404, ask("POST", "/v1/write-off?member=nobody").status());
  }

  @Test
  void aLargeBodyIsRefused() throws Exception {
    HttpURLConnection connection = open("POST", "/v1/leave");
    connection.setDoOutput(true);
    connection.setFixedLengthStreamingMode(17 << 10);
    connection.getOutputStream().write(new byte[17 << 10]);
    assertEquals(413, connection.getResponseCode());
  }

  /// An agent without voters uses a standalone store.
  @Test
  void keysAndValuesAreAnyBytes() throws Exception {
    assertEquals(200, put("/v1/kv?key=bin", new byte[] {-1}));
    assertEquals(200, put("/v1/kv?key=%FF", "text".getBytes(StandardCharsets.UTF_8)));
    assertEquals(200, put("/v1/kv?key=gr%C3%BCn", new byte[0]));

    List<String> listed = new ArrayList<>();
    String after = "";
    for (String next : List.of("&after=bin", "&after=gr%C3%BCn", "&after=%FF")) {
      Map<String, Object> page =
          JSON.std.mapFrom(ask("GET", "/v1/kv/list?prefix=&limit=1" + after).body());
      Map<?, ?> item = (Map<?, ?>) ((List<?>) page.get("keys")).getFirst();
      listed.add(
          item.get("key")
              + " "
              + item.get("keyEncoding")
              + " "
              + item.get("value")
              + " "
              + item.get("encoding"));
      after = next;
    }
    assertEquals(
        List.of("bin utf-8 /w== base64", "grün utf-8  utf-8", "/w== base64 text utf-8"), listed);
    assertTrue(ask("GET", "/v1/kv/list?" + after).body().contains("\"keys\":[]"));
    assertEquals(200, ask("DELETE", "/v1/kv?key=%FF").status());
  }

  @Test
  void keysAreDeletedByPrefix() throws Exception {
    for (String key : List.of("a/1", "a/2", "b")) {
      assertEquals(200, put("/v1/kv?key=" + key, new byte[1]));
    }
    assertEquals(400, ask("DELETE", "/v1/kv/list").status());
    String deleted = ask("DELETE", "/v1/kv/list?prefix=a/").body();
    assertTrue(deleted.contains("\"deleted\":2,\"more\":false"), deleted);
    assertEquals(200, ask("GET", "/v1/kv?key=b").status());
    assertEquals(404, ask("GET", "/v1/kv?key=a/1").status());
  }

  /// Otherwise the typo `tll=1000` would store the key forever.
  @Test
  void anUnknownParameterIsRefused() throws Exception {
    assertEquals(400, put("/v1/kv?key=k&tll=1000", new byte[1]));
    assertEquals(404, ask("GET", "/v1/kv?key=k").status());
    assertTrue(ask("GET", "/v1/kv/list?limt=3").body().contains("takes prefix, after, limit"));
  }

  @Test
  void anEmptyKeyIsRefused() throws Exception {
    assertEquals(400, put("/v1/kv?key=", new byte[1]));
    assertEquals(400, ask("GET", "/v1/kv?key=").status());
  }

  /// This must work for any size, although a client does not read the response while it is sending.
  @Test
  void aValueThatIsTooLargeIsRefused() throws Exception {
    assertEquals(413, put("/v1/kv?key=k", new byte[AdminServer.VALUE_BYTES_MAX + 1]));
    assertEquals(413, put("/v1/kv?key=k", new byte[20 << 20]));
  }

  private int put(String path, byte[] value) throws Exception {
    HttpURLConnection connection = open("PUT", path);
    connection.setDoOutput(true);
    connection.setFixedLengthStreamingMode(value.length);
    connection.getOutputStream().write(value);
    return connection.getResponseCode();
  }

  @Test
  void eventsBeginWithAResync() throws Exception {
    HttpURLConnection connection = open("GET", "/v1/events");
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      assertEquals("resync", JSON.std.mapFrom(lines.readLine()).get("kind"));
    }
  }

  @Test
  void aWatchReportsPreviousValuesAndProgressOnRequest() throws Exception {
    assertEquals(400, ask("GET", "/v1/kv/watch?progress=1").status());
    String large = "a".repeat(100_000); // Its line waits for memory, and takes several chunks.
    HttpURLConnection put = open("PUT", "/v1/kv?key=k");
    put.setDoOutput(true);
    put.getOutputStream().write(large.getBytes(StandardCharsets.UTF_8));
    assertEquals(200, put.getResponseCode());
    String from =
        ask("DELETE", "/v1/kv?key=k").body().replaceAll("(?s).*\"revision\":(\\d+).*", "$1");

    HttpURLConnection watch = open("GET", "/v1/kv/watch?previous=true&progress=100&from=" + from);
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
      List<String> first = lines.lines().filter(line -> !line.isEmpty()).limit(3).toList();
      assertTrue(first.get(1).matches(".*\"previous\":.*\"value\":\"" + large + "\".*"));
      assertTrue(first.get(2).startsWith("{\"type\":\"progress\",\"revision\":"), first.get(2));
      watch.disconnect();
    }
  }

  @Test
  void leaveAnswersAndThenTheAgentEnds() throws Exception {
    assertEquals(202, ask("POST", "/v1/leave").status());
    agent.awaitDown();
    assertTrue(Files.notExists(directory.resolve("agent.json")));
  }

  private Answer ask(String method, String path) throws Exception {
    HttpURLConnection connection = open(method, path);
    int status = connection.getResponseCode();
    var in = status < 400 ? connection.getInputStream() : connection.getErrorStream();
    return new Answer(status, new String(in.readAllBytes(), StandardCharsets.UTF_8));
  }

  private HttpURLConnection open(String method, String path) throws Exception {
    URI uri = URI.create("http://" + agent.facts().admin() + path);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setRequestProperty("Authorization", "Bearer " + token);
    connection.setReadTimeout(PATIENCE_MILLIS);
    return connection;
  }
}
