package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.process.Processes;
import dev.dcore.testbed.cluster.ThisHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that an unmodified etcdctl works with the agents that `up` starts, over TLS and with the
/// options that `up` prints. The tests share the agents but use separate keys.
@Tag("real-time")
@Tag("soak")
@Needs("etcdctl")
class EtcdctlIT {
  private static final int AGENTS = 3;
  private static final Pattern WITH_OPTIONS = Pattern.compile("etcdctl( --[a-z-]+[= ]\\S+)+");

  private static Dcore dcore;
  private static List<Integer> ports;
  private static String printedLine;
  private static String etcdctl;

  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void up(@TempDir Path directory) throws Exception {
    dcore = new Dcore(directory);
    do {
      ports = ThisHost.freePorts(AGENTS);
    } while (ports.getLast() != ports.getFirst() + AGENTS - 1);
    String said =
        dcore
            .run(
                "up",
                "--detach",
                "--etcd",
                "" + ports.getFirst(),
                "--etcd-snapshot-client",
                "local",
                "--etcd-max-request-bytes",
                "3m")
            .succeeded()
            .out();
    Matcher line = WITH_OPTIONS.matcher(said);
    assertTrue(line.find(), said);
    etcdctl = line.group();
    printedLine = said.substring(line.start()).lines().findFirst().orElseThrow();
  }

  @AfterEach
  void endCommands() {
    started.forEach(Process::destroyForcibly);
  }

  @AfterAll
  static void down() throws Exception {
    dcore.run("down").succeeded();
  }

  @Test
  void theLineThatUpPrintsWorks() throws Exception {
    assertTrue(printedLine.contains("https://"), printedLine);
    shell(printedLine).await().succeeded();
  }

  @Test
  void keysAreWrittenListedAndDeleted() throws Exception {
    assertEquals("OK\n", run("put kv/a 1"));
    assertEquals("OK\nkv/a\n1\n", run("put kv/a 2 --prev-kv"));
    run("put kv/b 3");

    assertEquals("kv/b\n3\nkv/a\n2\n", run("get kv/ --prefix --order DESCEND"));
    assertEquals("2\n", run("del kv/ --prefix"));
    assertEquals("", run("get kv/ --prefix"));
  }

  @Test
  void theKeysAreThoseOfDcoreKv() throws Exception {
    run("put shared/one from-etcdctl");
    dcore.run("kv", "put", "shared/two", "from-dcore").succeeded();

    assertEquals("from-etcdctl", dcore.run("kv", "get", "shared/one").succeeded().out().strip());
    assertEquals("shared/two\nfrom-dcore\n", run("get shared/two"));
  }

  @Test
  void aTransactionTakesTheBranchThatItsComparisonChooses() throws Exception {
    String txn = "txn <<END\nversion(\"txn\") = \"0\"\n\nput txn first\n\nget txn\n\nEND";

    assertEquals("SUCCESS\n\nOK\n", run(txn));
    assertEquals("FAILURE\n\ntxn\nfirst\n", run(txn));
  }

  @Test
  void aWatchCatchesUpAndThenFollows() throws Exception {
    Dcore.Running watch = start("watch watched --prev-kv --rev " + put("watched 1"));
    awaitOutput(watch, "PUT\nwatched\n1\n");

    run("del watched");

    awaitOutput(watch, "PUT\nwatched\n1\nDELETE\nwatched\n1\nwatched\n\n");
  }

  @Test
  void aLeaseIsListedRenewedAndRevokedWithItsKey() throws Exception {
    String lease = run("lease grant 3600").split(" ", -1)[1];
    run("put leased 1 --lease " + lease);

    assertTrue(run("lease list").contains(lease + "\n"));
    assertTrue(run("lease timetolive --keys " + lease).endsWith("attached keys([leased])\n"));
    assertEquals(
        "lease " + lease + " keepalived with TTL(3600)\n", run("lease keep-alive --once " + lease));
    run("lease revoke " + lease);
    assertEquals("", run("get leased"));
    assertEquals("lease " + lease + " already expired\n", run("lease timetolive " + lease));
  }

