package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.replica.restore.EraClock;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.internal.store.ReplicaGroup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@ExtendWith(InSimulator.class)
class BackupTest {
  /// A group's internal state has a record with this same key.
  private static final byte[] KEY = "cterm".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path directory;

  /// The checkpoint is intact, and is the only data left.
  @Test
  void aReplicaThatADamagedLogHasStoppedStillGivesItsCheckpoint() throws Exception {
    Path backup = directory.resolve("backup");
    Path home = directory.resolve("n1");
    NodeId voter = Node.identity(home);
    NodeBuilder builder = Node.builder().name("n1").dataDirectory(home).voters(voter.toString());
    try (Node node = builder.start()) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      var _ = node.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var _ = group.checkpoint().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    try (Stream<Path> segments = Files.list(home.resolve("wal"))) {
      for (Path segment : segments.toList()) {
        Files.write(segment, new byte[] {1}, StandardOpenOption.WRITE);
      }
    }
    try (Node node = builder.start()) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      String stopped = "";
      for (long since = System.nanoTime(); stopped.isEmpty(); ) {
        assertTrue(System.nanoTime() - since < PATIENCE.toNanos());
        Thread.sleep(1);
        stopped = group.status().join().stopped();
      }
      assertTrue(stopped.contains("damaged"), stopped);
      try (StateView state =
              ((ReplicaGroup) group).stateAlone().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
          OutputStream out = Files.newOutputStream(backup)) {
        BackupFormat.write(state, out);
      }
    }
    assertFalse(BackupContents.read(backup).store().whole().confirmed());

    Group.restore(backup, List.of(home), List.of(voter));

