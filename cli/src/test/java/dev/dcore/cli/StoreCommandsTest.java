package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.store.BackupPlace;
import dev.dcore.cli.store.KvCommand;
import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the key-value commands on an agent that is the only voter.
@Tag("real-time")
class StoreCommandsTest {
  @TempDir private static Path directory;
  private static Path home = Path.of("");
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    home = directory.resolve("n1");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").voters(), home, any);
    for (String key : List.of("a/1", "b/1", "b/2", "c/1")) {
      succeeds("kv", "put", key, "v");
    }
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void allKeysAreListedAcrossPages() throws Exception {
    for (int i = 0; i < 3; i++) {
      succeeds("kv", "put", "pages/" + i, "x".repeat(400 << 10));
    }

    List<String> table = succeeds("kv", "list", "pages/", "--all").lines().toList();
    List<String> json = succeeds("kv", "list", "pages/", "--all", "--json").lines().toList();

    assertEquals(2, keys("pages/", "").size(), "one page");
    assertEquals(
        List.of("KEY", "pages/0", "pages/1", "pages/2"),
        table.stream().map(line -> line.split(" ", -1)[0]).toList());
    assertEquals(3, json.size());
    assertEquals("pages/2", JsonObject.parse(json.getLast()).get("key"));
    succeeds("kv", "delete", "--prefix", "pages/");
  }

  @Test
  void aPageAtTheRevisionOfTheFirstIsOfTheSameSnapshot() throws Exception {
    succeeds("kv", "put", "snapshot/1", "v");
    AdminClient http = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
    long revision = http.get("/v1/kv/list", "prefix", "snapshot/").number("revision");
    succeeds("kv", "delete", "snapshot/1");

    JsonObject page = http.get("/v1/kv/list", "prefix", "snapshot/", "revision", revision);

    assertEquals(1, page.list("keys").size());
    assertEquals(revision, page.number("revision"));
  }

  @Test
  void allDeletedSettingsArePurgedAtOnce() throws Exception {
    for (String key : List.of("old/1", "old/2", "kept", "kept")) {
      succeeds("config", "set", key, "1");
    }
    succeeds("config", "delete", "old/1");
    succeeds("config", "delete", "old/2");
    run("config", "purge").says(2, "either a key or --deleted");

    assertTrue(succeeds("config", "purge", "--deleted", "--json").contains("old/2"));

    run("config", "history", "old/1").says(1, "has no key");
    succeeds("config", "rollback", "kept");
  }

  @Test
  void aPageBeginsAfterAnyKeyAndHasNoForeignOnes() throws Exception {
    assertEquals(List.of("b/1", "b/2"), keys("b/", "a/1"));
    assertEquals(List.of("b/2"), keys("b/", "b/1"));
    assertEquals(List.of(), keys("b/", "c/1"));
    assertEquals(List.of(), keys("b/", "b/2"));
  }

  @Test
  void aComparisonKeepsTheLeaseUnlessItIsGivenAnother() throws Exception {
    String lease = succeeds("lease", "grant", "--ttl", "1h").strip();
    succeeds("kv", "put", "leased", "1", "--lease", lease);
    succeeds("kv", "cas", "leased", "1", "2");
    assertEquals(
        lease, JsonObject.parse(succeeds("kv", "get", "leased", "--json")).text("leaseText"));
    assertEquals(Long.parseLong(lease), leaseOf("leased"));
    succeeds("kv", "cas", "leased", "2", "3", "--ttl", "1d");
    assertTrue(leaseOf("leased") > Long.parseLong(lease));
    succeeds("kv", "cas", "leased", "3", "4", "--lease", lease);
    assertEquals(Long.parseLong(lease), leaseOf("leased"));
    assertEquals(1, run("kv", "cas", "leased", "3", "5", "--ttl", "1h").exitCode());
    succeeds("kv", "cas", "--create", "made", "1", "--lease", lease);
    assertEquals(Long.parseLong(lease), leaseOf("made"));
  }

  @Test
  void aQuotaRefusesWhatDoesNotFitUntilItIsRemoved() throws Exception {
    String half = "x".repeat(500);
    succeeds("kv", "put", "team/1", half);
    assertTrue(run("quota", "set", "team/*", "1KiB").toString().contains("not a pattern"));
    assertTrue(run("quota", "set", "keys:team/", "1KiB").toString().contains("all kinds"));
    assertEquals("team/ uses 634 B of 1.0 KiB\n", succeeds("quota", "set", "team/", "1KiB"));
    assertEquals("PREFIX  USED   LIMIT\nteam/   634 B  1.0 KiB\n", succeeds("quota", "list"));
    String json = succeeds("quota", "list", "--json");
    assertTrue(json.replace(" ", "").contains("\"usedBytes\":634"), json);

    var refused = run("kv", "put", "team/2", half, "--json");
    assertTrue(refused.toString().contains("STORE_FULL"), refused.toString());
    assertTrue(refused.toString().contains("quota of 1024 bytes"), refused.toString());
    assertEquals(1, run("queue", "put", "team/jobs", half).exitCode());

    succeeds("quota", "remove", "team/");
    succeeds("kv", "put", "team/2", half);
    assertEquals(1, run("quota", "remove", "team/").exitCode());
    assertTrue(succeeds("audit", "--name", "team/").contains("[bytes=1024]"));
  }