  @Test
  void aCommandRunsOnlyAfterTheLockIsReleased() throws Exception {
    Dcore.Running holder = start("lock lock");
    awaitKeys("lock/", 1);
    Dcore.Running waiter = start("lock lock echo ran");
    awaitKeys("lock/", 2);
    assertEquals("", Files.readString(waiter.out()));

    awaitOutput(holder, "lock/\\w+\n\n");
    Dcore.signal("INT", holder.process().pid());

    assertEquals("ran\n", waiter.await().succeeded().out());
  }

  @Test
  void theSecondCandidateIsElectedWhenTheFirstResigns() throws Exception {
    Dcore.Running first = start("elect election first");
    awaitOutput(first, "election/\\w+\nfirst\n");
    Dcore.Running observer = start("elect --listen election");
    awaitOutput(observer, "election/\\w+\nfirst\n");
    Dcore.Running second = start("elect election second");
    awaitKeys("election/", 2);
    assertEquals("", Files.readString(second.out()));

    Dcore.signal("INT", first.process().pid());

    awaitOutput(second, "election/\\w+\nsecond\n");
    awaitOutput(observer, "election/\\w+\nfirst\nelection/\\w+\nsecond\n");
  }

  @Test
  void aCompactionEndsReadsOfEarlierRevisions() throws Exception {
    long gone = put("compacted 1");
    long kept = put("compacted 2");
    assertEquals("compacted\n1\n", run("get compacted --rev " + gone));

    run("compaction " + kept);

    start("get compacted --rev " + gone).await().says(1, "required revision has been compacted");
    assertEquals("compacted\n2\n", run("get compacted --rev " + kept));
  }

  @Test
  void everyAgentIsAHealthyMemberAndOneLeads() throws Exception {
    List<String> members = run("member list").lines().toList();
    assertEquals(AGENTS, members.size(), members.toString());
    for (int i = 0; i < AGENTS; i++) {
      String member =
          "\\w+, started, n%d, .*, https://127.0.0.1:%d, false".formatted(i + 1, ports.get(i));
      assertTrue(members.stream().anyMatch(line -> line.matches(member)), members.toString());
    }
    start("endpoint health --cluster").await().succeeded();
    Dcore.await(
        "one leader",
        PATIENCE,
        () ->
            run("endpoint status --cluster")
                    .lines()
                    .filter(line -> line.contains("B, true,"))
                    .count()
                == 1);
    assertEquals("", run("alarm list"));
  }

  @Test
  void maintenanceJobsDefragmentAndSaveABackupWithALargeValue() throws Exception {
    Path value = Files.writeString(dcore.workDirectory().resolve("value"), "x".repeat(2_000_000));
    Path file = dcore.workDirectory().resolve("snapshot.db");
    run("put maintained <" + value);
    run("defrag");

    String one = etcdctl.replaceFirst("(--endpoints[= ][^ ,]+)\\S*", "$1");
    shell(one + " --dial-timeout 60s snapshot save " + file).await().succeeded();

    dcore.run("backup", "--verify", file.toString()).succeeded();
    assertEquals("1\n", run("del maintained"));
  }

  @Test
  void aClientWithoutItsCertificateWritesNothing() throws Exception {
    String anonymous = etcdctl.replaceAll(" --(cert|key)[= ]\\S+", "");

    Dcore.Ended refused = shell(anonymous + " --command-timeout 1s put anonymous 1").await();

    assertNotEquals(0, refused.exitCode(), refused.out());
    assertEquals("", run("get anonymous"));
  }

