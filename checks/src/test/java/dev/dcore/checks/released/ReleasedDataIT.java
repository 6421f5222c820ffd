package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the current build opens the data directories and backups of every release, finds all
/// their data, and can continue to use it.
///
/// [RecordRelease] describes the recordings of 0.2 and later. The 0.1 recordings contain keys and
/// leases, and their `NAME.json` is the output of `kv list --limit 1000 --json`.
@Tag("real-time")
@Tag("soak")
class ReleasedDataIT {
  private static final List<String> CLUSTERS =
      List.of("memory-stopped", "memory-killed", "rocksdb-stopped", "rocksdb-killed");
  private static final String STARTED_BY_UP = "0.2/rocksdb-killed";

  @TempDir private Path directory;

  private final List<Recording> running = new ArrayList<>();

  @AfterEach
  void close() {
    running.forEach(Recording::close);
  }

  /// Only `soak` opens the recordings of 0.5 and 0.6, because those of 0.7 hold the same kinds of
  /// data.
  static List<String> versions() {
    return Soak.ON
        ? List.of("0.2", "0.3", "0.4", "0.5", "0.6", "0.7")
        : List.of("0.2", "0.3", "0.4", "0.7");
  }

  static List<String> shared() {
    return versions().stream()
        .filter(version -> version.compareTo("0.4") >= 0)
        .map(version -> version + "/shared")
        .toList();
  }

  /// Resources get new owners only after the recorded leases expire, ten seconds after startup. All
  /// of a release's clusters are opened first, so that these waits overlap.
  @ParameterizedTest
  @MethodSource("versions")
  void aClusterKeepsEverything(String version) throws Exception {
    Map<String, Recording> opened = new LinkedHashMap<>();
    for (String cluster : CLUSTERS) {
      String name = version + "/" + cluster;
      if (name.equals(STARTED_BY_UP)) {
        continue;
      }
      Recording recording = recording();
      opened.put(name, recording);
      assertAll(name, () -> assertData(name, recording.unpack(name).start()));
    }
    opened.forEach((name, each) -> assertAll(name, () -> assertCoordinationAndJoin(name, each)));
  }

  /// Starts the cluster as an operator would. The application is recompiled, as the changelog asks.
  @ParameterizedTest
  @ValueSource(strings = STARTED_BY_UP)
  void upStartsAClusterWithEverything(String name) throws Exception {
    Dcore dcore = new Dcore(directory);
    try (Recording recording = new Recording(directory)) {
      recording.unpack(name);
      Path shop = Path.of("src/test/java", Shop.class.getName().replace('.', '/') + ".java");
      dcore.run("up", "--detach", "--app=" + shop.toAbsolutePath()).succeeded();
      assertData(name, recording);
      assertCoordinationAndJoin(name, recording);
    } finally {
      dcore.run("down");
    }
  }

  private static void assertData(String name, Recording recording) throws Exception {
    RecordedContents contents = RecordedContents.of(recording, name);
    contents.sameAnswers(/* fromBackup= */ false);
    contents.sameHistory();
    contents.storeWorks(/* fromBackup= */ false);
    contents.jobsWork(/* fromBackup= */ false);
    contents.messagesArriveOnce();
    contents.tokensKeepTheirRoles("n3");
    if (contents.since("0.3")) {
      contents.crdtsWork();
      try (EtcdDoor server = recording.serveEtcd()) {
        contents.etcdWorks(server.endpoint(), /* fromBackup= */ false);
      }
    }
    if (contents.since("0.4")) {
      assertRights(recording, contents, "n3");
    }
  }

  private static void assertCoordinationAndJoin(String name, Recording recording) throws Exception {
    RecordedContents contents = RecordedContents.of(recording, name);
    contents.coordinationWorks(/* fromBackup= */ false);
    contents.servicesBecomeHealthy();

    NodeBuilder joining = Node.builder().cluster(recording.cluster().cluster());
    joining.seeds(recording.cluster().nodes().getFirst().address());
    recording.start("n4", joining.joinToken(contents.facts().text("joinToken"))).awaitUp(PATIENCE);
    recording.close();
  }

  private static void assertRights(Recording recording, RecordedContents contents, String agent)
      throws Exception {
    contents.rights().tokensWork(agent);
    try (EtcdDoor server = recording.serveEtcdWithTls()) {
      RecordedRights.certificatesStayRevoked(
          server.endpoint(), recording.authority(), recording.directory());
    }
  }

