package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.StoreTransaction;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Configuration;
import dev.dcore.node.JobOptions;
import dev.dcore.node.KeptLease;
import dev.dcore.node.KeyValues;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.assembly.server.RouteTable;
import dev.dcore.node.internal.base.Trust;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.OpenApi;
import dev.dcore.node.internal.remote.CallFrames;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.security.Passes;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StorePort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Checks the isolation of two teams that share an agent. The requests are generated from the
/// OpenAPI document, so new operations are covered automatically.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class TeamsTest {
  private static final int FORBIDDEN = 403;

  /// Operations that accept any team's token but reveal nothing about other teams.
  private static final Set<String> ANSWERED =
      Set.of(
          "GET /v1/proof",
          "GET /v1/status",
          "GET /v1/coordinator",
          "GET /v1/coordinator/id",
          "POST /v1/calls",
          "GET /v1/openapi.json",
          "GET /dashboard",
          "GET /dashboard/{name}",
          "GET /health/live",
          "GET /health/ready",
          "GET /health/startup",
          "GET /v1/kv/list",
          "GET /v1/kv/watch",
          "GET /v1/lease",
          "POST /v1/lease",
          "GET /v1/queue",
          "GET /v1/quota",
          "GET /v1/topic",
          "GET /v1/crdt/list",
          "GET /v1/aggregates",
          "GET /v1/config/list",
          "GET /v1/services",
          "GET /v1/resources",
          "GET /v1/schedules",
          "POST /v1/message/confirm");

  /// Matches the operations that are authorized by name but are not linearizable.
  private static final String EVENTUAL =
      ".* /v1/(crdt|aggregate|message|kv/watch|coordinator/watch|resources/request).*"
          + "|GET /v1/services.*";

  /// Optional parameters without which an operation does nothing, or waits.
  private static final Set<String> ALWAYS_GIVEN = Set.of("resource", "reader", "timeout");

  private static final List<String> LISTS =
      List.of(
          "kv/list",
          "lease",
          "queue",
          "topic",
          "crdt/list",
          "config/list",
          "services",
          "resources");

  @TempDir private Path directory;
  private Path authority;
  private Agent agent;
  private AdminClient owner;
  private List<Endpoint<?, ?>> endpoints;
  private JsonObject paths;
  private long shopsLease;

  private record Outcome(int status, String text) {}

  @BeforeEach
  void start() throws Exception {
    authority = SecuredAgents.certify(directory, "n1");
    Path home = directory.resolve("n1");
    agent =
        Agent.start(
            Node.builder().name("n1").expect(1),
            home,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            (_, table) -> endpoints = endpointsOf((RouteTable) table));
    owner = AdminClient.of(agent.facts(), home);
    paths = owner.get(OpenApi.DOCUMENT.path()).object("paths");
    awaitUpgradedStore();
    shopsLease = fill(granted("shop", "shop"), "shop");
  }

  /// Uses reflection because the table keeps its endpoints private.
  private static List<Endpoint<?, ?>> endpointsOf(RouteTable table) {
    try {
      Field field = RouteTable.class.getDeclaredField("featureByEndpoint");
      field.setAccessible(true);
      Set<?> all = ((Map<?, ?>) field.get(table)).keySet();
      return all.stream().<Endpoint<?, ?>>map(each -> (Endpoint<?, ?>) each).toList();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  /// Waits until the new store accepts the newest commands, shortly after its first write.
  private void awaitUpgradedStore() throws Exception {
    agent.node().keyValues().put("first", "write");
    long begun = System.nanoTime();
    while (true) {
      try {
        store().port().submit(AccessMachine.NAME, AccessMachine.advance("test", 1)).get();
        return;
      } catch (ExecutionException e) {
        assertTrue(System.nanoTime() - begun < PATIENCE.toNanos(), e::toString);
      }
    }
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  /// Creates one object of each kind for the team, and returns the lease's id.
  private static long fill(AdminClient team, String name) throws IOException {
    byte[] value = utf8(name + " secret");
    long lease = Long.parseLong(team.post("/v1/lease", "ttl", 3_600_000).exact("leaseText"));
    team.send("PUT", "/v1/kv", value, "key", name, "lease", lease);
    team.send("POST", "/v1/queue/put", value, "queue", name);
    team.send("POST", "/v1/topic/publish", value, "topic", name);
    team.send("PUT", "/v1/config", value, "key", name);
    team.post("/v1/crdt/add", "name", name, "amount", 1);
    team.send("PUT", "/v1/aggregate", new byte[0], "name", name, "value", 1);
    team.post("/v1/services/" + name, "port", 1);
    team.post("/v1/resources/create", "name", name, "type", name);
    return lease;
  }

  @Test
  void everyOperationNamesTheRightThatItNeeds() {
    assertEquals(List.of(), endpoints.stream().filter(each -> !each.declaresPermission()).toList());
  }

  @Test
  void anotherTeamSeesAndChangesNothing() throws IOException {
    AdminClient billing = granted("billing", "billing");
    List<String> before = shopsThings();
    Set<String> answered = new TreeSet<>();

    for (Endpoint<?, ?> each : endpoints) {
      Outcome outcome = call(billing, each, "shop", shopsLease);
      if (outcome.status != FORBIDDEN) {
        answered.add(each.toString());
        boolean echoes = each.path().startsWith("/dashboard");
        assertTrue(echoes || !outcome.text.contains("shop"), each + ": " + outcome);
        assertFalse(outcome.text.contains("" + shopsLease), each + ": " + outcome);
      }
    }

    assertEquals(new TreeSet<>(ANSWERED), answered);
    assertEquals(before, shopsThings());
  }

  /// Returns the shop team's entries in all lists, as seen by the owner.
  private List<String> shopsThings() throws IOException {
    List<String> things = new ArrayList<>();
    for (String list : LISTS) {
      int before = things.size();
      for (Object field : owner.get("/v1/" + list).values()) {
        if (field instanceof List<?> entries) {
          entries.stream()
              .map(String::valueOf)
              // Ignore a resource's placement, which happens asynchronously.
              .map(each -> list.equals("resources") ? each.substring(0, each.indexOf(',')) : each)
              .filter(each -> each.contains("shop") || each.contains("" + shopsLease))
              .filter(each -> !each.contains("dcore/"))
              .map(each -> each.replaceAll("(oldest\\w*|healthy)\\W+\\d+", ""))
              .forEach(things::add);
        }
      }
      assertTrue(things.size() > before, list);
    }
    return things;
  }

  @Test
  void aTeamMayDoEverythingWithItsOwnNames() throws IOException {
    AdminClient team = granted("mail", "mail");
    long lease = fill(team, "mail");
    for (String list : LISTS) {
      String text = team.get("/v1/" + list).toString();
      assertTrue(text.contains(list.equals("lease") ? "" + lease : "mail"), text);
    }
    for (Endpoint<?, ?> each : byName()) {
      assertNotEquals(FORBIDDEN, call(team, each, "mail", lease).status, each::toString);
    }
  }

  @Test
  void aRightToReadChangesNothing() throws IOException {
    AdminClient reader = client(owner.post("/v1/access", "name", "reader", "read", "shop"));
    for (Endpoint<?, ?> each : byName()) {
      boolean reads =
          each.method().equals("GET") || each.path().matches(".*/(confirm|coordinator/ask)");
      Outcome outcome = call(reader, each, "shop", shopsLease);
      assertEquals(reads, outcome.status != FORBIDDEN, each + ": " + outcome);
    }
  }

  @Test
  void theRoleMetricsReadsNothingElseAndOnlyAnAdministratorGetsHashes() throws Exception {
    AdminClient scraper = client(owner.post("/v1/access", "name", "scraper", "role", "metrics"));
    ByteArrayOutputStream metrics = new ByteArrayOutputStream();
    scraper.copy("/metrics", metrics);
    assertTrue(metrics.toString(StandardCharsets.UTF_8).contains("dcore_members"));
    assertForbidden(() -> scraper.get("/v1/kv/list"));
    assertForbidden(() -> scraper.get("/v1/kv", "key", "shop"));
    assertForbidden(() -> scraper.get("/v1/log"));

    AdminClient operator = client(owner.post("/v1/access", "name", "ops", "role", "operate"));
    assertForbidden(() -> operator.copy("/v1/store/backup", new ByteArrayOutputStream()));
    assertForbidden(() -> operator.post("/v1/store/backup"));
  }

  /// Only the store learns of the revocation, as if the agent were partitioned.
  @Test
  void theStoreRefusesAWithdrawnTokenThatTheAgentStillAccepts() throws Exception {
    AdminClient team = granted("late", "late");
    long lease = fill(team, "late");
    store().port().submit(AccessMachine.NAME, AccessMachine.advance("access/late", 0)).get();

    assertEquals("n1", team.get("/v1/status").text("name"));
    Map<String, Outcome> served = new TreeMap<>();
    for (Endpoint<?, ?> each : byName()) {
      Outcome outcome = call(team, each, "late", lease);
      if (outcome.status != FORBIDDEN && !each.toString().matches(EVENTUAL)) {
        served.put(each.toString(), outcome);
      }
    }
    assertEquals(Map.of(), served);
    // A new grant supersedes the version that this agent missed.
    granted("late", "late").get("/v1/kv", "key", "late");
  }

  @Test
  void aTransactionCannotReachTheStoredRights() {
    byte[] step =
        NamedMachines.request(AccessMachine.NAME, AccessMachine.advance("access/shop", 0));
    var transaction =
        new StoreTransaction(
            new KvMutation.Txn(List.of(), List.of(), List.of()),
            List.of(new StoreTransaction.Step(step, new byte[0])));
    var call = store().port().submit(StorePort.KEYS, KvMessages.TRANSACTIONS.encode(transaction));
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        ErrorCode.of(assertThrows(ExecutionException.class, call::get).getCause()));
  }

  @Test
  void listsAndWatchesSkipTheKeysBetweenTwoRights() throws Exception {
    AdminClient team =
        client(owner.post("/v1/access", "name", "gaps", "read", "k/a", "read", "k/c"));
    try (AdminClient.Events watch = team.stream("/v1/kv/watch", "prefix", "k/")) {
      assertTrue(next(watch).contains("begin"));
      for (String key : List.of("k/b", "k/a", "k/d", "k/c")) {
        agent.node().keyValues().put(key, "v");
      }
      assertTrue(next(watch).contains("k/a"));
      assertTrue(next(watch).contains("k/c"));
    }
    assertEquals(List.of("k/a", "k/c"), keys(team.get("/v1/kv/list", "prefix", "k/")));
    JsonObject first = team.get("/v1/kv/list", "prefix", "k/", "limit", 1);
    assertEquals(List.of("k/a"), keys(first));
    assertTrue(first.flag("more"));
    JsonObject last = team.get("/v1/kv/list", "prefix", "k/", "after", "k/a", "limit", 1);
    assertEquals(List.of("k/c"), keys(last));
    assertFalse(last.flag("more"));
    assertEquals(List.of(), keys(team.get("/v1/kv/list", "prefix", "k/", "after", "k/c~~~~")));
    assertEquals(List.of(), keys(team.get("/v1/kv/list", "prefix", "k/", "after", "k/d")));
  }

  private static List<String> keys(JsonObject page) throws IOException {
    return page.list("keys").stream().map(each -> String.valueOf(each.get("key"))).toList();
  }

  @Test
  void aRevocationEndsWatchesAndWaits() throws Exception {
    AdminClient team = granted("gone", "gone");
    var take = new FutureTask<>(() -> team.post("/v1/queue/take", "queue", "gone", "wait", 20_000));
    try (AdminClient.Events watch = team.stream("/v1/kv/watch", "prefix", "gone")) {
      Thread.startVirtualThread(take);
      assertTrue(next(watch).contains("begin"));

      owner.delete("/v1/access", "name", "gone");
      agent.node().keyValues().put("gone", "secret");
      owner.send("POST", "/v1/queue/put", utf8("secret"), "queue", "gone");

      assertThrows(IOException.class, () -> next(watch));
    }
    var refused =
        (AdminClient.Refused) assertThrows(ExecutionException.class, take::get).getCause();
    assertTrue(refused.status() == FORBIDDEN || refused.status() == 401, refused::toString);
  }

  @Test
  void aWaitEndsWhenItsTokenExpires() throws Exception {
    AdminClient team =
        client(owner.post("/v1/access", "name", "t", "write", "t", "expires", 2_000));
    long begun = System.nanoTime();

    assertForbidden(() -> team.post("/v1/queue/take", "queue", "t", "wait", 8_000));
    assertTrue(System.nanoTime() - begun < 3_000_000_000L);
  }

  @Test
  void aLeaseObeysItsHolderOnlyWhileItMayWriteAllKeys() throws Exception {
    AdminClient before =
        client(owner.post("/v1/access", "name", "t", "write", "a/", "write", "z/"));
    long kept = Long.parseLong(before.post("/v1/lease", "ttl", 60_000).exact("leaseText"));
    long lost = Long.parseLong(before.post("/v1/lease", "ttl", 60_000).exact("leaseText"));
    before.send("PUT", "/v1/kv", utf8("1"), "key", "a/kept", "lease", kept);
    before.send("PUT", "/v1/kv", utf8("1"), "key", "z/lost", "lease", lost);
    var keys = store().sharedKeyValues();
    for (int part = 0; part < 10; part++) { // The lost key is on the second page.
      List<KvOp> puts = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        puts.add(new KvOp.Put(utf8("a/" + part + "/" + i), utf8("1"), lost));
      }
      keys.store().execute(new KvMutation.Txn(List.of(), puts, List.of())).get();
    }

    AdminClient after = granted("t", "a/");
    after.post("/v1/lease/keep-alive", "lease", kept);
    assertForbidden(() -> after.post("/v1/lease/keep-alive", "lease", lost));
    assertForbidden(() -> after.post("/v1/lease/revoke", "lease", lost));
    assertForbidden(() -> after.post("/v1/coordinator/keep-alive", "lease", lost));
    byte[] part = KvMessages.MUTATIONS.encode(new KvMutation.EndLeasePart(lost, 0, 2_000));
    assertForbidden(() -> after.send("POST", RemoteApi.EXECUTE.path(), part));
    try (DcoreClient client = javaClient(after)) {
      assertForbidden(() -> client.keyValues().bytes().revokeLease(lost).get());
      assertEquals(1, client.keyValues().bytes().revokeLease(kept).get().keys());
    }
    assertEquals(1_001, keys.store().leaseKeys(lost).get().size());
  }

  @Test
  void onlyAWriterOfAVertxClusterReadsTheKeyOfItsBus() throws Exception {
    String key = "dcore/vertx/shop/bus-key";
    owner.send("PUT", "/v1/kv", utf8("secret"), "key", key);
    owner.send("PUT", "/v1/kv", utf8("public"), "key", "dcore/vertx0");
    assertEquals("secret", granted("writer", "shop/").get("/v1/kv", "key", key).text("value"));
    AdminClient team = client(owner.post("/v1/access", "name", "a", "read", "shop/"));
    assertForbidden(() -> team.get("/v1/kv", "key", key));

    AdminClient reader = client(owner.post("/v1/access", "name", "b", "role", "read"));
    assertForbidden(() -> reader.get("/v1/kv", "key", key));
    String listed = reader.get("/v1/kv/list", "prefix", "dcore/").toString();
    assertTrue(listed.contains("public") && !listed.contains("bus-key"), listed);
    try (var changes = reader.stream("/v1/kv/watch", "prefix", "dcore/v", "from", 1)) {
      String watched = next(changes) + next(changes);
      assertTrue(watched.contains("public") && !watched.contains("bus-key"), watched);
    }
    try (DcoreClient client = javaClient(reader)) {
      assertForbidden(() -> client.keyValues().bytes().get(utf8(key)).get());
      assertEquals(1, client.keyValues().list("dcore/v").size());
    }
  }

  @Test
  void aDashboardTokenNeverExceedsItsMakers() throws Exception {
    JsonObject grant =
        owner.post("/v1/access", "name", "bob", "role", "operate", "expires", 60_000);
    AdminClient bob = client(grant);
    assertForbidden(() -> bob.post("/v1/access/dashboard", "role", "administer"));
    Executable useless = () -> bob.post("/v1/access/dashboard", "role", "metrics");
    assertEquals(400, assertThrows(AdminClient.Refused.class, useless).status());
    JsonObject derived = bob.post("/v1/access/dashboard");
    assertEquals(grant.exact("ends"), derived.exact("ends"));
    assertEquals("bob", passes().ofToken(derived.exact("token")).orElseThrow().name());
    AdminClient page = client(derived);
    page.send("PUT", "/v1/kv", utf8("1"), "key", "a");
    assertForbidden(() -> page.post("/v1/access/dashboard"));

    store().port().submit(AccessMachine.NAME, AccessMachine.advance("access/bob", 1)).get();
    assertForbidden(() -> page.get("/v1/kv", "key", "a"));
    owner.post("/v1/access", "name", "bob", "role", "operate");
    assertTrue(passes().ofToken(derived.exact("token")).isEmpty());
  }

  @Test
  void aHoldersDashboardTokensAreBounded() throws Exception {
    AdminClient bob = client(owner.post("/v1/access", "name", "bob", "role", "read"));
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i < 18; i++) {
      tokens.add(bob.post("/v1/access/dashboard").exact("token"));
    }

    assertEquals(
        tokens.subList(2, 18),
        tokens.stream().filter(each -> passes().ofToken(each).isPresent()).toList());
  }

  @Test
  void aRevocationEndsDerivedTokensAndReportsWhatRemains() throws Exception {
    AdminClient alice = client(owner.post("/v1/access", "name", "alice", "role", "administer"));
    String ofRelease04 =
        alice
            .post("/v1/access", "name", "dashboard-0123abcd", "role", "read", "expires", 43_200_000)
            .exact("token");

    String answer = owner.delete("/v1/access", "name", "alice").toString();

    assertTrue(passes().ofToken(ofRelease04).isEmpty());
    assertTrue(answer.contains("any access that alice granted to others remains valid"), answer);
    assertFalse(owner.delete("/v1/access", "name", "shop").toString().contains("remains valid"));
  }

  @Test
  void anAdministratorWhomOnlyTheStoreKnowsAsRevokedCreatesNoCredential() throws Exception {
    AdminClient alice = client(owner.post("/v1/access", "name", "alice", "role", "administer"));
    store().port().submit(AccessMachine.NAME, AccessMachine.advance("access/alice", 1)).get();

    assertForbidden(() -> alice.post("/v1/access", "name", "alice", "role", "administer"));
    assertForbidden(() -> alice.post("/v1/tokens", "expires", 60_000));
    assertForbidden(() -> alice.delete("/v1/access", "name", "shop"));
  }

  @Test
  void aRefusedGrantLeavesCertificatesAloneAndAFullClusterStillRevokes() throws Exception {
    String prefix = "p".repeat(970);
    List<String> names = new ArrayList<>();
    Exception refused =
        assertThrows(
            AdminClient.Refused.class,
            () -> {
              while (names.size() < 300) {
                names.add("t" + names.size());
                owner.post(
                    "/v1/access",
                    "name",
                    names.getLast(),
                    "write",
                    prefix,
                    "write",
                    prefix + 1,
                    "read",
                    prefix + 2,
                    "read",
                    prefix + 3);
              }
            });
    assertTrue(refused.getMessage().contains("tokens and keys can have"), refused::getMessage);

    byte[] guard = AccessMachine.guard(List.of(Passes.unnamed(names.getLast())));
    assertEquals(
        0, store().homeReplica().ask(guard, ReadLevel.LINEARIZABLE, PATIENCE).get().length);
    assertTrue(passes().ofCertificate(names.getLast()).isEmpty());
    owner.delete("/v1/access", "name", "t100");
  }

  @Test
  void aGrantWarnsOfPrefixesThatAreProbablyMistyped() throws IOException {
    for (String prefix : List.of("queue:a/", "Queues:a/", "a/,b/", "a/ b/", "queues: a/")) {
      assertTrue(
          owner
              .post("/v1/access", "name", "t", "write", prefix)
              .toString()
              .contains("is treated as a single name prefix"),
          prefix);
    }
    for (String prefix : List.of("queues:a/", "all:queue:a/", "a/b:c", "keys:user:")) {
      assertFalse(
          owner.post("/v1/access", "name", "t", "write", prefix).containsKey("warnings"), prefix);
    }
  }

  private Passes passes() {
    return SecurityFeature.of(MemberNode.of(agent.node()).features()).passes();
  }

  // ------------------------------------------------------------------------------ the Java client

  @Test
  void theWalkHasEveryKindOfCallAndRequest() {
    List<RawCalls.Sample> all = RawCalls.of("any", 1);
    Set<CallFrames.Kind> kinds = EnumSet.of(CallFrames.Kind.FENCE, CallFrames.Kind.UNKNOWN);
    all.forEach(each -> kinds.add(each.call().kind()));
    assertEquals(EnumSet.allOf(CallFrames.Kind.class), kinds);
    List<Class<?>> missing =
        Stream.of(
                KvMutation.class,
                KvOp.class,
                KvQuery.class,
                QueueCommand.class,
                QueueCommand.ByWorker.class,
                QueueQuestion.class,
                TopicCommand.class,
                TopicQuestion.class)
            .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
            .filter(type -> all.stream().noneMatch(each -> type.isInstance(each.request())))
            .toList();
    assertEquals(List.of(), missing);
  }

  @Test
  void anotherTeamsClientSeesAndChangesNothing() throws Exception {
    List<String> before = shopsThings();
    assertDenied(
        granted("rival", "rival"),
        RawCalls.of("shop", shopsLease),
        each -> !(each.request() instanceof KvQuery.Leases));
    assertEquals(before, shopsThings());
    List<JsonObject> lines = audit("rival");
    assertEquals(RawCalls.of("shop", shopsLease).size() - 1, lines.size());
    lines.forEach(
        each -> assertTrue(each.toString().contains("PERMISSION_DENIED"), each::toString));
  }

  private List<JsonObject> audit(String who) throws IOException {
    return owner.get("/v1/audit", "who", who, "lines", 1_000).list("lines");
  }

  @Test
  void aClientMaySendEveryCallAboutItsOwnNames() throws Exception {
    AdminClient team = granted("post", "post");
    assertDenied(team, RawCalls.of("post", fill(team, "post")), RawCalls.Sample::needsRole);
  }

  @Test
  void aClientWithARightToReadChangesNothing() throws Exception {
    assertDenied(
        client(owner.post("/v1/access", "name", "viewer", "read", "shop")),
        RawCalls.of("shop", shopsLease),
        each -> !each.reads() || each.needsRole());
  }

  @Test
  void theStoreRefusesTheCallsOfAWithdrawnClient() throws Exception {
    AdminClient team = granted("slow", "slow");
    long lease = fill(team, "slow");
    store().port().submit(AccessMachine.NAME, AccessMachine.advance("access/slow", 0)).get();
    assertDenied(
        team, RawCalls.of("slow", lease), each -> each.call().kind() != CallFrames.Kind.NOTICE);
  }

  /// Sends each call on a client's stream, and asserts that exactly the calls matching `denied` are
  /// denied.
  private static void assertDenied(
      AdminClient team, List<RawCalls.Sample> samples, Predicate<RawCalls.Sample> denied) {
    try (Remote remote = new Remote(List.of(team), () -> List.of(team), Scheduler.SYSTEM)) {
      List<String> wrong = new ArrayList<>();
      for (RawCalls.Sample each : samples) {
        Throwable failure = remote.send(each.call(), PATIENCE).handle((_, why) -> why).join();
        if (denied.test(each)
            != (failure != null && ErrorCode.of(failure) == ErrorCode.PERMISSION_DENIED)) {
          wrong.add(each + ": " + failure);
        }
      }
      assertEquals(List.of(), wrong);
    }
  }

  /// Its own listing shows only its keys, but the commit's outcome would tell it about the others.
  @Test
  void aTransactionListsOnlyAPrefixThatItMayReadInFull() throws Exception {
    try (DcoreClient client = javaClient(granted("shoe", "shoe"))) {
      client.keyValues().put("shoe/1", "own");

      assertEquals(1, client.keyValues().transact(tx -> tx.list("shoe")).size());
      assertForbidden(() -> client.keyValues().transact(tx -> tx.list("sho")));
    }
  }

  @Test
  void aClientAttachesNoKeyToAnotherTeamsLease() throws Exception {
    try (DcoreClient client = javaClient(granted("thief", "thief"))) {
      KeyValues keys = client.keyValues().bytes();
      byte[] key = utf8("thief");
      long revision = keys.put(key, key, Duration.ofHours(1)).get().revision();
      KvOp put = new KvOp.Put(key, key, shopsLease);
      for (long required : List.of(0L, revision, Long.MAX_VALUE)) {
        var compares = List.of(KvCompare.revisionIs(key, required));
        assertForbidden(
            () -> keys.transact(new KvMutation.Txn(compares, List.of(put), List.of())).get());
      }
      assertForbidden(() -> keys.put(key, key, shopsLease).get());
      assertForbidden(() -> keys.keepAlive(shopsLease).get());
      assertEquals(
          List.of(),
          ((KvAnswer.Leases)
                  keys.store().ask(new KvQuery.Leases(0, 1_000), ReadLevel.LINEARIZABLE).get())
              .leases());

      // The team does not own the lease that a TTL creates either, but its key may stay attached.
      assertTrue(keys.compareAndSet(key, key, utf8("new")).get().succeeded());
      assertEquals(revision, keys.get(key).get().orElseThrow().lease());
    }
  }

  @Test
  void aClientUsesItsHandlesWithinItsRights() throws Exception {
    try (DcoreClient client = javaClient(granted("web", "web"))) {
      use(client, "web").forEach(Assertions::assertDoesNotThrow);
      use(client, "shop").forEach(TeamsTest::assertForbidden);

      assertEquals(List.of("web"), client.services().services());
      assertEquals(
          List.of("web"),
          client.configuration().list().stream().map(Configuration.Version::key).toList());
      assertFalse(client.keyValues().list("").toString().contains("shop"));
      var _ = client.queue("web", String.class).put("x", JobOptions.DEFAULT.withKey("a")).get();
    }
    assertTrue(audit("web").toString().contains("queue.put"));
    assertFalse(audit("web").toString().contains("keyedput"));
  }

  private static List<Executable> use(DcoreClient client, String name) {
    return List.of(
        () -> client.keyValues().put(name, "value"),
        () -> client.keyValues().watch(name).close(),
        () -> {
          try (KeptLease lease = client.keyValues().lease(Duration.ofHours(1))) {
            client.keyValues().put(name, "leased", lease);
            client
                .keyValues()
                .bytes()
                .keepAlive(client.keyValues().bytes().get(utf8(name)).get().orElseThrow().lease())
                .get();
          }
        },
        () ->
            client
                .keyValues()
                .transact(
                    transaction -> {
                      client.queue(name, String.class).putIn(transaction, "job");
                      client.durableTopic(name, String.class).publishIn(transaction, "message");
                      return true;
                    }),
        () -> client.queue(name, String.class).take(1, PATIENCE, PATIENCE).get(),
        () -> client.locks().lock(name).acquire(PATIENCE).close(),
        () -> {
          var lock = client.locks().lock(name).asJavaLock();
          try {
            assertTrue(lock.tryLock(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            lock.unlock();
          } catch (IllegalStateException e) {
            throw new ExecutionException(e.getCause());
          }
        },
        () -> client.locks().election(name).lead(PATIENCE).close(),
        () -> client.locks().semaphore(name, 2).acquire(PATIENCE).close(),
        () -> client.locks().barrier(name, 1).await(PATIENCE),
        () -> client.locks().counter(name).add(1),
        () -> client.locks().group(name).announce(Map.of()),
        () -> client.queue(name, String.class).put("job").get(),
        () -> client.durableTopic(name, String.class).publish("message").get(),
        () -> client.configuration().set(name, utf8("value")),
        () -> client.crdts().counter(name).add(1),
        () -> client.services().register(name, 1, () -> true));
  }

  @Test
  void aClientFollowsASettingThatItMayOnlyRead() throws Exception {
    for (AdminClient team :
        List.of(
            client(owner.post("/v1/access", "name", "follower", "read", "shop")),
            client(
                owner.post("/v1/access", "name", "writer", "read", "shop", "write", "writer")))) {
      try (DcoreClient client = javaClient(team)) {
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        Setting<String> setting = client.configuration().setting("shop", String.class, "default");
        var _ = setting.onChange(values::add);
        assertEquals("shop secret", setting.get());
        assertEquals("shop secret", values.take());

        Setting<String> foreign = client.configuration().setting("other", String.class, "default");
        assertThrows(IllegalStateException.class, foreign::get);
        assertEquals("this token may not read it", foreign.problem());
      }
    }
  }

  @Test
  void aClientsWatchSkipsTheKeysBetweenTwoRights() throws Exception {
    var granted = owner.post("/v1/access", "name", "skips", "read", "w/a", "read", "w/c");
    try (DcoreClient client = javaClient(client(granted))) {
      long first = agent.node().keyValues().bytes().put(utf8("w/b"), utf8("v")).get().revision();
      long second = agent.node().keyValues().bytes().put(utf8("w/c"), utf8("v")).get().revision();
      KvStore keys = client.keyValues().bytes().store();
      KvWatch watch = new KvWatch(KeyRange.ofPrefix(utf8("w/")), first);
      for (var opened : List.of(keys.watch(watch), keys.watchBriefly(watch))) {
        assertEquals(second, opened.get().next().get().getFirst().revision());
      }
    }
  }

  @Test
  void aHiddenChangeDoesNotDelayTheOneBeforeIt() throws Exception {
    AdminClient team =
        client(owner.post("/v1/access", "name", "prompt", "read", "h/a", "read", "h/c"));
    long shown = agent.node().keyValues().bytes().put(utf8("h/a"), utf8("v")).get().revision();
    agent.node().keyValues().put("h/b", "v");

    try (var watch = team.stream("/v1/kv/watch", "prefix", "h/", "from", shown)) {
      long begun = Simulated.nanos();
      assertTrue((next(watch) + next(watch)).contains("h/a"));
      assertTrue(Simulated.nanos() - begun < 1_000_000_000);
    }
  }

  /// The last watch is so far behind that it has left the stream.
  @Test
  void aRevocationEndsAllWatchesThatShareAStream() throws Exception {
    var keys = agent.node().keyValues().bytes();
    try (DcoreClient client = javaClient(granted("twins", "twins"))) {
      KvWatch range = new KvWatch(KeyRange.ofPrefix(utf8("twins")), 0);
      List<KeyWatch> watches = new ArrayList<>();
      while (watches.size() < 3) {
        watches.add(client.keyValues().bytes().watch(range).get());
      }
      long allowed = 0;
      for (int i = 0; i < 40; i++) {
        allowed = keys.put(utf8("twins"), new byte[10_000]).get().revision();
        for (KeyWatch each : watches.subList(0, i == 0 ? 3 : 2)) {
          assertEquals(allowed, each.next(PATIENCE).orElseThrow().revision());
        }
      }

      owner.delete("/v1/access", "name", "twins");
      var _ = keys.put(utf8("twins"), utf8("secret")).get();

      for (KeyWatch each : watches) {
        for (var next = each.poll(PATIENCE); next != null; next = each.poll(PATIENCE)) {
          assertTrue(next.revision() <= allowed);
        }
        assertTrue(each.isClosed());
      }
    }
  }

  @Test
  void aRevocationEndsAClientsWatchAndItsWaitForALock() throws Exception {
    try (DcoreClient client = javaClient(granted("past", "past"));
        Grant _ = agent.node().locks().lock("past").acquire(PATIENCE)) {
      KvStore.Notices queued =
          client
              .keyValues()
              .bytes()
              .store()
              .watch(new KvWatch(KeyRange.ofPrefix(utf8("dcore/lock/past")), 0))
              .get();
      var wait = new FutureTask<>(() -> client.locks().lock("past").acquire(PATIENCE));
      Thread.startVirtualThread(wait);
      queued.next().get();

      owner.delete("/v1/access", "name", "past");

      assertThrows(ExecutionException.class, () -> queued.next().get());
      assertEquals(
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.of(assertThrows(ExecutionException.class, wait::get)));
    }
  }

  @Test
  void aRegistrationCannotSpeakForAnotherService() throws Exception {
    var forged =
        new Registration(
            "shop", new Address("127.0.0.1", 2), List.of(), "nobody", "", 1_000_000_000L);
    try (DcoreClient client = javaClient(granted("forger", "forger"))) {
      client
          .keyValues()
          .bytes()
          .put(
              utf8("dcore/service/forger/at/127.0.0.1:2"),
              CatalogueKeys.REGISTRATIONS.encode(forged))
          .get();
      assertEquals(List.of(), client.services().services());
    }
  }

  private static void assertForbidden(Executable call) {
    Exception failure = assertThrows(Exception.class, call);
    assertEquals(ErrorCode.PERMISSION_DENIED, ErrorCode.of(failure), failure::toString);
  }

  private static DcoreClient javaClient(AdminClient team) throws IOException {
    return DcoreClient.of(() -> List.of(team));
  }

  private static String next(AdminClient.Events events) throws IOException {
    return String.valueOf(events.next(System.nanoTime() + PATIENCE.toNanos()));
  }

  private List<Endpoint<?, ?>> byName() {
    return endpoints.stream()
        .filter(each -> each.need().byName() != null && !each.need().byName().text().equals("any"))
        .toList();
  }

  private StoreFeature store() {
    return MemberNode.of(agent.node()).features().stream()
        .filter(StoreFeature.class::isInstance)
        .map(StoreFeature.class::cast)
        .findFirst()
        .orElseThrow();
  }

  private AdminClient granted(String name, String prefix) throws IOException {
    return client(owner.post("/v1/access", "name", name, "write", prefix));
  }

  private AdminClient client(JsonObject granted) throws IOException {
    var trust = Trust.in(authority.resolve(Trust.FILE));
    return new AdminClient("n1", owner.address(), granted.exact("token"), trust);
  }

  /// Calls an operation, passing `name` wherever it takes a name.
  private Outcome call(AdminClient client, Endpoint<?, ?> endpoint, String name, long lease)
      throws IOException {
    JsonObject operation =
        paths.object(endpoint.path()).object(endpoint.method().toLowerCase(Locale.ROOT));
    List<Object> query = new ArrayList<>();
    for (JsonObject each :
        operation.containsKey("parameters")
            ? operation.list("parameters")
            : List.<JsonObject>of()) {
      String parameter = each.exact("name");
      boolean required =
          Boolean.TRUE.equals(each.get("required")) || ALWAYS_GIVEN.contains(parameter);
      if (required && each.exact("in").equals("query")) {
        query.add(parameter);
        query.add(
            parameter.equals("lease") ? lease : value(parameter, each.object("schema"), name));
      }
    }
    if (endpoint.isBodyStreamed()) {
      return new Outcome(200, ""); // Each call on the stream is walked by itself.
    }
    String path = endpoint.path().replaceFirst("\\{.*", name);
    try {
      if (!endpoint.method().equals("GET")) {
        byte[] body = body(endpoint, name);
        return new Outcome(200, "" + client.send(endpoint.method(), path, body, query.toArray()));
      }
      try (AdminClient.Events lines = client.stream(path, query.toArray())) {
        // This is the only stream that sends no initial line.
        return new Outcome(200, path.endsWith("/crdt/watch") ? "" : next(lines));
      }
    } catch (AdminClient.Refused e) {
      return new Outcome(e.status(), String.valueOf(e.getMessage()));
    }
  }

  private static byte[] body(Endpoint<?, ?> endpoint, String name) {
    return switch (endpoint.path()) {
      case "/v1/coordinator/execute" ->
          KvMessages.MUTATIONS.encode(new KvOp.Put(utf8(name), utf8("new")));
      case "/v1/coordinator/ask" -> KvMessages.QUERIES.encode(new KvQuery.Get(utf8(name), 0));
      default -> utf8("{\"edits\":[]}");
    };
  }

  private static Object value(String parameter, JsonObject schema, String name) throws IOException {
    if (schema.get("enum") instanceof List<?> choices) {
      return choices.getFirst();
    }
    if (List.of("integer", "number").contains(schema.exact("type"))) {
      return schema.get("minimum") instanceof Number least ? Math.max(1, least.longValue()) : 1;
    }
    return switch (parameter) {
      case "receipt" -> "1-1";
      case "to" -> "n1";
      case "watch" -> WatchMessages.WATCHES.encode(new KvWatch(KeyRange.ofPrefix(utf8(name)), 0));
      default -> name;
    };
  }
}
