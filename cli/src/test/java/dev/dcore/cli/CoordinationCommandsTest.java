package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.Output;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.resources.Resource;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Configuration;
import dev.dcore.node.Node;
import dev.dcore.node.ScheduledTask;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.base.process.Processes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the commands for locks, elections and coordinator data on an agent that is the only voter.
@Tag("real-time")
class CoordinationCommandsTest {
  @TempDir private static Path directory;
  private static Path home = Path.of("");
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    home = directory.resolve("n1");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").voters(), home, any);
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  @Needs("posix")
  void theExitCodeOfTheCommandIsPassedOnAndItKnowsItsToken() throws Exception {
    Path file = directory.resolve("token");
    String script = "echo $DCORE_FENCING_TOKEN > " + file + "; exit 7";
    assertEquals(7, run("lock", "a", "--", "sh", "-c", script).exitCode());
    long first = Long.parseLong(Files.readString(file).strip());
    assertEquals(7, run("elect", "a", "--", "sh", "-c", script).exitCode());
    assertEquals(7, run("lock", "a", "--", "sh", "-c", script).exitCode());
    assertTrue(Long.parseLong(Files.readString(file).strip()) > first);
  }

  @Test
  @Needs("posix")
  void anHttpWriteUnderAnInheritedGrantNeedsThatGrant() throws Exception {
    Path file = directory.resolve("grants");
    run("lock", "g", "--", "sh", "-c", "printf %s $DCORE_GRANTS > " + file).succeeded();
    String released = Files.readString(file);
    for (String target :
        List.of("kv?key=late", "queue/put?queue=late", "topic/publish?topic=late")) {
      assertTrue(write(target, released).contains("LOCK_LOST"), target);
    }
    assertTrue(write("kv?key=late", "nonsense").contains("INVALID_ARGUMENT"));
    assertEquals(Optional.empty(), agent.node().keyValues().get("late"));

    String ofAnotherCluster = "abc" + released.substring(released.indexOf('.'));
    var _ = write("kv?key=late", ofAnotherCluster);
    assertTrue(agent.node().keyValues().delete("late"));
  }