    try (Node node = builder.start()) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      assertTrue(
          node.keyValues().bytes().get(KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS).isPresent());
      try (OutputStream out = Files.newOutputStream(backup)) {
        group.backup(out);
      }
    }
    assertTrue(
        BackupContents.read(backup).store().whole().confirmed(),
        "a majority confirms what was restored");
  }

  /// The first update can reach a replica before the replica has pulled from its writer.
  @Test
  void aBackupDuringTheFirstUpdateOfReplicatedDataLacksNothing() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Thread.sleep(Duration.ofSeconds(3));
    Group group = cluster.node(2).group().orElseThrow();
    var update = cluster.node(1).crdts().set("s").addAsync("first", Consistency.ONE);

    for (long entries = 0; entries == 0; ) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      group.backup(out);
      BackupContents backup = BackupContents.read(new ByteArrayInputStream(out.toByteArray()));
      assertEquals(List.of(), backup.lacks());
      assertFalse(update.isCompletedExceptionally());
      entries = backup.dataTypes().entries();
    }
  }

  @Test
  void aRestoredStoreEnforcesItsQuotas() throws Exception {
    Path backup = directory.resolve("backup");
    Path home = directory.resolve("n1");
    NodeId voter = Node.identity(home);
    NodeBuilder builder = Node.builder().name("n1").dataDirectory(home).voters(voter.toString());
    try (Node node = builder.start();
        OutputStream out = Files.newOutputStream(backup)) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      node.keyValues().put("team/1", "v");
      byte[] quota = QuotaMachine.COMMANDS.encode(new QuotaMachine.SetLimit("team/", 300));
      var _ = group.submit(NamedMachines.request(QuotaMachine.NAME, quota)).join();
      group.backup(out);
    }

    Group.restore(backup, List.of(home), List.of(voter));

    try (Node node = builder.start()) {
      TextKeyValues keys = node.awaitUp(PATIENCE).keyValues();
      keys.put("team/2", "v");
      var refused = assertThrows(DcoreException.class, () -> keys.put("team/3", "v"));
      assertEquals(ErrorCode.STORE_FULL, refused.code(), refused.getMessage());
    }
  }

  @Test
  void theBackupOfAClosedReplicaHasTheEndOfItsLogAndChangesNothing() throws Exception {
    Path backup = directory.resolve("backup");
    Path home = directory.resolve("n1");
    String voter = Node.identity(home).toString();
    try (Node node = Node.builder().name("n1").dataDirectory(home).voters(voter).start()) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      var _ = node.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var _ = group.checkpoint().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var _ =
          node.keyValues().bytes().put(new byte[] {1}, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertThrows(IOException.class, () -> Group.backupOffline(home, backup));
    }
    List<Object> before = contents(home);

    assertEquals(List.of(), Group.backupOffline(home, backup));

    assertEquals(2, BackupContents.read(backup).store().whole().keys());
    assertEquals(before, contents(home));
    Path own = directory.resolve("own");
    NodeId _ = Node.identity(own);
    String refusal =
        assertThrows(IOException.class, () -> Group.backupOffline(own, backup)).getMessage();
    assertTrue(refusal.contains("holds no replica"), refusal);
  }

  @Test
  void theBackupOfAClosedStandaloneStoreHasTheEndOfItsLog() throws Exception {
    Path backup = directory.resolve("backup");
    Path home = directory.resolve("n1");
    try (Node node = Node.builder().name("n1").dataDirectory(home).start()) {
      node.keyValues().put("after the last checkpoint", "value");
    }

    assertEquals(List.of(), Group.backupOffline(home, backup));

    assertEquals(1, BackupContents.read(backup).store().whole().keys());
  }

  @Test
  void theBackupOfASoleVoterHasTheEntriesBeforeTheDamageOfItsLog() throws Exception {
    Path backup = directory.resolve("backup");
    Path home = directory.resolve("n1");
    try (Node node = start(home, List.of(Node.identity(home)))) {
      for (String key : List.of("intact", "damaged, with its batch", "later")) {
        node.keyValues().put(key, "value");
      }
    }
    Path segment = home.resolve("wal/0000000000000001.log");
    String log = Files.readString(segment, StandardCharsets.ISO_8859_1);
    Files.writeString(segment, log.replace("damaged", "DAMAGED"), StandardCharsets.ISO_8859_1);

    List<String> notes = Group.backupOffline(home, backup);

    assertTrue(notes.getFirst().contains("from there on may be missing"), notes::toString);
    assertFalse(BackupContents.read(backup).store().whole().confirmed());
    String saved = Files.readString(backup, StandardCharsets.ISO_8859_1);
    assertTrue(saved.contains("intact") && !saved.contains("later"));
  }

  private static List<Object> contents(Path home) throws IOException {
    List<Object> contents = new ArrayList<>();
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        contents.add(file);
        contents.add(ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  /// No voter may mistake its replaced log for a lost one.
  @Test
  void aMajorityIsEnoughAfterARestore() throws Exception {
    Path backup = directory.resolve("backup");
    List<Path> homes = Stream.of("n0", "n1", "n2").map(directory::resolve).toList();
    List<NodeId> voters = new ArrayList<>();
    for (Path home : homes) {
      voters.add(Node.identity(home));
    }
    try (Node first = start(homes.get(0), voters);
        Node second = start(homes.get(1), voters, first.address().toString());
        Node _ = start(homes.get(2), voters, first.address().toString())) {
      Group group = second.group().orElseThrow();
      var _ = second.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      // Ensure that this replica has the write before backing it up.
      var _ =
          second
              .keyValues()
              .bytes()
              .get(KEY, ReadLevel.FOLLOWER)
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      try (OutputStream out = Files.newOutputStream(backup)) {
        group.backup(out);
      }
    }

    Group.restore(backup, homes, voters);

    assertEquals(voters.stream().sorted().toList(), Node.findVoters(homes.get(2)));
    Path again = directory.resolve("again");
    assertEquals(List.of(), Group.backupOffline(homes.get(2), again));
    assertEquals(
        1,
        BackupContents.read(again).store().whole().keys(),
        "a backup that is only staged can be backed up");

    try (Node first = start(homes.get(0), voters);
        Node second = start(homes.get(1), voters, first.address().toString())) {
      Group group = second.group().orElseThrow();
      assertTrue(
          second.keyValues().bytes().get(KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS).isPresent());
      assertEquals("", first.group().orElseThrow().status().join().notes());
      assertEquals("", group.status().join().notes());
    }
  }

  /// The restore fails on the second directory: the first is complete, and the third still has its
  /// old store.
  @Test
  void noNodeStartsOnARestoreThatWasInterrupted() throws Exception {
    Path backup = directory.resolve("backup");
    try (OutputStream out = Files.newOutputStream(backup)) {
      BackupFormat.write(new StateStore(new MemoryBytes()).latest(), out);
    }
    List<Path> homes = Stream.of("n0", "n1", "n2").map(directory::resolve).toList();
    List<NodeId> voters = new ArrayList<>();
    for (Path home : homes) {
      voters.add(Node.identity(home));
    }
    Path obstacle = Files.createDirectories(homes.get(1).resolve("wal/not/empty"));
    assertThrows(IOException.class, () -> Group.restore(backup, homes, voters));

    for (Path home : homes.subList(1, 3)) {
      String refusal = assertThrows(NodeFailed.class, () -> start(home, voters)).getMessage();
      assertTrue(refusal.contains("was interrupted: run `dcore restore` again"), refusal);
    }

    Files.delete(obstacle);
    Group.restore(backup, homes, voters);
    try (Node second = start(homes.get(1), voters);
        Node _ = start(homes.get(2), voters, second.address().toString())) {
      var _ = second.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static Node start(Path home, List<NodeId> voters, String... seeds) throws Exception {
    return Node.builder()
        .name(home.getFileName().toString())
        .dataDirectory(home)
        .seeds(seeds)
        .voters(voters.stream().map(NodeId::toString).toArray(String[]::new))
        .start()
        .awaitUp(PATIENCE);
  }

  @Test
  void aBackupIsRestoredOnlyIntoAMatchingDirectory() throws Exception {
    Path shared = directory.resolve("shared");
    Path home = directory.resolve("n1");
    NodeId voter = Node.identity(home);
    try (Node node =
        Node.builder().name("n1").dataDirectory(home).voters(voter.toString()).start()) {
      node.awaitUp(PATIENCE);
      Group group = node.group().orElseThrow();
      var _ =
          node.keyValues()
              .bytes()
              .put(KEY, KEY, Duration.ofHours(1))
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      try (OutputStream out = Files.newOutputStream(shared)) {
        group.backup(out);
      }
    }
    Path own = directory.resolve("own");
    try (Node node = Node.builder().name("n2").dataDirectory(directory.resolve("n2")).start()) {
      var _ = node.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      try (OutputStream out = Files.newOutputStream(own)) {
        node.replica().orElseThrow().backup(out);
      }
    }

    assertEquals(
        1,
        BackupContents.read(shared).store().whole().keys(),
        "what a group keeps for itself does not count");
    assertEquals(1, BackupContents.read(own).store().whole().keys());
    Path untouched = directory.resolve("untouched");
    String refusal =
        assertThrows(IOException.class, () -> Group.restore(shared, List.of(untouched), List.of()))
            .getMessage();
    assertTrue(refusal.contains("replicated"), refusal);
    String other =
        assertThrows(
                IOException.class, () -> Group.restore(own, List.of(untouched), List.of(voter)))
            .getMessage();
    assertTrue(other.contains("own store") && !other.contains("again"), other);
    assertTrue(Files.notExists(untouched));
    assertEquals(1, BackupContents.read(own).store().whole().keys());
    Group.restore(own, List.of(directory.resolve("n2")), List.of());
  }

  /// Neither the backup nor the new directory has any record of the first restore.
  @Test
  void aSecondRestoreIntoANewDirectoryReusesNoRevision() throws Exception {
    Path backup = directory.resolve("backup");
    try (OutputStream out = Files.newOutputStream(backup)) {
      BackupFormat.write(new StateStore(new MemoryBytes()).latest(), out);
    }

    long first = revisionAfterRestore(backup, "n1", 0);
    long second = revisionAfterRestore(backup, "n2", 0);

    assertTrue(first < second && second < 1L << 53, first + ", then " + second);
    assertTrue(first > EraClock.SHORT_END, "an earlier release may have restored this store");
    assertTrue(revisionAfterRestore(backup, "n3", 2 * second) > 2 * second);
  }

  @Test
  void revisionsKeepAtMostFourteenDigitsThroughRestores() throws Exception {
    Path backup = directory.resolve("backup");
    try (Node node = Node.builder().name("n0").dataDirectory(directory.resolve("n0")).start();
        OutputStream out = Files.newOutputStream(backup)) {
      var _ = node.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      node.replica().orElseThrow().backup(out);
    }

    long first = revisionAfterRestore(backup, "n1", 0);
    long second = revisionAfterRestore(backup, "n2", 0);

    assertTrue(first < second && second < EraClock.SHORT_END, first + ", then " + second);
  }

  private long revisionAfterRestore(Path backup, String name, long revisionMin) throws Exception {
    Path home = directory.resolve(name);
    Group.restore(backup, List.of(home), List.of(), "", revisionMin);
    try (Node node = Node.builder().name(name).dataDirectory(home).start()) {
      var _ = node.keyValues().bytes().put(KEY, KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      return node.keyValues()
          .bytes()
          .get(KEY)
          .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .orElseThrow()
          .revision();
    }
  }

  /// Release 0.1 used a different layout for a standalone store.
  @Test
  void aBackupOfAnEarlierReleasesOwnStoreIsRestored() throws Exception {
    Path backup = directory.resolve("backup");
    StateStore store = new StateStore(new MemoryBytes());
    byte[] mortal = {'s'};
    Change forever = new Change.Put(KEY, KEY, StateStore.NEVER);
    Change expiring = new Change.Put(mortal, KEY, 1_500_000_000L);
    var _ = store.apply(StateBatch.withoutHistory(7, 0, List.of(forever)));
    var _ = store.apply(StateBatch.withoutHistory(8, 0, List.of(expiring)));
    try (OutputStream out = Files.newOutputStream(backup)) {
      BackupFormat.write(store.latest(), out);
    }

    assertEquals(2, BackupContents.read(backup).store().whole().keys());
    Group.restore(backup, List.of(directory.resolve("n1")), List.of());

    try (Node node = Node.builder().name("n1").dataDirectory(directory.resolve("n1")).start()) {
      KvItem kept =
          node.keyValues().bytes().get(KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS).orElseThrow();
      assertArrayEquals(KEY, kept.value());
      assertEquals(7, kept.revision());
      for (long since = System.nanoTime();
          node.keyValues().bytes().get(mortal).join().isPresent(); ) {
        assertTrue(System.nanoTime() - since < PATIENCE.toNanos(), "it does not expire");
        Thread.sleep(10);
      }
    }
  }
}
