package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.Trust;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.store.StorePort;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests tokens that are granted on one agent of a protected cluster and used on another over
/// HTTPS.
@Tag("real-time")
class AccessTest {

  @TempDir private static Path directory;
  private static Agent first;
  private static Agent second;
  private static Path authority;

  @BeforeAll
  static void start() throws Exception {
    Path issuer = directory.resolve("issuer");
    Credentials.makeAuthority(issuer, "dcore");
    authority = issuer.resolve(Trust.FILE);
    first = start("n1", issuer);
    second = start("n2", issuer, first.node().address().toString());
    second.node().cluster().awaitMembers(2, PATIENCE);
    first.node().cluster().awaitMembers(2, PATIENCE);
  }

  private static Agent start(String name, Path issuer, String... seeds) throws Exception {
    Path home = directory.resolve(name);
    Peer peer = new Peer("dcore", name, Node.identity(home));
    Path own = home.resolve(Credentials.DIRECTORY);
    Credentials.issue(issuer, peer, List.of(), own);
    if (seeds.length == 0) {
      Authority.load(issuer).copyTo(own);
    }
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return Agent.start(Node.builder().name(name).seeds(seeds).sharedKeys(false), home, any);
  }

  @AfterAll
  static void stop() {
    second.close();
    first.close();
  }

  @Test
  void eachRoleAllowsOnlyItsOperations() throws Exception {
    AdminClient reader = granted("reader", "read");
    AdminClient operator = granted("operator", "operate");
    AdminClient administrator = granted("administrator", "administer");

    assertEquals("n2", reader.get("/v1/status").text("name"));
    assertRefused(403, "the role operate", () -> reader.post("/v1/tags", "set", "a=b"));
    operator.post("/v1/tags", "set", "a=b");
    assertRefused(403, "the role administer", () -> operator.post("/v1/group/voters"));
    assertRefused(403, "the role administer", () -> operator.get("/v1/access"));
    assertTrue(administrator.get("/v1/access").list("access").size() >= 3);
  }

  /// An operator can send messages on the agent's behalf, but a certificate would make it a member.
  @Test
  void operatorGetsNoCertificate() throws Exception {
    Enrolment.Request request =
        new Enrolment.Request(
            "",
            "dcore",
            "n2",
            second.node().members().getFirst().id(),
            Authority.newKeys().getPublic().getEncoded(),
            "");
    byte[] body = Enrolment.Request.CODEC.encode(request);
    JsonObject answer =
        granted("sender", "operate")
            .send("POST", "/v1/message/request", body, "to", "n1", "name", "certificate");
    assertTrue(answer.text("answer").contains("there is no join token"), answer::toString);
  }

  /// Only n1 has the CA's private key.
  @Test
  void memberGetsItsNextCertificateFromAnother() throws Exception {
    Path own = directory.resolve("n2").resolve(Credentials.DIRECTORY);
    List<X509Certificate> before = Credentials.load(own).chain();
    AdminClient n2 = at(second, null);

    Dcore.await(
        "n2 knows that n1 can sign",
        PATIENCE,
        () -> status(() -> n2.post("/v1/certificates/renew")) == 200);

    assertNotEquals(before, Credentials.load(own).chain());
  }

  /// The same applies to a member whose certificate expired while it was offline.
  @Test
  void nodeThatOthersWouldRefuseGetsAnotherCertificateWithAToken() throws Exception {
    Path home = directory.resolve("late");
    Peer elsewhere = new Peer("elsewhere", "late", Node.identity(home));
    Credentials.issue(
        directory.resolve("issuer"), elsewhere, List.of(), home.resolve(Credentials.DIRECTORY));
    String seed = first.node().address().toString();
    NodeBuilder late = Node.builder().name("late").dataDirectory(home).seeds(seed);
    NodeFailed refused = assertThrows(NodeFailed.class, late::start);
    assertTrue(refused.getMessage().contains("give it a join token"), refused::getMessage);

    try (Node node = late.joinToken(first.node().security().createToken(PATIENCE)).start()) {
      assertTrue(node.awaitUp(PATIENCE).members().size() > 1);
    }
  }