  @Test
  void aDeletionSaysIfItRemovesTheSettingsHistory() throws Exception {
    succeeds("config", "set", "full/limit", "1");
    assertEquals("", run("config", "delete", "full/limit").succeeded().err());
    succeeds("config", "rollback", "full/limit");
    succeeds("quota", "set", "full/", "1KiB");
    Dcore.Ended deleted = run("config", "delete", "full/limit");
    succeeds("quota", "remove", "full/");
    assertTrue(deleted.succeeded().err().contains("history is removed"), deleted::toString);

    run("config", "purge", "full%2Flimit").says(1, "has no key");
    assertEquals("removed 1 change of full/limit\n", succeeds("config", "purge", "full/limit"));
  }

  @Test
  void getReturnsTheExactBytesThatWerePut() throws Exception {
    succeeds("kv", "put", "exact", "one line");
    assertEquals("one line", succeeds("kv", "get", "exact"));
    byte[] shown = KvCommand.Get.shown("a\r\nb\u001b".getBytes(StandardCharsets.UTF_8));
    assertEquals("a\nb?\n", new String(shown, StandardCharsets.UTF_8));
  }

  @Test
  @Needs("posix")
  void aBackupReplacesWhatALinkNamesAndWritesThroughNoOther() throws Exception {
    Path target = Files.writeString(directory.resolve("target"), "old");
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("target"));
    Path others = Files.writeString(directory.resolve("others"), "theirs");
    Files.createSymbolicLink(directory.resolve("target.partial"), others);
    succeeds("backup", link.toString());
    assertTrue(Files.isSymbolicLink(link), "the link was replaced");
    assertTrue(BackupContents.read(target).store().whole().keys() >= 4);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
    assertEquals("theirs", Files.readString(others));
    Path dangling = Files.createSymbolicLink(directory.resolve("dangling"), Path.of("made-anew"));
    succeeds("backup", dangling.toString());
    assertTrue(Files.isRegularFile(directory.resolve("made-anew")));
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(1, left.filter(file -> file.toString().endsWith(".partial")).count());
    }
  }

  @Test
  @Needs("posix")
  void aBackupIsWrittenToAndReadFromAPipe() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Path copy = directory.resolve("copy");
    CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> copied(pipe, copy));
    succeeds("backup", pipe.toString());
    assertTrue(reader.get(PATIENCE_SECONDS, TimeUnit.SECONDS) > 0);
    assertTrue(BackupContents.read(copy).store().whole().keys() >= 4);
    assertFalse(Files.isRegularFile(pipe), "the pipe was replaced");

    CompletableFuture<Long> writer = CompletableFuture.supplyAsync(() -> copied(copy, pipe));
    Path read = BackupPlace.of(pipe).read();
    assertTrue(writer.get(PATIENCE_SECONDS, TimeUnit.SECONDS) > 0);
    assertEquals(-1, Files.mismatch(copy, read));
    Files.delete(read);
  }

  @Test
  void aBackupCanGoToStandardOutput() {
    Dcore.Ended ended = run("backup", "-");
    assertEquals(0, ended.exitCode(), ended::err);
    assertTrue(ended.err().contains("the backup holds "), ended::err);
    assertTrue(ended.out().startsWith("DCBK"), ended::out);
  }

  @Test
  @Needs("posix")
  void aBackupOverwritesNoSpecialFile() throws Exception {
    Path socket = directory.resolve("socket");
    try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.bind(UnixDomainSocketAddress.of(socket));
      run("backup", socket.toString()).is(1, "it is neither a file nor a pipe");
      run("backup", directory.toString()).is(1, "it is a directory");
      assertTrue(Files.exists(socket));
    }
  }

  @Test
  void aBackupIsTakenWhereTheReplicaWorks() throws Exception {
    Path cluster = directory.resolve("cluster");
    String voter = Node.identity(cluster.resolve("n2")).toString();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent works =
        Agent.start(Node.builder().name("n2").voters(voter), cluster.resolve("n2"), any)) {
      String seed = works.node().address().toString();
      Path damaged = cluster.resolve("n1");
      String alone = Node.identity(damaged).toString();
      Files.write(damaged.resolve("ballot.0"), new byte[] {1});
      Files.write(damaged.resolve("ballot.1"), new byte[] {1});
      try (Agent stopped =
          Agent.start(Node.builder().name("n1").seeds(seed).voters(alone), damaged, any)) {
        List<RecordedNode> nodes =
            Stream.of(stopped, works)
                .map(Agent::facts)
                .map(facts -> new RecordedNode(facts.name(), facts.address(), facts.admin(), null))
                .toList();
        new ClusterFile("dcore", "raft", nodes, List.of(), List.of(voter), 0, "", false)
            .write(cluster);
        String file = directory.resolve("of-two").toString();

        CommandLineTest.run("backup", file, "--agent", "n1", "--data-dir", cluster.toString())
            .says(1, "the log in wal is missing");
        CommandLineTest.run("backup", file, "--data-dir", cluster.toString()).says(0, "");
      }
    }
  }

  @Test
  void aRestoreRefusesANegativeRevision() throws Exception {
    String option = "--min-revision";
    String file = directory.resolve("before" + option).toString();
    succeeds("backup", file);

    CommandLineTest.run("restore", file, directory.resolve(option).toString(), option + "=-1")
        .is(2, "the minimum revision must be 0 to");
  }

  @Test
  void aReplicatedBackupIsRestoredForManuallyStartedAgents() throws Exception {
    String file = directory.resolve("for-others").toString();
    succeeds("backup", file);
    Path first = directory.resolve("first");
    String voter = Node.identity(first).toString();
    CommandLineTest.run("restore", file, "--data-dir", first.toString())
        .is(1, "restore FILE a b c");

    CommandLineTest.run("restore", file, first.toString()).says(0, "");

    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent _ = Agent.start(Node.builder().name("first").voters(voter), first, any)) {
      String got = CommandLineTest.run("kv", "get", "a/1", "--data-dir", first.toString()).out();
      assertEquals("v", got);
    }
  }

  @Test
  void anAgentThatIsRestoredWithMembersSaysWhomItWaitsFor() throws Exception {
    String file = directory.resolve("for-members").toString();
    succeeds("backup", file);
    Path east = directory.resolve("east");
    String there = east.toString();
    CommandLineTest.run("restore", file, "--members", "east,east", "--data-dir", there)
        .is(2, "east is named twice");
    CommandLineTest.run("restore", file, "--members", "west,", there).is(2, "with commas");
    assertTrue(Files.notExists(east));
    CommandLineTest.run("restore", file, "--members", "east", "--data-dir", there).succeeded();

    CommandLineTest.run("restore", file, "--members", "west, east", "--data-dir", there)
        .says(0, "");

    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent waiting = Agent.start(Node.builder().name("east").expect(2), east, any)) {
      waiting.node().awaitUp(Duration.ofSeconds(60));
      for (String command : List.of("status", "doctor")) {
        String said = CommandLineTest.run(command, "--data-dir", there).out();
        assertTrue(said.contains("waiting for west: run the same `dcore restore` on each"), said);
        assertTrue(said.contains("in the same letter case"), said);
      }
    }
  }

  @Test
  @Needs("linux")
  void aBackupIsRestoredIntoRocksDbOnANewMachine() throws Exception {
    String file = directory.resolve("large").toString();
    succeeds("backup", file);
    Path home = directory.resolve("on-disk");
    CommandLineTest.run("restore", file, home.toString(), "--state", "cuneiform")
        .says(1, "no state store called cuneiform");

    CommandLineTest.run("restore", file, home.toString(), "--state", "RocksDB").says(0, "");

    try (Node node = Node.builder().name("on-disk").dataDirectory(home).voters().start()) {
      assertEquals("rocksdb", node.storageEngine());
      assertEquals(Optional.of("v"), node.keyValues().get("a/1"));
    }
  }

  private static long copied(Path from, Path to) {
    try (var in = Files.newInputStream(from);
        var out = Files.newOutputStream(to)) {
      return in.transferTo(out);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> keys(String prefix, String after) throws Exception {
    String listed = succeeds("kv", "list", prefix, "--after", after, "--json");
    return JsonObject.parse(listed).list("keys").stream()
        .map(each -> String.valueOf(each.get("key")))
        .toList();
  }

  private static long leaseOf(String key) throws Exception {
    return JsonObject.parse(succeeds("kv", "get", key, "--json")).number("lease");
  }

  private static String succeeds(String... arguments) {
    Dcore.Ended ended = run(arguments);
    assertEquals(0, ended.exitCode(), ended::err);
    return ended.out();
  }

  private static Dcore.Ended run(String... arguments) {
    return CommandLineTest.run(
        Stream.concat(Stream.of(arguments), Stream.of("--data-dir", home.toString()))
            .toArray(String[]::new));
  }
}
