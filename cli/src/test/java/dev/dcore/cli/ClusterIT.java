package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.chaos.ChaosSchedules;
import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.process.Processes;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Kills, freezes, partitions and corrupts the agents of one real multi-process cluster with a
/// replicated store. After each fault, every replica must have every key acknowledged so far. Each
/// test leaves all agents running, except the last, which stops them.
///
/// `-Ddcore.seed=7` replays a run's corruption and random faults.
@Tag("real-time")
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterIT {
  private static final List<String> NAMES =
      IntStream.rangeClosed(1, Soak.ON ? 5 : 3).mapToObj(number -> "n" + number).toList();
  private static final int DAMAGES = Soak.size("dcore.damages", 2, 60);
  private static final int RANDOM_RUNS = Soak.size("dcore.chaos.runs", 1, 15);
  private static final Duration RANDOM_RUN = Duration.ofSeconds(Soak.ON ? 15 : 8);
  private static final int RANDOM_FAULTS_MIN = 3;
  private static final long SEED = Long.getLong("dcore.seed", Soak.FRESH_SEED % 1_000_000_000);

  /// The `doctor` checks whose results depend on the test machine.
  private static final Set<String> MACHINE_CHECKS =
      Set.of("open files", "clock", "scheduling", "disk", "disk space");

  private static final Pattern SUSPECTED_THEN_DIED =
      Pattern.compile("(?s)(\"kind\":\"suspected\"|\"state\":\"suspect\").*\"kind\":\"died\"");

  /// Matches the line that `chaos random` prints for an injected fault.
  private static final Pattern INJECTED = Pattern.compile(" *[\\d.]+ s  (?!.*skipped).*");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private final AcknowledgedWrites writes = new AcknowledgedWrites();
  private final List<Dcore.Running> started = new ArrayList<>();
  private Dcore dcore;

  @BeforeAll
  void up() throws Exception {
    dcore = new Dcore(directory);
    int dns = Dns.freePorts(NAMES.size());
    dcore.run("up", "--nodes", "" + NAMES.size(), "--dns", "" + dns, "--detach").succeeded();
  }

  @AfterEach
  void endWhatAFailureLeft() {
    started.forEach(each -> each.process().destroyForcibly());
    started.clear();
  }

  @AfterAll
  void down() throws Exception {
    dcore.run("down");
  }

  @Test
  @Order(1)
  void allAgentsSeeEachOtherWhenUpReturns() throws Exception {
    for (String observer : NAMES) {
      List<MemberInfo> view = dcore.members(observer);
      assertEquals(NAMES, view.stream().map(MemberInfo::name).sorted().toList(), observer);
      assertTrue(view.stream().allMatch(MemberInfo::alive), view::toString);
    }
  }

  @Test
  @Order(2)
  void theNetworkIsDrawnAndTheDoctorFindsNothing() throws Exception {
    String topology = dcore.run("topology").succeeded().out();
    assertTrue(topology.contains("round trips between zones"), topology);
    dcore
        .look(
            all -> all.out().matches("(?s).*\"broken\"\\s*:\\s*\\[\\s*].*"),
            "reachability",
            "--json")
        .succeeded();
    dcore.look(rtt -> rtt.out().startsWith("n1 to n2: estimated "), "rtt", "n1", "n2").succeeded();

    Dcore.Ended doctor = dcore.look(it -> complaints(it).isEmpty(), "doctor", "--json");

    List<JsonObject> findings = JsonObject.parse(doctor.out()).list("findings");
    List<Object> checks = findings.stream().map(finding -> finding.get("check")).toList();
    assertTrue(checks.containsAll(NAMES), doctor.out());
    assertTrue(checks.containsAll(List.of("cluster", "privacy", "view", "store")), doctor.out());
    assertTrue(
        doctor.out().contains(NAMES.size() + " of " + NAMES.size() + " running"), doctor.out());
    boolean machineIsWell = findings.stream().noneMatch(it -> "wrong".equals(it.get("level")));
    assertEquals(machineIsWell ? 0 : 1, doctor.exitCode(), doctor.out());
  }

  /// The notes and errors of `doctor --json`, except those about this machine and its disk.
  private static List<String> complaints(Dcore.Ended doctor) {
    List<String> complaints = new ArrayList<>();
    for (JsonObject finding :
        assertDoesNotThrow(() -> JsonObject.parse(doctor.out()).list("findings"))) {
      String said = finding.get("level") + ": " + finding.get("sentence");
      if (!said.startsWith("ok: ")
          && !MACHINE_CHECKS.contains(String.valueOf(finding.get("check")))
          && !said.matches("note: .*(a disk sync on|of its disk free).*")) {
        complaints.add(said);
      }
    }
    return complaints;
  }

  @Test
  @Order(3)
  void upReportsThatAllAgentsAreAlreadyRunning() throws Exception {
    Dcore.Ended again = dcore.run("up");
    assertEquals(0, again.exitCode());
    assertTrue(
        again.err().contains("all " + NAMES.size() + " agents are already running"), again.err());
  }

  @Test
  @Order(3)
  void anEventReachesAMonitorAndMembersAreFilteredByTheirTags() throws Exception {
    Dcore.Running monitor = start("monitor", "--agent", "n3", "--json");
    monitor.awaitOutput("resync");

    dcore.run("event", "deploy", "v2", "--agent", "n1").succeeded();
    dcore.run("tags", "--set", "zone=a", "--agent", "n2").succeeded();

    monitor.awaitOutput("\"deploy\"");
    monitor.awaitOutput("\"zone\":\"a\"");
    Dcore.signal("INT", monitor.process().pid());
    monitor.await();
    Dcore.Ended filtered = dcore.run("members", "--zone", "a", "--agent", "n3").succeeded();
    assertEquals(2, filtered.out().lines().count(), filtered.out());
    assertTrue(filtered.out().contains("n2"), filtered.out());
  }

  /// The write waits even though a majority has it. Reads continue in the meantime.
  @Test
  @Order(4)
  void aWriteWaitsForTheZonesThatThePolicyWants() throws Exception {
    String asked = dcore.leader();
    String alone = other(asked);
    for (String name : NAMES) {
      dcore.client(name).post("/v1/tags", "set", name.equals(alone) ? "zone=b" : "zone=a");
    }
    for (String name : NAMES) {
      Dcore.await(name + " knows all zones", PATIENCE, () -> knowsAllZones(name));
    }
    // Open the agent's session now. Otherwise opening it would block, not the write under test.
    writes.add(dcore.client(asked), 1);
    String[] whatIf = {"quorum", "what-if", "--lose", "zone=b"};
    dcore.look(before -> before.exitCode() == 0, whatIf);
    dcore.run("quorum", "set", "zones=2").succeeded();
    Dcore.Ended then = dcore.look(it -> it.out().contains("requires voters in 2 zones"), whatIf);
    assertEquals(1, then.exitCode());
    long pid = dcore.pid(alone);
    Dcore.signal("STOP", pid);
    try {
      writeWaitsUntilThePolicyIsLifted(asked, alone, "zoned");
    } finally {
      Dcore.signal("CONT", pid);
      dcore.run("quorum", "set", "none").succeeded();
    }
    assertNothingIsLost("after a write that waited");
  }

  private void writeWaitsUntilThePolicyIsLifted(String asked, String frozen, String key)
      throws Exception {
    AdminClient client = dcore.client(asked);
    long term = client.get("/v1/group").number("term");
    long before = client.get("/v1/group").number("lastIndex");
    FutureTask<Void> write =
        new FutureTask<>(
            () -> {
              writes.put(client, key, "waited");
              return null;
            });
    Thread.startVirtualThread(write);
    for (String name : others(frozen)) {
      Dcore.await(
          name + " has the write",
          PATIENCE,
          () -> write.isDone() || dcore.client(name).get("/v1/group").number("durable") > before);
    }

    Dcore.Ended read = dcore.run("kv", "get", AcknowledgedWrites.PREFIX + key, "--agent", asked);
    // A new leader may show a write that is not acknowledged.
    assertTrue(
        read.err().contains("no key") || client.get("/v1/group").number("term") > term,
        read::toString);
    try {
      write.get(500, TimeUnit.MILLISECONDS);
      fail("the write was acknowledged by one zone");
    } catch (TimeoutException _) {
      dcore.run("quorum", "set", "none", "--agent", asked).succeeded();
    }
    write.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private boolean knowsAllZones(String agent) throws Exception {
    return dcore.client(agent).get("/v1/quorum").list("voters").stream()
        .allMatch(voter -> voter.get("zone") != null);
  }

  /// The victim serves a watch and a monitor, and has registered a service.
  @Test
  @Order(5)
  void aKilledAgentIsDetectedByAllAndRestartedByUp() throws Exception {
    Dcore.Running watch = start("kv", "watch", "watched/");
    Dcore.Running monitor = start("monitor", "--json");
    watch.awaitOutput("is watching");
    monitor.awaitOutput("resync");
    String victim = watch.said().strip().split(" ", 2)[0];
    int dns = dcore.cluster().dnsPort(other(victim));
    registerService(victim, dns);
    dcore.run("kv", "put", "watched/a", "1").succeeded();
    dcore.run("kv", "put", "--ttl", "1", "watched/b", "2").succeeded();
    watch.awaitOutput("delete watched/b");
    writes.add(dcore.client(victim), 10);
    long incarnation = dcore.member(other(victim), victim).incarnation();

    Dcore.signal("KILL", dcore.pid(victim));

    dcore.run("kv", "put", "watched/c", "3").succeeded();
    assertWatchContinues(watch);
    assertDeathIsExplained(victim, monitor);
    Dcore.await(
        "its service is unhealthy", PATIENCE, () -> Dns.servers("names.service.dcore", dns) == 0);
    dcore.run("service", "remove", "names").succeeded();

    startMissing();

    assertSeenRestarted(victim, incarnation);
    Dcore.Ended gone = dcore.run("service", "list", "names", "--agent", victim);
    assertEquals("dcore: there is no service names\n", gone.err());
    assertNothingIsLost("after " + victim + " was killed");
  }

  /// Registers another agent's DNS port as the service, because that port is known to respond.
  private void registerService(String agent, int dns) throws Exception {
    Dcore.Ended registered =
        dcore.run("service", "register", "names", "--port=" + dns, "--check=tcp", "--agent", agent);
    assertEquals(
        "registered names at 127.0.0.1:" + dns + ", healthy\n", registered.succeeded().out());
    Dcore.await(
        "DNS has the service", PATIENCE, () -> Dns.servers("Names.service.dcore", dns) == 1);
  }

  private static void assertWatchContinues(Dcore.Running watch) throws Exception {
    watch.awaitOutput("put watched/c 3");
    Dcore.signal("INT", watch.process().pid());
    assertEquals(
        List.of("put watched/a 1", "put watched/b 2", "delete watched/b", "put watched/c 3"),
        watch
            .await()
            .succeeded()
            .out()
            .lines()
            .filter(line -> Character.isDigit(line.charAt(0)))
            .map(line -> line.split(" ", 2)[1])
            .toList());
  }

  private void assertDeathIsExplained(String victim, Dcore.Running monitor) throws Exception {
    for (String observer : others(victim)) {
      awaitState(observer, victim, "dead");
      String text = dcore.run("explain", victim, "--agent", observer).succeeded().out();
      assertTrue(text.startsWith(victim + " is dead: the probe of n"), text);
      assertTrue(
          text.contains("pinged " + victim + " at") && text.contains("no answer came"), text);
    }
    monitor.awaitOutput("\"died\"");
    Dcore.signal("INT", monitor.process().pid());
    String watched = monitor.await().succeeded().out();
    // A suspicion that began while the monitor failed over is in the new agent's initial view.
    assertTrue(SUSPECTED_THEN_DIED.matcher(watched).find(), watched);
    Dcore.Ended doctor = dcore.run("doctor", "--json");
    assertEquals(1, doctor.exitCode());
    assertTrue(
        complaints(doctor).stream()
            .anyMatch(it -> it.startsWith("wrong: " + victim + " did not shut down")),
        doctor.out());
  }

  @Test
  @Order(6)
  void noWriteFailsOrIsLostWhenTheLeaderIsKilled() throws Exception {
    String leader = dcore.leader();
    try (AcknowledgedWrites.Writer writer = writes.startWriter(dcore.client(other(leader)))) {
      writer.awaitMore(50);

      Dcore.signal("KILL", dcore.pid(leader));

      writer.awaitMore(50);
      assertNotEquals(leader, dcore.leader());
      startMissing();
    }
    assertNothingIsLost("after the leader " + leader + " was killed");
  }

  @Test
  @Order(7)
  void aLeaderThatIsFrozenUntilSeenDeadIsReplacedAndFollowsWhenThawed() throws Exception {
    String leader = dcore.leader();
    String other = other(leader);
    long incarnation = dcore.member(other, leader).incarnation();
    long pid = dcore.pid(leader);

    Dcore.signal("STOP", pid);
    try {
      String overview = dcore.run("overview", "--agent", other).succeeded().out();
      assertTrue(overview.contains(leader + " did not answer"), overview);
      dcore.run("kv", "put", "frozen", leader, "--agent", other).succeeded();
      writes.add(dcore.client(other), 10);
      awaitState(other, leader, "dead");
      // The command fails over from the frozen agent to another one.
      assertTrue(dcore.run("members").succeeded().out().contains(leader));
    } finally {
      Dcore.signal("CONT", pid);
    }

    assertEquals(leader, dcore.run("kv", "get", "frozen", "--agent", leader).succeeded().out());
    for (String observer : others(leader)) {
      Dcore.await(
          observer + " sees " + leader + " alive with a higher incarnation",
          PATIENCE,
          () -> {
            MemberInfo thawed = dcore.member(observer, leader);
            return thawed.alive() && thawed.incarnation() > incarnation;
          });
    }
    assertEquals(pid, dcore.pid(leader));
    assertNothingIsLost("after the leader " + leader + " was frozen");
  }

  /// Writes are continuous, so the leader accepts one just after its followers freeze.
  @Test
  @Order(8)
  void aWriteToAnIsolatedLeaderHasAnUnknownOutcome() throws Exception {
    String leader = dcore.leader();
    List<Long> followers = others(leader).stream().map(this::pid).toList();
    try (AcknowledgedWrites.Writer writer = writes.startWriter(dcore.client(leader))) {
      // Without a session the agent would not send the write, so the outcome would be known.
      writer.awaitMore(1);
      for (long pid : followers) {
        Dcore.signal("STOP", pid);
      }
      String why = String.valueOf(writer.awaitFailure().getMessage());
      assertTrue(why.contains("not known whether"), why);
    } finally {
      for (long pid : followers) {
        Dcore.signal("CONT", pid);
      }
    }
    assertNothingIsLost("after all followers were frozen");
  }

  @Test
  @Order(9)
  void aCutOffAgentIsFoundDeadAndRejoinsByItself() throws Exception {
    awaitAllAlive();
    crdt("n1", "insert tags old --consistency=all --timeout=50s").succeeded();
    dcore.run("chaos", "partition", "n2", "--for", "10m").succeeded();
    try {
      String secondCut = "chaos partition " + String.join(" / ", others("n2"));
      dcore.run(secondCut.split(" ")).is(1, "--force");
      assertEquals(1, faults("n2").size());
      for (String observer : others("n2")) {
        awaitState(observer, "n2", "dead");
      }
      writes.add(dcore.client("n1"), 10);
      updateCrdtsOnBothSides();
    } finally {
      dcore.run("chaos", "heal").succeeded();
    }
    awaitAllAlive();
    assertNothingIsLost("after n2 was cut off");
    assertCrdtsConverge();
  }

  private Dcore.Ended crdt(String agent, String line) throws Exception {
    return dcore.run(("crdt " + line + " --agent=" + agent).split(" "));
  }

  private void updateCrdtsOnBothSides() throws Exception {
    assertEquals("1\n", crdt("n1", "add visits 1").succeeded().out());
    assertEquals("2\n", crdt("n2", "add visits 2").succeeded().out());
    crdt("n2", "add visits 4 --consistency=majority --timeout=1s").is(1, "nothing was written");
    crdt("n1", "insert tags new").succeeded();
    crdt("n2", "remove tags old").succeeded();
  }

  private void assertCrdtsConverge() throws Exception {
    for (String name : NAMES) {
      Dcore.await(
          name + " has the updates of both sides",
          PATIENCE,
          () ->
              crdt(name, "get visits").out().equals("3\n")
                  && crdt(name, "get tags").out().equals("new\n"));
    }
    String agreed = "2 objects on " + NAMES.size() + " agents, with the same digest";
    Dcore.await(agreed, PATIENCE, () -> dcore.run("doctor").out().contains(agreed));
  }

  @Test
  @Order(10)
  void aFaultEndsByItself() throws Exception {
    dcore.run("chaos", "partition", "n2", "--for", "5m").succeeded();
    assertFalse(faults("n2").isEmpty());
    dcore.run("chaos", "heal").succeeded();

    dcore.run("chaos", "partition", "n2", "--for", "2s").succeeded();
    for (String name : NAMES) {
      Dcore.await("the fault ends at " + name, PATIENCE, () -> faults(name).isEmpty());
    }
    writes.add(dcore.client("n2"), 10);
    assertNothingIsLost("after a short partition");
  }

  private List<JsonObject> faults(String agent) throws Exception {
    String listed = dcore.run("chaos", "list", "--json", "--agent", agent).succeeded().out();
    return JsonObject.parse(listed).list("faults");
  }

  /// Corrupts one byte while the agent is down, alternating between its log and its checkpoint.
  @Test
  @Order(11)
  @Tag("soak-only") // `DamagedReplicaTest` is the short form.
  void aDamagedReplicaServesAllKeysAgain() throws Exception {
    Random random = new Random(SEED);
    for (int run = 0; run < DAMAGES; run++) {
      String name = NAMES.get(random.nextInt(NAMES.size()));
      boolean inCheckpoint = run % 2 == 1;
      writes.put(dcore.client(name), "large-" + run, "x".repeat(random.nextInt(1, 20_000)));
      if (inCheckpoint) {
        dcore.run("checkpoint", "--agent", name).succeeded();
      }
      writes.put(dcore.client(name), "changed", "before " + run);
      Dcore.signal("KILL", dcore.pid(name));
      Path home = dcore.dataDirectory().resolve(name);
      String place = damage(home, inCheckpoint ? "checkpoint" : "wal", random);
      String when = "after damage to " + name + "/" + place + " (-Ddcore.seed=" + SEED + ")";
      writes.put(dcore.client(other(name)), "changed", "after " + run);

      Dcore.Ended up = dcore.run("up", "--detach");

      assertEquals(0, up.exitCode(), when + ": " + up.err());
      Dcore.await(
          name + " votes " + when,
          PATIENCE,
          () -> {
            JsonObject group = dcore.client(name).get("/v1/group");
            String notes = group.textOrNull("notes");
            return group.textOrNull("stopped") == null
                && (notes == null || !notes.contains("does not vote"));
          });
      assertNothingIsLost(when);
    }
  }

  /// Corrupts a random byte, and returns its file and offset.
  private static String damage(Path home, String folder, Random random) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(home)) {
      files =
          all.filter(Files::isRegularFile)
              .filter(each -> each.getParent().endsWith(folder))
              .sorted()
              .toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    byte[] content = Files.readAllBytes(file);
    int end = content.length;
    while (end > 1 && content[end - 1] == 0) {
      end--;
    }
    int offset = random.nextInt(end);
    content[offset] ^= (byte) (1 + random.nextInt(255));
    Files.write(file, content);
    return home.relativize(file) + " at byte " + offset;
  }

  /// `chaos random` skips faults that would break the majority, for example while an agent
  /// restarts, so the test repeats it until enough faults have been injected. The first fault of a
  /// run hits a healthy cluster and is never skipped.
  @Test
  @Order(12)
  void clientsLoseNothingUnderRandomFaults() throws Exception {
    PrimitiveIterator.OfLong seeds =
        ChaosSchedules.seedsWithFaults(SEED, RANDOM_FAULTS_MIN, NAMES, RANDOM_RUN).iterator();
    writes.add(dcore.client("n1"), 10);
    for (long total = 0; total < (long) RANDOM_RUNS * RANDOM_FAULTS_MIN; ) {
      long seed = seeds.nextLong();
      awaitAllAlive();
      Dcore.Ended run =
          dcore.run(
              "chaos",
              "random",
              "--seed=" + seed,
              "--for=" + RANDOM_RUN.toSeconds() + "s",
              "--json");

      JsonObject outcome = JsonObject.parse(run.succeeded().out());
      JsonObject figures = outcome.object("figures");
      assertTrue(outcome.flag("linearizable"), run::toString);
      assertEquals(0.0, figures.decimalOrNull("kv.lost"), run::toString);
      long injected = run.err().lines().filter(INJECTED.asMatchPredicate()).count();
      assertTrue(injected > 0, run::toString);
      assertTrue(figures.decimalOrNull("kv.reads") > 0, run::toString);
      assertTrue(figures.decimalOrNull("kv.writes") > 0, run::toString);
      total += injected;
      startMissing();
      assertNothingIsLost("after the random faults of -Ddcore.seed=" + seed);
    }
  }

  @Test
  @Order(13)
  void allAreKilledAndNothingIsLost() throws Exception {
    try (AcknowledgedWrites.Writer writer = writes.startWriter(dcore.client("n1"))) {
      writer.awaitMore(50);
      for (String name : NAMES) {
        Dcore.signal("KILL", dcore.pid(name));
      }
      var _ = writer.awaitFailure();
    }
    startMissing();
    assertNothingIsLost("after all were killed");
  }

  @Test
  @Order(14)
  void leaveIsNotAFailure() throws Exception {
    dcore.run("leave").is(2, "--agent");
    writes.add(dcore.client("n3"), 10);
    long incarnation = dcore.member("n1", "n3").incarnation();
    long pid = dcore.pid("n3");

    dcore.run("leave", "--agent", "n3").succeeded();

    for (String observer : others("n3")) {
      awaitState(observer, "n3", "left");
    }
    Dcore.await("n3 exits", PATIENCE, () -> !runs(pid));
    startMissing();
    assertSeenRestarted("n3", incarnation);
    assertNothingIsLost("after n3 left");
  }

  @Test
  @Order(15)
  void anAgentEndsWithZeroAfterLeaveAndAfterSigterm() throws Exception {
    String seed = dcore.cluster().nodes().getFirst().address();
    for (String how : List.of("leave", "SIGTERM")) {
      Path home = directory.resolve("guest");
      Dcore.Running guest =
          start(
              "agent", "--name", "guest", "--data-dir", home.toString(), "--join", seed, "--quiet");
      Dcore.await(
          "n1 sees the guest",
          PATIENCE,
          () ->
              dcore.members("n1").stream()
                  .anyMatch(member -> member.name().equals("guest") && member.alive()));
      // The seed lists the guest before the guest has received the seed's reply.
      Dcore.await(
          "the guest has joined",
          PATIENCE,
          () ->
              dcore
                  .run("members", "--data-dir", home.toString())
                  .out()
                  .matches("(?s).*n1 [^\\n]*alive.*"));
      if (how.equals("leave")) {
        dcore.run("leave", "--data-dir", home.toString()).succeeded();
      } else {
        Dcore.signal("TERM", guest.process().pid());
      }
      assertEquals(0, guest.await().exitCode(), how);
      Dcore.await(
          "n1 sees that the guest left, after " + how,
          PATIENCE,
          () -> dcore.member("n1", "guest").state().equals("left"));
    }
  }

  @Test
  @Order(16)
  void downLeavesNoProcessAndNoPort() throws Exception {
    List<RecordedNode> nodes = dcore.cluster().nodes();
    List<Long> pids = NAMES.stream().map(this::pid).toList();

    dcore.run("down").succeeded();

    for (long pid : pids) {
      assertFalse(runs(pid), "pid " + pid);
    }
    for (RecordedNode node : nodes) {
      assertTrue(FreePorts.isFree(port(node.address())), node::toString);
      assertTrue(FreePorts.isFree(port(node.admin())), node::toString);
    }
    assertNotEquals(0, dcore.run("members").exitCode());
  }

  private Dcore.Running start(String... arguments) throws IOException {
    started.add(dcore.start(arguments));
    return started.getLast();
  }

  private void startMissing() throws Exception {
    dcore.run("up", "--detach").succeeded();
  }

  private void assertNothingIsLost(String when) throws Exception {
    for (String name : NAMES) {
      writes.assertAllAreAt(dcore.client(name), when);
    }
  }

  /// When `up` returns, every agent knows the new incarnation. The restarted agent may already be
  /// suspected again after a missed probe.
  private void assertSeenRestarted(String name, long oldIncarnation) throws Exception {
    for (String observer : NAMES) {
      MemberInfo seen = dcore.member(observer, name);
      assertTrue(seen.incarnation() > oldIncarnation, seen::toString);
      assertTrue(seen.alive() || seen.state().equals("suspect"), seen::toString);
    }
    awaitAllAlive();
  }

  private void awaitAllAlive() throws Exception {
    for (String observer : NAMES) {
      for (String name : NAMES) {
        awaitState(observer, name, "alive");
      }
    }
  }

  private void awaitState(String observer, String name, String state) throws Exception {
    Dcore.await(
        observer + " sees " + name + " " + state,
        PATIENCE,
        () -> dcore.member(observer, name).state().equals(state));
  }

  private static List<String> others(String than) {
    return NAMES.stream().filter(name -> !name.equals(than)).toList();
  }

  private static String other(String than) {
    return others(than).getFirst();
  }

  private long pid(String name) {
    return assertDoesNotThrow(() -> dcore.pid(name));
  }

  /// A zombie process counts as terminated.
  private static boolean runs(long pid) {
    return ProcessHandle.of(pid).isPresent() && !Processes.isZombie(pid);
  }

  private static int port(String hostPort) {
    return Integer.parseInt(hostPort.substring(hostPort.lastIndexOf(':') + 1));
  }
}
