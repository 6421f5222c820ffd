package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Alert;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs a real Prometheus with the rules from `dcore metrics --rules`, and injects faults into real
/// agents: a cluster of five, and one agent whose seed never responds. The rules are unmodified and
/// some take a minute to fire, so the faults are overlapped. [AlertRulesIT] is the quick
/// counterpart.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("prometheus")
class AlertsIT {
  /// Allows for the scrape interval and a rule's `for` duration.
  private static final Duration FIRES_WITHIN = Duration.ofMinutes(3);

  /// The same for the rule on subscribers, whose `for` is five minutes.
  private static final Duration LAG_FIRES_WITHIN = FIRES_WITHIN.plusMinutes(4);

  private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");
  private static final String LONE = "lone";

  /// Alerts that this test cannot trigger, because they need hours, another release, another
  /// cluster or a fault that it lacks. `AlertChecksTest` fires them with synthetic samples.
  private static final Pattern BY_SAMPLES =
      Pattern.compile(
          "Dcore(MixedVersions|TwoStores|BackupOverdue|ShortOfCpu|ShedsLoad"
              + "|(Certificate|Credential|Authority|Crdt)\\w+)");

  /// In total, the writers exceed the 10,000 entries by which a replica may lag.
  private static final int WRITERS = 32;

  private static final int WRITES_EACH = 330;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  /// Maps the title of each expected alert to the agent for which it must fire.
  private final Map<String, String> expected = new TreeMap<>();

  private final Set<String> fired = new TreeSet<>();
  private Dcore dcore;
  private Path smallDisk;
  private boolean mounted;
  private Prometheus prometheus;
  private AdminClient leader;
  private List<String> followers;

  @BeforeEach
  void start() throws Exception {
    dcore = new Dcore(directory);
    started.push(() -> dcore.run("down"));
    dcore.run("up", "--nodes", "5", "--memory", "256m", "--detach").succeeded();
    List<AdminClient> agents = new ArrayList<>(List.of(startWithSilentSeed()));
    for (String name : NAMES) {
      agents.add(dcore.client(name));
    }
    String rules = dcore.run("metrics", "--rules").succeeded().out();
    prometheus = Prometheus.start(directory, rules, agents);
    started.push(prometheus);
    Dcore.await("all are scraped", PATIENCE, () -> prometheus.scraped().size() == agents.size());
  }

  @AfterEach
  void stop() {
    assertAll(started.stream().map(each -> each::close));
  }

  @Test
  void eachAlertFiresForItsFault() throws Exception {
    // The disk of this machine may really be filling up.
    String firing = "ALERTS{alertstate='firing',alertname!='" + Alert.DISK_FILLS.title() + "'}";
    assertEquals(Set.of(), prometheus.labels("alertname", firing));
    leaveSubscriberBehind(); // On a busy machine, this load can cause an election.
    leader = dcore.client(dcore.leader());
    followers = NAMES.stream().filter(name -> !name.equals(leader.name())).toList();
    failSchedule();
    killJob();
    expect(LONE, Alert.NOT_JOINED, Alert.NOT_READY, Alert.GOSSIP_CUT_OFF);
    if (mounted) {
      fillSmallDisk();
    }
    fillQuotas();
    gatherInOneZone();
    cutOffAndLeaveBehind(followers.get(0));
    try (ScheduledExecutorService load = Executors.newScheduledThreadPool(2)) {
      slowDisks(load, followers.get(1), followers.get(2));
      outrunGossip(load, followers.get(3));
      awaitExpected();
    }
    dcore.run("chaos", "heal").succeeded();
    failCheckpoint(followers.get(3));
    awaitExpected(); // Before the next writes, for which that replica has no room.
    fillStore();
    failSync(followers.get(2));
    awaitExpected();
    dcore.run("chaos", "kill", followers.get(3), "--force").succeeded();
    expected.put("DcoreAgentDown", followers.get(3));
    awaitExpected();
    expect(leader.name(), Alert.SUBSCRIBER_LAGS);
    awaitExpected(LAG_FIRES_WITHIN);

    List<String> unprovoked =
        Files.readAllLines(directory.resolve("rules.yml")).stream()
            .filter(line -> line.contains("- alert: "))
            .map(line -> line.substring(line.lastIndexOf(' ') + 1))
            .filter(title -> !fired.contains(title) && !BY_SAMPLES.matcher(title).matches())
            .toList();
    assertEquals(
        mounted ? List.of() : List.of(Alert.DISK_FILLS.title()),
        unprovoked,
        "add a fault for each");
    assumeTrue(mounted, "all but a disk that fills was tried: only root can mount a small one");
  }