  private static String write(String target, String grants) throws Exception {
    AdminClient admin = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + admin.address() + "/v1/" + target))
            .header("Authorization", "Bearer " + admin.token())
            .header("Dcore-Grants", grants)
            .method(target.startsWith("kv") ? "PUT" : "POST", BodyPublishers.ofString("1"))
            .build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request, BodyHandlers.ofString()).body();
    }
  }

  @Test
  @Needs("posix")
  void aWaiterEndsQuietlyOnASignalAndACommandEndsWithItsKilledHolder() throws Exception {
    String at = "--data-dir=" + home;
    Process holder =
        ChildCommand.start("lock", at, "k", "--", "sh", "-c", "echo held; sleep 600; true");
    try {
      assertEquals("held", holder.inputReader().readLine());
      Process waiter = ChildCommand.start("lock", at, "k", "--", "true");
      try {
        Dcore.await(
            "it waits",
            Duration.ofMinutes(1),
            () -> run("lock", "k", "--show").out().lines().count() == 3);
      } finally {
        waiter.toHandle().destroy();
      }
      assertEquals("", waiter.errorReader().readAllAsString());
      assertEquals(130, waiter.waitFor());
    } finally {
      ChildCommand.killAndAwaitDescendants(holder);
      // Other tests count the keys that have a lease.
      for (String key : agent.node().keyValues().list("dcore/lock/k").keySet()) {
        agent.node().keyValues().delete(key);
      }
    }
    assertEquals("no holder\n", run("lock", "k", "--show").out());
  }

  @Test
  @Needs("posix")
  void aCommandThatFailsByItselfMayLeaveADaemon() throws Exception {
    Path pid = directory.resolve("daemon");
    String script = "sleep 60 >/dev/null 2>&1 & echo $! >$0; exit 255";
    assertEquals(255, run("lock", "d", "--", "sh", "-c", script, pid.toString()).exitCode());

    ProcessHandle daemon =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    assertFalse(Processes.isZombie(daemon.pid()));
    assertTrue(daemon.destroy());
  }

  @Test
  @Needs("posix")
  void aCommandCannotTakeALockThatAProgramHolds() throws Exception {
    try (LinearizableStore store = DcoreClient.connect(home).coordination("holder");
        Grant grant = store.lock("b").acquire(Duration.ofSeconds(10))) {
      run("lock", "b", "--wait", "0", "--", "true").is(1, "b was not granted in time");
      Dcore.Ended shown = run("lock", "b", "--show");
      assertTrue(shown.out().contains("\n" + grant.fencingToken() + " "), shown::out);
      assertEquals(0, run("lock", "b", "--permits", "2", "--wait", "0", "--", "true").exitCode());
      String apart = run("lock", "b", "--permits", "2", "--show").out();
      assertTrue(apart.startsWith("held without --permits:\n"), apart);
    }
    assertEquals("no holder\n", run("lock", "b", "--show").out());
  }

  @Test
  void doctorAndTheMetricsReportSchedulesThatNeedAttention() throws Exception {
    var keys = agent.node().keyValues();
    String times = " 2020-05-02T03:00:00Z 2020-05-02T03:00:07Z 7 web";
    ScheduledTask failing =
        _ -> {
          throw new IOException("the database is down");
        };
    WorkerGroup group = new WorkerGroup();
    try (group) {
      keys.put("dcore/scheduled-run/cut", "running" + times);
      keys.put("dcore/scheduled-run/early", "succeeded" + times.replace("2020", "2999"));
      keys.put("dcore/scheduled-run/retired", "succeeded" + times);
      keys.put("dcore/scheduled-run/" + "x".repeat(300), "not a schedule");
      // The latest tick was missed, so it runs at once.
      keys.put("dcore/scheduled/report", "2020-01-01T00:00:00Z");
      try (var changes = keys.watch("dcore/scheduled-run/report")) {
        group.collect(() -> agent.node().schedule("report", "@yearly", ZoneOffset.UTC, failing));
        group.start();
        while (!keys.get("dcore/scheduled-run/report").orElse("").startsWith("failed")) {
          assertNotNull(changes.poll(PATIENCE));
        }
      }
      String said = run("doctor").out();
      assertTrue(said.matches("(?s).*run of report, at \\S+ on n1, has failed.*"), said);
      assertTrue(said.contains("run of cut, at 2020-05-02T03:00:00Z on web, was cut off"), said);
      assertTrue(said.contains("delete the key dcore/scheduled/early"), said);
      assertTrue(said.contains("no instance runs retired"), said);
      assertTrue(said.contains("delete the key dcore/scheduled-run/cut"), said);
      ByteArrayOutputStream metrics = new ByteArrayOutputStream();
      AdminClient.of(agent.facts(), home).copy("/metrics", metrics);
      var samples = Sample.parse(metrics.toString(StandardCharsets.UTF_8));
      assertEquals(1, Alert.SCHEDULE_FAILED.worst(samples).orElseThrow());
    } finally {
      run("kv", "delete", "--prefix", "dcore/scheduled-run/");
    }
  }

  @Test
  void schedulesShowsTheLeaderAndTheLastRunOfEachMethod() throws Exception {
    var keys = agent.node().keyValues();
    String times = " 2030-05-02T03:00:00.004Z 2030-05-02T03:00:07.5Z ";
    assertEquals("no schedules found\n", run("schedules").out());
    try (LinearizableStore store = DcoreClient.connect(home).coordination("web 1");
        Grant grant = store.election("scheduled/shop/a.busy").lead(Duration.ofMinutes(1))) {
      String running = "running" + times + grant.fencingToken() + " web 1";
      keys.put("dcore/scheduled-run/shop/a.busy", running);
      keys.put("dcore/scheduled-run/shop/b.crashed", running);
      keys.put("dcore/scheduled-run/shop/c.done", "failed" + times + "7 web 2");
      keys.put("dcore/scheduled-run/shop/d.new", "none" + times + "7 web 2");
      assertEquals(
          """
          NAME            LEADER  LAST RAN ON  BEGAN                 ENDED                 STATE
          shop/a.busy     web 1   web 1        2030-05-02T03:00:00Z  -                     running
          shop/b.crashed  -       web 1        2030-05-02T03:00:00Z  -                     unknown
          shop/c.done     -       web 2        2030-05-02T03:00:00Z  2030-05-02T03:00:07Z  failed
          shop/d.new      -       -            -                     -                     not run yet
          """,
          run("schedules").out());
      String json = run("schedules", "--json").out();
      assertTrue(json.contains("\"ended\" : \"2030-05-02T03:00:07.5Z\""), json);
    } finally {
      run("kv", "delete", "--prefix", "dcore/scheduled-run/");
    }
  }

  @Test
  void aClientAddsToACounterInOneCommand() throws Exception {
    try (LinearizableStore store = DcoreClient.connect(home).coordination("adder")) {
      byte[] key = "dcore/counter/c".getBytes(StandardCharsets.UTF_8);
      assertEquals(OptionalLong.of(Long.MAX_VALUE), store.store().add(key, Long.MAX_VALUE).get());
      assertEquals(OptionalLong.empty(), store.store().add(key, 1).get());
      assertEquals(Long.MAX_VALUE - 1, store.counter("c").add(-1));
    }
  }

  @Test
  void anotherNumberOfPermitsThanTheHoldersHaveIsRefused() throws Exception {
    try (LinearizableStore store = DcoreClient.connect(home).coordination("holder");
        Grant _ = store.semaphore("p", 1).acquire(Duration.ofSeconds(10))) {
      run("lock", "p", "--permits", "2", "--", "true").is(2, "p with 1 permits, not 2");
      String shown = run("lock", "p", "--show").out();
      assertTrue(shown.startsWith("held with --permits:\n") && shown.contains("holder"), shown);
    }
  }

  @Test
  void aListOfLargeValuesIsCutAndAFullConfigurationRefusesMore() throws Exception {
    Path own = directory.resolve("full");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent full = Agent.start(Node.builder().name("full").voters(), own, any)) {
      Configuration configuration = full.node().configuration();
      byte[] large = "\u00e9".repeat(256 << 10).getBytes(StandardCharsets.UTF_8);
      for (int i = 0; i < 128; i++) {
        var _ = configuration.set("large" + i, large);
      }
      KvStoreFailed refused =
          assertThrows(KvStoreFailed.class, () -> configuration.set("more", large));
      assertEquals(ErrorCode.STORE_FULL, refused.code(), refused::toString);
      var _ = configuration.set("small", new byte[1]);

      String listed =
          CommandLineTest.run("config", "list", "--json", "--data-dir", own.toString()).out();
      List<JsonObject> keys = JsonObject.parse(listed).list("keys");
      assertEquals(129, keys.size());
      assertFalse(keys.getFirst().flag("cut"));
      assertEquals("\u00e9".repeat(128), keys.get(100).text("value"));
      assertTrue(keys.get(100).flag("cut"));
    }
  }

  @Test
  void aLockNeedsACommandAndALegalName() {
    run("lock", "c").is(2, "name a command to run");
    run("lock", "", "--", "true").is(2, "the name must have 1 to 200 characters");
    run("lock", "c", "ls", "--show").is(2, "--show cannot be combined with a command");
    run("lock", "c", "--read", "--permits", "2", "--", "true").is(2, "cannot be combined");
    run("lock", "c", "--", "/nonexistent").is(1, "the command cannot be run");
  }

  @Test
  void onlyACompleteExportIsImported() throws Exception {
    byte[] raw = {0, (byte) 0xFF};
    agent.node().keyValues().bytes().put(raw, raw).get();
    assertEquals(0, run("kv", "put", "leased", "1", "--ttl", "1h").exitCode());
    Path file = directory.resolve("all.export");
    String said = run("coordinator", "export", file.toString()).out();
    // An agent that has hosted a resource also has a leased key.
    boolean hosts = run("kv", "list", "dcore/resource/host/").succeeded().out().contains("/host/");
    assertTrue(said.contains("skipped " + (hosts ? 2 : 1)), said);
    assertTrue(said.contains("a lease or a time to live"), said);
    assertTrue(said.contains("queues, topics"), said);
    agent.node().keyValues().bytes().delete(raw).get();

    List<String> lines = Files.readAllLines(file);
    Path part = Files.write(directory.resolve("part"), lines.subList(0, lines.size() - 1));
    run("coordinator", "import", part.toString()).is(1, "it is truncated");
    Path other = Files.writeString(directory.resolve("other"), "hello\n");
    run("coordinator", "import", directory.toString()).is(1, "it is not a regular file");
    run("coordinator", "export", directory + "/none/x").is(1, "there is no directory for");
    run("coordinator", "import", other.toString()).is(1, "it is not an export of keys and values");

    // Add a BOM, CRLF line endings and blank lines, as an editor on another OS might.
    String saved = "\uFEFF" + String.join("\r\n\r\n", lines) + "\r\n";
    Files.write(file, saved.getBytes(StandardCharsets.UTF_8));
    assertEquals(0, run("coordinator", "import", file.toString()).exitCode());
    assertEquals(2, agent.node().keyValues().bytes().get(raw).get().get().value().length);

    agent.node().keyValues().bytes().put(raw, new byte[1]).get();
    run("coordinator", "import", file.toString()).is(1, "1 key already had a different value");
    assertEquals(0, run("coordinator", "import", "--replace", file.toString()).exitCode());
  }

  /// The client's session is opened before the import.
  @Test
  void fencingTokensRiseThroughAnImportAndTheNextExport() throws Exception {
    long old = 5_000_000_000_000_000L; // Above the tokens that start from the clock.
    Path file = directory.resolve("tokens.export");
    Files.writeString(file, "{\"format\": 1}\n{\"keys\": 0, \"fencingToken\": " + old + "}\n");
    long token;
    try (LinearizableStore store = DcoreClient.connect(home).coordination("holder")) {
      store.lock("moved").acquire(Duration.ofSeconds(10)).close();

      run("coordinator", "import", file.toString()).succeeded();

      try (Grant grant = store.lock("moved").acquire(Duration.ofSeconds(10))) {
        token = grant.fencingToken();
        assertTrue(token > old, "token " + token);
        assertEquals(token, store.lock("moved").contenders().getFirst().fencingToken());
      }
    }
    run("resource", "create", "moved", "--type", "t").succeeded();
    assertTrue(tokenOf("moved") > old);
    run("resource", "delete", "moved").succeeded();
    run("coordinator", "export", file.toString()).succeeded();
    assertTrue(JsonObject.parse(Files.readAllLines(file).getLast()).number("fencingToken") > token);
  }

  /// The store's existing revisions are added to the epoch of the imported resource.
  @Test
  void aResourceThatIsImportedAndMadeAgainGetsAHigherToken() throws Exception {
    for (int i = 0; i < 20; i++) {
      run("kv", "put", "earlier", "1").succeeded();
    }
    Path file = directory.resolve("resource.export");
    run("coordinator", "export", file.toString()).succeeded();
    long epoch = JsonObject.parse(Files.readAllLines(file).getLast()).number("fencingToken");
    Resource old =
        new Resource(ResourceSpec.of("t"), "", epoch, "", false, false, false, "", List.of());
    JsonObject line =
        new JsonObject()
            .with("key", "dcore/resource/at/old")
            .with("keyEncoding", "utf-8")
            .with("value", Base64.getEncoder().encodeToString(ResourceKeys.RESOURCES.encode(old)))
            .with("encoding", "base64");
    String end = "{\"keys\": 1, \"fencingToken\": " + (epoch + 1) + "}";
    Files.write(file, List.of("{\"format\": 1}", Output.json(line), end));

    run("coordinator", "import", file.toString()).succeeded();
    long imported = tokenOf("old");
    run("resource", "delete", "old").succeeded();
    run("resource", "create", "old", "--type", "t").succeeded();
    long again = tokenOf("old");
    run("resource", "delete", "old").succeeded();

    assertTrue(imported > epoch && again > imported, imported + ", then " + again);
  }

  private long tokenOf(String resource) throws Exception {
    String said = run("resource", "explain", resource, "--json").succeeded().out();
    return JsonObject.parse(said).number("fencingToken");
  }

  @Test
  void nothingIsImportedOfAFileWithABadLine() throws Exception {
    Map<String, String> refusals =
        Map.of(
            "{'key': '', 'value': 'v'}",
            "in line 3 the key must have",
            "{'key': '!!', 'keyEncoding': 'BASE64', 'value': 'v'}",
            "the key is not valid Base64",
            "{'key': 'k', 'value': 'ff', 'encoding': 'hex'}",
            "must be encoded as utf-8 or",
            "{'key': 'k', 'value': '" + "v".repeat(1_600_000) + "'}",
            "the key and the value have more than",
            "{'keys': 1}",
            "line 4 follows the end of the export");
    for (var each : refusals.entrySet()) {
      String file = exportOf("{'key': 'first', 'value': 'v'}", each.getKey(), "{'keys': 2}");
      run("coordinator", "import", file).is(1, each.getValue());
    }
    assertEquals(1, run("kv", "get", "first").exitCode());
  }

  @Test
  void theLargestKeyAndValueOfAnEtcdAreImportedAndExported() throws Exception {
    String key = "k".repeat(64 << 10);
    String value = "v".repeat((1_536 << 10) - key.length());
    String file = exportOf("{'key': '" + key + "', 'value': '" + value + "'}", "{'keys': 1}");

    run("coordinator", "import", file).succeeded();
    run("coordinator", "import", file).succeeded();
    file = exportOf("{'key': '" + key + "', 'value': 'other'}", "{'keys': 1}");
    run("coordinator", "import", file).is(1, "already had a different value");
    run("coordinator", "export", file).succeeded();
    assertTrue(Files.readString(Path.of(file)).contains(value));

    file = exportOf("{'key': '" + key + "', 'value': 'other'}", "{'keys': 1}");
    run("coordinator", "import", file, "--replace").succeeded();
    assertEquals("other", run("kv", "get", key).succeeded().out().strip());
    run("kv", "delete", key).succeeded();
  }

  @Test
  void aByteOrderMarkInAValueStays() throws Exception {
    String file = exportOf("{'key': 'csv', 'value': '\uFEFFid'}", "{'keys': 1}");

    assertEquals(0, run("coordinator", "import", file).exitCode());

    byte[] key = "csv".getBytes(StandardCharsets.UTF_8);
    assertEquals(5, agent.node().keyValues().bytes().get(key).get().orElseThrow().value().length);
  }

  private static String exportOf(String... lines) throws Exception {
    String text = "{'format': 1}\n" + String.join("\n", lines);
    return Files.writeString(directory.resolve("made.export"), text.replace('\'', '"')).toString();
  }

  @Test
  void theCoordinatorIsNamedWithItsGuarantees() {
    assertTrue(run("coordinator", "show").out().startsWith("coordinator          raft\n"));
  }

  @Test
  void aServiceIsRegisteredListedAndRemoved() {
    String port = String.valueOf(agent.node().address().port());
    assertEquals(
        "registered web at 127.0.0.1:" + port + ", healthy\n",
        run("service", "register", "Web", "--port", port, "--check", "TCP", "--tag", "V1").out());
    assertEquals(0, run("service", "register", "web", "--port", "1", "--check", "tcp").exitCode());
    assertTrue(run("service", "list").out().contains("web      2          1        v1"));
    assertTrue(run("service", "list", "web").out().contains("not healthy: no connection"));

    assertEquals(
        "removed web at 127.0.0.1:1\n",
        run("service", "remove", "web", "--id", "localhost:1").out());
    run("service", "remove", "web", "--id", "127.0.0.1:1").is(1, "has no instance at 127.0.0.1:1");
    assertEquals(0, run("service", "remove", "web").exitCode());
    run("service", "remove", "web").is(1, "there is no service web");
    run("service", "register", "web", "--port", "0").is(2, "port must be 1 to 65535");
    run("service", "register", "a.b", "--port", "1").is(2, "the name of a service must have");
    run("service", "register", "web", "--port", "1", "--check", "ping")
        .is(2, "a check must be http:");
    run("service", "register", "web", "--port", "1", "--address", "0.0.0.0")
        .is(2, "is the wildcard address");
  }

  @Test
  void aLimitersRateIsSetUsedShownAndReset() {
    run("limiter", "acquire", "mails").is(1, "has no rate");
    run("limiter", "show", "mails").is(1, "no rate is set");
    assertEquals(
        "mails: 0.0001 per second, burst 1 (set); 1 available\n",
        run("limiter", "set", "mails", "--rate", "0.0001", "--burst", "1").out());
    assertEquals("acquired\n", run("limiter", "acquire", "mails").out());
    run("limiter", "acquire", "mails", "--rate", "99", "--burst", "9").is(1, "limit is reached");
    assertTrue(run("limiter", "show", "mails").out().endsWith("(set); 0 available\n"));

    assertEquals("reset mails\n", run("limiter", "reset", "mails").out());
    run("limiter", "reset", "mails").is(1, "no rate is set");
    assertEquals(
        "acquired\n",
        run("limiter", "acquire", "mails", "--rate", "2", "--burst", "1", "--wait", "1m").out());
  }

  @Test
  void aLimiterRejectsInvalidRates() {
    run("limiter", "set", "a", "--rate", "0", "--burst", "1").is(2, "must be above 0");
    run("limiter", "set", "a", "--rate", "NaN", "--burst", "1").is(2, "rate must be a number");
    run("limiter", "acquire", "a", "--rate", "1").is(2, "both rate and burst");
  }

  /// Inserts `--data-dir` right after the subcommand, because options must precede a child command.
  private static Dcore.Ended run(String... arguments) {
    int words = List.of("lock", "elect", "schedules", "doctor").contains(arguments[0]) ? 1 : 2;
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(words, List.of("--data-dir", home.toString()));
    return CommandLineTest.run(all.toArray(String[]::new));
  }
}