  /// A backup is a snapshot of the store, without key history. Since 0.4 it also contains CRDTs,
  /// grants and revocations. All agents are restored first, so that their waits for the old leases
  /// overlap.
  @Test
  void aBackupRestoresEverythingIntoTheOtherKindOfState() throws Exception {
    Map<String, RecordedContents> restored = new LinkedHashMap<>();
    for (String version : versions()) {
      for (String state : List.of("rocksdb", "memory")) {
        String name = version + (state.equals("memory") ? "/rocksdb-stopped" : "/memory-stopped");
        assertAll(name, () -> restored.put(name, assertRestored(name, state)));
      }
    }
    restored.forEach(
        (name, each) ->
            assertAll(
                name,
                () -> each.jobsWork(/* fromBackup= */ true),
                () -> each.coordinationWorks(/* fromBackup= */ true)));
  }

  private RecordedContents assertRestored(String name, String state) throws Exception {
    Recording recording = recording();
    RecordedContents contents = RecordedContents.of(recording, name);
    NodeBuilder agent = contents.since("0.4") ? recording.withAuthorityOf(name) : Node.builder();
    recording.restore(name + ".dcb", state, agent.application(new Shop()));
    contents.sameAnswers(/* fromBackup= */ true);
    contents.storeWorks(/* fromBackup= */ true);
    if (contents.since("0.3")) {
      try (EtcdDoor server = recording.serveEtcd()) {
        contents.etcdWorks(server.endpoint(), /* fromBackup= */ true);
      }
    }
    if (contents.since("0.4")) {
      contents.crdtsWork();
      contents.tokensKeepTheirRoles("n1");
      assertRights(recording, contents, "n1");
    }
    return contents;
  }

  /// Creates a recording in a new directory. Its agents run until the test ends.
  private Recording recording() throws IOException {
    running.add(new Recording(Files.createTempDirectory(directory, "recording")));
    return running.getLast();
  }