  private AdminClient startWithSilentSeed() throws Exception {
    smallDisk = Files.createDirectory(directory.resolve("small"));
    // In a container, even root may be unable to mount.
    mounted =
        System.getProperty("user.name").equals("root")
            && succeeds("mount", "-t", "tmpfs", "-o", "size=64m,mode=700", "small", "" + smallDisk);
    if (mounted) {
      started.push(() -> assertTrue(succeeds("umount", smallDisk.toString())));
    }
    ServerSocket seed = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    started.push(seed);
    Path home = smallDisk.resolve(LONE);
    String join = "--join=127.0.0.1:" + seed.getLocalPort();
    Dcore.Running agent =
        dcore.start(
            "agent",
            "--name=" + LONE,
            "--data-dir=" + home,
            "--coordinator=gossip",
            "--crdt-replicas=3",
            join);
    started.push(() -> agent.process().destroyForcibly().waitFor());
    Dcore.await("it listens", PATIENCE, () -> Files.exists(home.resolve(AgentFacts.FILE)));
    return AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
  }

  /// Publishes more than the 16 MiB that a topic keeps by default.
  private void leaveSubscriberBehind() throws Exception {
    dcore.run("publish", "news", "first", "--durable").succeeded();
    dcore.run("subscribe", "news", "--as", "reports", "--idle", "1s").succeeded();
    AdminClient agent = dcore.client("n1");
    for (int i = 0; i < 34; i++) {
      agent.send("POST", "/v1/topic/publish", new byte[500 << 10], "topic", "news");
    }
  }

  private void failSchedule() throws Exception {
    try (DcoreClient client = DcoreClient.connect(dcore.dataDirectory())) {
      var _ =
          client.schedule(
              "report",
              "*/5 * * * * *",
              ZoneOffset.UTC,
              _ -> {
                throw new IOException("no report");
              });
      expect(leader.name(), Alert.SCHEDULE_FAILED);
      awaitExpected();
    }
  }

  private void killJob() throws Exception {
    dcore.run("queue", "put", "jobs", "doomed", "--attempts", "1").succeeded();
    String receipt = dcore.run("queue", "take", "jobs").succeeded().out().split(" ", -1)[0];
    dcore.run("queue", "release", "jobs", receipt).succeeded();
    expect(leader.name(), Alert.JOBS_DEAD);
  }

  private void fillSmallDisk() throws IOException {
    long free = Files.getFileStore(smallDisk).getUsableSpace();
    Files.write(smallDisk.resolve("filler"), new byte[(int) free - (4 << 20)]);
    expect(LONE, Alert.DISK_FILLS);
  }

  /// Fills one quota, and four fifths of the table of quotas.
  private void fillQuotas() throws IOException {
    put("team/0/key", 1_000);
    for (int i = 0; i < QuotaMachine.QUOTAS_MAX * 4 / 5; i++) {
      leader.send("PUT", "/v1/quota", new byte[0], "prefix", "team/" + i + "/", "bytes", "1000");
    }
    expect(leader.name(), Alert.QUOTA_FULL, Alert.TABLE_FILLS);
  }

  private void gatherInOneZone() throws Exception {
    for (String name : NAMES) {
      dcore.client(name).post("/v1/tags", "set", name.equals("n1") ? "zone=a" : "zone=b");
    }
    expect(leader.name(), Alert.ZONE_HOLDS_MAJORITY);
  }