  /// etcdctl logs every failed call, and does not retry the puts of `check perf`.
  @Test
  @Tag("soak-only")
  void aRollingRestartFailsNoCall() throws Exception {
    String endpoints =
        ports.stream().map(port -> "https://127.0.0.1:" + port).collect(joining(","));
    String all =
        etcdctl.replaceFirst("--endpoints[= ]\\S+", "--endpoints " + endpoints)
            + " --dial-timeout 60s ";
    String lease = run("lease grant 20").split(" ", -1)[1];
    Dcore.Running renewals = shell(all + "lease keep-alive " + lease);
    Dcore.Running watch = shell(all + "watch rolling --rev " + put("rolling 0"));
    for (String way : List.of("TERM", "leave", "drain")) {
      Dcore.Running load = shell(all + "check perf --prefix load/" + way);
      awaitLoad();
      String leader = dcore.leader();
      stop(way.equals("leave") ? (leader.equals("n1") ? "n2" : "n1") : leader, way);
      dcore.run("up", "--detach").succeeded();
      Dcore.await(
          "all agents are ready",
          PATIENCE,
          () -> shell(all + "endpoint health").await().exitCode() == 0);
      put("rolling " + way);
      load.process().destroyForcibly().waitFor();
      assertEquals("", Files.readString(load.err()), way);
    }

    awaitOutput(
        watch, "PUT\nrolling\n0\nPUT\nrolling\nTERM\nPUT\nrolling\nleave\nPUT\nrolling\ndrain\n");
    assertTrue(renewals.process().isAlive(), renewals.said());
    String metrics = dcore.run("metrics", "grpc*", "--agent", "n1").succeeded().out();
    assertTrue(metrics.contains("grpc_server_handled"), metrics);
  }

  private void awaitLoad() throws Exception {
    String count = "get load/ --prefix --limit 1 -w json";
    Object before = JsonObject.parse(run(count)).get("count");
    Dcore.await(
        "more writes",
        PATIENCE,
        () -> !Objects.equals(before, JsonObject.parse(run(count)).get("count")));
  }

  private static void stop(String agent, String way) throws Exception {
    long pid = dcore.pid(agent);
    if (way.equals("drain")) {
      dcore.run("drain", agent, "--wait").succeeded();
    }
    if (way.equals("TERM")) {
      Dcore.signal(way, pid);
    } else {
      dcore.run("leave", "--agent", agent).succeeded();
    }
    Dcore.await(
        agent + " exits",
        PATIENCE,
        () -> ProcessHandle.of(pid).isEmpty() || Processes.isZombie(pid));
  }

  /// @return the revision
  private long put(String keyAndValue) throws Exception {
    return JsonObject.parse(run("put -w json " + keyAndValue)).object("header").number("revision");
  }

  private void awaitKeys(String prefix, int count) throws Exception {
    Dcore.await(
        count + " keys below " + prefix,
        PATIENCE,
        () ->
            run("get --keys-only --prefix " + prefix)
                    .lines()
                    .filter(line -> !line.isEmpty())
                    .count()
                == count);
  }

  private static void awaitOutput(Dcore.Running command, String regex) throws Exception {
    try {
      Dcore.await(regex, PATIENCE, () -> Files.readString(command.out()).matches(regex));
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; it said: " + command.said(), e);
    }
  }

  private String run(String arguments) throws Exception {
    return start(arguments).await().succeeded().out();
  }

  private Dcore.Running start(String arguments) throws Exception {
    long patience = PATIENCE.toSeconds();
    return shell(
        "%s --dial-timeout %ds --command-timeout %<ds %s".formatted(etcdctl, patience, arguments));
  }

  private Dcore.Running shell(String line) throws Exception {
    Path out = Files.createTempFile(dcore.workDirectory(), "out", ".txt");
    Path err = Files.createTempFile(dcore.workDirectory(), "err", ".txt");
    ProcessBuilder shell = dcore.process(List.of("/bin/bash", "-c", "exec " + line));
    started.add(shell.redirectOutput(out.toFile()).redirectError(err.toFile()).start());
    return new Dcore.Running(started.getLast(), out, err);
  }
}