  @ParameterizedTest
  @MethodSource("shared")
  void agentsThatShareKeysByGossipKeepEverything(String name) throws Exception {
    try (Recording recording = new Recording(directory)) {
      assertShared(RecordedContents.of(recording.unpack(name).start(), name), "n2");
      for (String age : RecordedContents.AGES) {
        new RecordedSharedKeys(recording.calls(), age).leaseWorks();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("shared")
  void aBackupRestoresWhatAgentsSharedByGossip(String name) throws Exception {
    try (Recording recording = new Recording(directory)) {
      NodeBuilder agent = recording.withAuthorityOf(name);
      agent.coordinator(Coordinators.gossip()).sharedKeys(true);
      recording.restoreAlone(name + ".dcb", agent);
      assertShared(RecordedContents.of(recording, name), "n1");
    }
  }

  /// @param last the agent that must see what `n1` writes
  private static void assertShared(RecordedContents contents, String last) throws Exception {
    contents.sameSharedAnswers();
    for (String age : RecordedContents.AGES) {
      new RecordedSharedKeys(contents.calls(), age).work(last);
    }
    contents.rights().tokensWork(last);
  }

  /// All stores are restored first, so that their waits for the old leases overlap.
  @Test
  void anAgentsOwnStoreAndItsBackupKeepEverything() {
    Map<String, RecordedContents> restored = new LinkedHashMap<>();
    for (String version : versions()) {
      String name = version + "/own";
      assertAll(name, () -> restored.put(name, assertOwnStoreAndRestore(name)));
    }
    restored.forEach((name, each) -> assertAll(name, () -> each.jobsWork(/* fromBackup= */ true)));
  }

  @Test
  void anAgentsOwnStoreAcceptsNewCommandsAtOnce() throws Exception {
    Calls calls = recording().unpack("0.7/own").start().calls();

    assertTrue(calls.send("POST", "/v1/queue/put", "1", "queue", "new", "key", "a").flag("added"));
  }

  /// Restoring the backup undoes the changes made by the first round of checks.
  private RecordedContents assertOwnStoreAndRestore(String name) throws Exception {
    Recording recording = recording();
    RecordedContents contents = RecordedContents.of(recording, name);
    recording.unpack(name).start();
    contents.sameAnswers(/* fromBackup= */ false);
    contents.sameHistory();
    contents.storeWorks(/* fromBackup= */ false);
    contents.jobsWork(/* fromBackup= */ false);

    restore(recording, name + ".dcb");
    contents.sameAnswers(/* fromBackup= */ true);
    contents.storeWorks(/* fromBackup= */ true);
    return contents;
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.6/members", "0.7/members"})
  void aClusterKeepsItsVotersWriteOffsAndFormerHolders(String name) throws Exception {
    Recording recording = recording().startMembers(name);
    var members = new RecordedMembers(recording.calls(), Recording.facts(name));

    RecordedContents.of(recording, name).sameAnswers(/* fromBackup= */ false);
    assertEquals(RecordedMembers.VOTERS, recording.calls().voters());
    members.dataIsKept(RecordedMembers.WITHOUT_REPLICA);
    members.renewLease();
    members.theWriteOffHolds();
    assertFormerHolder(recording);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.6/members", "0.7/members"})
  void aBackupKeepsTheFormerHolders(String name) throws Exception {
    Recording recording = recording();
    recording.restore(name + ".dcb", "memory", recording.withAuthorityOf(name));

    new RecordedMembers(recording.calls(), Recording.facts(name)).dataIsKept("n1");
    assertFormerHolder(recording);
  }

  private static void assertFormerHolder(Recording recording) throws Exception {
    try (EtcdDoor server = recording.serveEtcdWithTls()) {
      RecordedRights.formerHolderStaysBound(
          RecordedMembers.FORMER_HOLDER,
          server.endpoint(),
          recording.authority(),
          recording.directory());
    }
  }

  /// The files are the output of `sim run --runs 6 --shard I/2 --json`, for a test that passes.
  @Test
  void theShardsOfACampaignAreMerged() throws Exception {
    String first = Recording.file("0.5/shard-1.json").toString();
    String second = Recording.file("0.5/shard-2.json").toString();

    String merged =
        new Dcore(directory).run("sim", "merge", first, second, "--json").succeeded().out();

    assertEquals(6, JsonObject.parse(merged).number("runs"));
  }

  /// The recording has three agents with leases, stopped by `down` after two checkpoints. The test
  /// then restores a backup of that cluster.
  @Test
  void aClusterOfTheFirstReleaseAndItsBackupKeepTheirKeys() throws Exception {
    try (Recording recording = new Recording(directory)) {
      recording.unpack("0.1/cluster").start();
      assertKeys("0.1/cluster", keys(recording), Set.of());
      recording.calls().send("PUT", "/v1/kv", "written by this release", "key", "new");

      restore(recording, "0.1/backup.dcb");
      assertKeys("0.1/cluster", keys(recording), Set.of("position", "created"));
    }
  }

  /// The three recorded agents were killed while clients wrote keys prefixed with `late`. The test
  /// starts them on different ports.
  @Test
  void aKilledClusterOfTheFirstReleaseKeepsItsKeysAndLeases() throws Exception {
    try (Recording recording = new Recording(directory)) {
      recording.unpack("0.1/killed").moveToFreePorts().start();
      List<JsonObject> acknowledged =
          keys(recording).stream()
              .filter(key -> !String.valueOf(key.get("key")).startsWith("late"))
              .toList();
      assertKeys("0.1/killed", acknowledged, Set.of());
      assertEquals(21, recording.calls().post("/v1/lease/keep-alive?lease=21").number("lease"));
    }
  }

  /// The recording is the standalone store of an agent started by `up --coordinator gossip`.
  @Test
  void anAgentsOwnStoreOfTheFirstReleaseKeepsItsKeys() throws Exception {
    try (Recording recording = new Recording(directory)) {
      assertKeys("0.1/own", keys(recording.unpack("0.1/own").start()), Set.of());
    }
  }

  @Test
  void anAgentsOwnStoreOfTheFirstReleaseIsRebuiltFromItsLog() throws Exception {
    try (Recording recording = new Recording(directory).unpack("0.1/own")) {
      Files.delete(recording.directory().resolve(".dcore/n1/checkpoint/0000000002.manifest"));
      assertKeys("0.1/own", keys(recording.start()), Set.of());
    }
  }

  private static void restore(Recording recording, String backup) throws Exception {
    recording.close();
    new Dcore(recording.directory()).run("restore", Recording.file(backup).toString()).succeeded();
    recording.start();
  }

  private static List<JsonObject> keys(Recording recording) throws Exception {
    return recording.calls().get("/v1/kv/list", "limit", 1_000).list("keys");
  }

  private static void assertKeys(String name, List<JsonObject> found, Set<String> ignored)
      throws Exception {
    List<JsonObject> recorded = Recording.facts(name).list("keys");
    assertTrue(recorded.size() > 1);
    RecordedContents.assertContains(name, recorded, found, ignored);
  }
}