  @Test
  void aJoinTokenEndsWhenItsMakersTokenIsReplaced() throws Exception {
    String token =
        granted("inviter", "administer").post("/v1/tokens", "expires", 600_000).exact("token");
    NodeBuilder guest = Node.builder().seeds(first.node().address().toString()).joinToken(token);

    granted("bystander", "administer");
    guest.name("guest").dataDirectory(directory.resolve("guest")).start().close();
    granted("inviter", "administer");
    guest.name("stranger").dataDirectory(directory.resolve("stranger"));

    NodeFailed refused = assertThrows(NodeFailed.class, guest::start);
    assertTrue(refused.getMessage().contains("does not know this join token"), refused::getMessage);
  }

  @Test
  void aJoinTokenExpiresWithItsMakersToken() throws Exception {
    JsonObject grant =
        at(first, null)
            .post("/v1/access", "name", "temp", "role", "administer", "expires", 600_000);
    String token =
        new AdminClient("n1", Address.parse(first.facts().admin()), grant.exact("token"))
            .post("/v1/tokens", "expires", 3_600_000)
            .exact("token");

    String kept =
        Credentials.secrets(directory.resolve("n1").resolve(Credentials.DIRECTORY))
            .text(JoinToken.ABOUT + JoinToken.parse(token).id());
    assertEquals(JoinToken.parse(token).kept(Instant.parse(grant.exact("ends"))), kept);
  }

  @Test
  void theBearerSchemeIsAdvertisedAndCaseInsensitive() throws Exception {
    assertEquals("Bearer realm=\"dcore\"", asked("wrong").getHeaderField("WWW-Authenticate"));
    assertEquals(200, asked("bEARER " + at(first, null).token()).getResponseCode());
  }

  private static HttpURLConnection asked(String authorization) throws IOException {
    URI status = URI.create("http://" + first.facts().admin() + "/v1/status");
    HttpURLConnection connection = (HttpURLConnection) status.toURL().openConnection();
    connection.setRequestProperty("Authorization", authorization);
    return connection;
  }

  @Test
  void eachCallOnAClientsConnectionNeedsItsRoleAndAValidToken() throws Exception {
    List<AdminClient> reader = List.of(granted("caller", "read"));
    try (Remote remote = new Remote(reader, () -> reader, Scheduler.SYSTEM)) {
      byte[] key = {'k'};
      KvStore keys = remote.connect(Remote.TIMEOUT);
      StorePort store = remote.store(Remote.TIMEOUT);
      for (Future<?> write :
          List.of(
              keys.execute(new KvOp.Put(key, key)),
              keys.add(key, 1),
              store.submit(QueueMachine.NAME, key),
              store.askLeader("machine", key))) {
        assertEquals(ErrorCode.PERMISSION_DENIED, code(write));
      }
      KvQuery get = new KvQuery.Get(key, 0);
      assertEquals(List.of(), ((KvAnswer.Found) keys.ask(get, ReadLevel.LOCAL).get()).items());

      at(first, null).delete("/v1/access", "name", "caller");
      Dcore.await("n2 refuses it", PATIENCE, () -> status(reader.getFirst()) == 401);
      assertEquals(ErrorCode.UNAUTHENTICATED, code(keys.ask(get, ReadLevel.LOCAL)));
    }
  }

  private static ErrorCode code(Future<?> call) {
    return ErrorCode.of(assertThrows(ExecutionException.class, call::get));
  }

  @Test
  void revokedAndExpiredTokensAreRejected() throws Exception {
    AdminClient revoked = granted("leaver", "read");
    at(first, null).delete("/v1/access", "name", "leaver");
    Dcore.await("n2 refuses it", PATIENCE, () -> status(revoked) == 401);

    String token = grant("--expires", "1ms", "guest", "read");
    AdminClient expired = atSecond(token);
    Dcore.await(
        "n2 knows that it has ended",
        PATIENCE,
        () -> {
          try {
            expired.get("/v1/status");
            return false;
          } catch (AdminClient.Refused e) {
            return e.status() == 401 && String.valueOf(e.getMessage()).contains("guest expired at");
          }
        });
  }

  @Test
  void clientsTrustTheAuthorityOfTheClusterOnly() throws Exception {
    Path other = directory.resolve("other");
    Authority _ = Authority.create(other, "dcore");
    AdminClient client = at(second, Trust.in(other.resolve(Trust.FILE)));
    IOException wrong = assertThrows(IOException.class, () -> client.get("/v1/status"));
    assertTrue(wrong.getMessage().startsWith("its certificate is not from"), wrong::getMessage);
  }