  private void cutOffAndLeaveBehind(String follower) throws Exception {
    chaos("partition", follower);
    Callable<Void> writer =
        () -> {
          for (int i = 0; i < WRITES_EACH; i++) {
            put("small", 1);
          }
          return null;
        };
    try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> each : writers.invokeAll(Collections.nCopies(WRITERS, writer))) {
        each.get();
      }
    }
    expect(follower, Alert.UNWELL, Alert.NO_LEADER);
    expect(leader.name(), Alert.MEMBER_DEAD, Alert.REPLICA_SILENT, Alert.REPLICA_LAGS);
    expect(leader.name(), Alert.VOTER_MISSING);
  }

  /// With one voter partitioned, every majority includes at least one of these two.
  private void slowDisks(ScheduledExecutorService load, String one, String other) throws Exception {
    chaos("disk", one, "--slow", "1100ms");
    chaos("disk", other, "--slow", "1100ms");
    repeat(load, () -> put("small", 1));
    expect(one, Alert.DISK_SLOW);
    expect(leader.name(), Alert.WRITES_SLOW);
  }

  /// The agent changes a tag faster than its messages arrive, so no peer's view matches its own.
  private void outrunGossip(ScheduledExecutorService load, String agent) throws Exception {
    chaos("net", agent + "->*", "--delay", "200ms");
    AdminClient client = dcore.client(agent);
    repeat(load, () -> client.post("/v1/tags", "set", "now=" + System.nanoTime()));
    expect(agent, Alert.VIEWS_DIFFER);
  }

  private void failCheckpoint(String agent) throws Exception {
    chaos("disk", agent, "--full");
    AdminClient client = dcore.client(agent);
    assertThrows(AdminClient.Refused.class, () -> client.post("/v1/store/checkpoint"));
    expect(agent, Alert.CHECKPOINTS_FAIL);
  }

  private void fillStore() {
    AdminClient.Refused refused =
        assertThrows(
            AdminClient.Refused.class,
            () -> {
              for (int i = 0; i < 200; i++) { // Over twice what `--memory 256m` holds.
                put("large/" + i, 512 << 10);
              }
            });
    assertEquals(ErrorCode.STORE_FULL, ErrorCode.of(refused), refused::toString);
    expect(leader.name(), Alert.STORE_FILLS, Alert.STORE_FULL);
  }

  private void failSync(String agent) throws Exception {
    chaos("disk", agent, "--fail-sync");
    put("small", 1);
    expect(agent, Alert.STORE_STOPPED);
  }

  private void expect(String agent, Alert... alerts) {
    for (Alert each : alerts) {
      expected.put(each.title(), agent);
    }
  }

  private void awaitExpected() throws Exception {
    awaitExpected(FIRES_WITHIN);
  }

  private void awaitExpected(Duration timeout) throws Exception {
    for (Map.Entry<String, String> each : expected.entrySet()) {
      String query = "ALERTS{alertstate='firing',alertname='" + each.getKey() + "'}";
      Dcore.await(
          each.getKey() + " fires for " + each.getValue() + "; see " + directory,
          timeout,
          () -> prometheus.labels("instance", query).contains(each.getValue()));
      fired.add(each.getKey());
    }
    expected.clear();
  }

  private JsonObject put(String key, int bytes) throws IOException {
    return leader.send("PUT", "/v1/kv", new byte[bytes], "key", key);
  }

  private void chaos(String... fault) throws Exception {
    List<String> command = new ArrayList<>(List.of("chaos"));
    command.addAll(List.of(fault));
    command.addAll(List.of("--for", "1h", "--force", "--agent", leader.name()));
    dcore.run(command.toArray(new String[0])).succeeded();
  }

  /// Repeats the request until the executor is closed.
  private static void repeat(ScheduledExecutorService load, Callable<JsonObject> request) {
    Runnable once =
        () -> {
          try {
            request.call();
          } catch (Exception e) {
            IO.println("a request failed under the faults: " + e);
          }
        };
    var _ = load.scheduleWithFixedDelay(once, 0, 100, TimeUnit.MILLISECONDS);
  }

  private static boolean succeeds(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    IO.print(said);
    return process.waitFor() == 0;
  }
}