  /// The other machine has only a token and the CA certificate.
  @Test
  void commandsAndProgramsWorkFromAnotherMachine(@TempDir Path machine) throws Exception {
    Path token = Files.writeString(machine.resolve("t"), grant("visitor", "operate") + "\n");
    String address = second.facts().admin();
    String[] asked = {
      "members",
      "--agent",
      "https://" + address,
      "--token-file",
      token.toString(),
      "--authority",
      authority.toString(),
      "--data-dir",
      machine.toString()
    };
    Dcore.await("n2 knows the token", PATIENCE, () -> CommandLineTest.run(asked).exitCode() == 0);
    assertTrue(CommandLineTest.run(asked).out().contains("n1"));

    DcoreClient client =
        DcoreClient.connect(
            authority, new DcoreClient.Agent(address, Files.readString(token).strip()));
    client.keyValues().put("greeting", "hello");
    assertEquals(Optional.of("hello"), client.keyValues().get("greeting"));

    asked[6] = machine.resolve("none").toString();
    CommandLineTest.run(asked).says(1, "cannot be read");
  }

  @Test
  void commandsWorkWithRightsByName(@TempDir Path machine) throws Exception {
    String token = grant("billing", "--write", "billing/", "--read", "shared/");
    List<String> options =
        List.of(
            "--agent=https://" + first.facts().admin(),
            "--token-file=" + Files.writeString(machine.resolve("t"), token),
            "--authority=" + authority,
            "--data-dir=" + machine);

    assertEquals(0, run(options, "kv", "put", "billing/a", "1").exitCode());
    run(options, "kv", "put", "shared/a", "1")
        .says(1, "billing has no right to write the key \"shared/a\"");
    assertEquals(0, run(options, "aggregate", "billing/due", "--publish=1").exitCode());
    run(options, "aggregate", "shared/due", "--publish=1").says(1, "billing has no right");
    run(options, "aggregate", "load").says(1, "billing has no right");
    run(options, "members").says(1, "billing has only rights by name");
    String diagnosis = run(options, "doctor").out();
    assertTrue(diagnosis.contains("answers, but was not checked: this needs a token"), diagnosis);
    List<String> owner = List.of("--data-dir=" + directory.resolve("n1"));
    assertTrue(
        run(owner, "access", "list").out().matches("(?s).*billing +- +- +shared/ +billing/.*"));
    run(owner, "access", "grant", "shop").says(2, "give a ROLE");
    assertNotEquals(0, run(owner, "access", "grant", "shop", "operate", "--read=a").exitCode());
  }

  private static Ended run(List<String> options, String... command) {
    return CommandLineTest.run(
        Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new));
  }

  @Test
  void thePageOfTheDashboardMayUseAllAgents() throws Exception {
    String data = directory.resolve("n1").toString();
    String address =
        CommandLineTest.run("dashboard", "--no-browser", "--role", "read", "--data-dir", data)
            .out()
            .strip();
    String begin = "http://" + first.facts().admin() + "/dashboard#token=";
    assertTrue(address.startsWith(begin), address);
    AdminClient page =
        new AdminClient(
            "n2", Address.parse(second.facts().admin()), address.substring(begin.length()));
    Dcore.await("n2 knows the token", PATIENCE, () -> status(page) == 200);
    assertEquals("read", page.get("/v1/dashboard").text("role"));
  }

  @Test
  void accessIsListedAndRevoked() {
    String data = directory.resolve("n1").toString();
    String token = grant("--expires", "30d", "alice", "operate");
    String listed = CommandLineTest.run("access", "list", "--data-dir", data).out();
    assertTrue(listed.matches("(?s).*alice +operate +20.*"), listed);
    assertTrue(!listed.contains(token), listed);
    String[] revoke = {"access", "revoke", "alice", "--data-dir", data};
    assertEquals(0, CommandLineTest.run(revoke).exitCode());
    CommandLineTest.run(revoke).says(1, "no access was granted to \"alice\"");
    CommandLineTest.run("access", "grant", "owner", "read", "--data-dir", data)
        .says(1, "choose another name");
  }

  @Test
  @Needs("posix")
  void theLogSaysWhoChangedWhatAndWhoWasRefused() throws Exception {
    AdminClient auditor = granted("auditor", "operate");
    auditor.post("/v1/tags", "set", "secret=value");
    auditor.get("/v1/tags");
    assertEquals(403, status(() -> auditor.delete("/v1/access", "name", "auditor")));
    Path log = directory.resolve("n2").resolve("audit.log");
    Dcore.await("both are logged", PATIENCE, () -> lines(log, "auditor").size() == 2);

    JsonObject changed = JsonObject.parse(lines(log, "auditor").getFirst());
    assertEquals(
        "auditor operate 127.0.0.1 POST /v1/tags 200",
        String.join(
            " ",
            changed.text("holder"),
            changed.text("role"),
            changed.text("client"),
            changed.text("method"),
            changed.text("path"),
            String.valueOf(changed.number("status"))));
    assertEquals(403, JsonObject.parse(lines(log, "auditor").getLast()).number("status"));
    assertTrue(!Files.readString(log).contains("secret"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
  }

  @Test
  void administratorsSearchTheLogsOfAllAgents() throws Exception {
    AdminClient clerk = granted("clerk", "operate");
    clerk.post("/v1/event", "name", "books-closed");
    assertEquals(403, status(() -> clerk.get("/v1/audit")));
    at(first, null).post("/v1/event", "name", "books-opened");

    assertEquals(List.of("n2 clerk OK", "n1 owner OK"), audit("--name=books-"));
    assertEquals(List.of("n2 clerk PERMISSION_DENIED"), audit("--who=clerk", "--result=failed"));
    assertEquals(List.of("n1 owner OK"), audit("--name=books-", "--lines=1", "--since=1h"));
    assertEquals(400, status(() -> at(first, null).get("/v1/audit", "result", "denied")));
  }

  private static List<String> audit(String... filter) throws IOException {
    List<String> command = new ArrayList<>(List.of(filter));
    command.addAll(0, List.of("audit", "--json", "--data-dir=" + directory.resolve("n1")));
    String out = CommandLineTest.run(command.toArray(String[]::new)).out();
    return JsonObject.parse(out).list("lines").stream()
        .map(line -> line.get("agent") + " " + line.get("holder") + " " + line.get("result"))
        .toList();
  }

  private static List<String> lines(Path log, String holder) throws IOException {
    return Files.exists(log)
        ? Files.readAllLines(log).stream().filter(line -> line.contains(holder)).toList()
        : List.of();
  }

  /// Grants a token on n1, waits until n2 accepts it, and returns a client of n2.
  private static AdminClient granted(String name, String role) throws Exception {
    AdminClient client = atSecond(grant(name, role));
    Dcore.await("n2 knows the token of " + name, PATIENCE, () -> status(client) == 200);
    return client;
  }

  private static AdminClient atSecond(String token) throws Exception {
    return new AdminClient("n2", Address.parse(second.facts().admin()), token, Trust.in(authority));
  }

  private static String grant(String... arguments) {
    String[] all = new String[arguments.length + 4];
    all[0] = "access";
    all[1] = "grant";
    all[2] = "--data-dir";
    all[3] = directory.resolve("n1").toString();
    System.arraycopy(arguments, 0, all, 4, arguments.length);
    return CommandLineTest.run(all).out().strip();
  }

  private static AdminClient at(Agent agent, Trust trust) throws IOException {
    return AdminClient.of(agent.facts(), directory.resolve(agent.node().name())).over(trust);
  }

  private static int status(AdminClient client) throws IOException {
    return status(() -> client.get("/v1/status"));
  }

  @FunctionalInterface
  private interface Asked {
    JsonObject ask() throws IOException;
  }

  private static int status(Asked asked) throws IOException {
    try {
      JsonObject _ = asked.ask();
      return 200;
    } catch (AdminClient.Refused e) {
      return e.status();
    }
  }

  private static void assertRefused(int status, String sentence, Asked asked) {
    AdminClient.Refused refused = assertThrows(AdminClient.Refused.class, asked::ask);
    assertEquals(status, refused.status());
    assertTrue(String.valueOf(refused.getMessage()).contains(sentence), refused::getMessage);
  }
}
