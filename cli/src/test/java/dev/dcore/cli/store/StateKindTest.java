package dev.dcore.cli.store;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Group;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a node recovers all its data, whichever storage engine it is started with.
@Tag("real-time")
@Needs("linux")
class StateKindTest {

  private static final int HISTORY_BYTES = 100_000;

  @TempDir private Path directory;

  @Test
  void dataSurvivesAChangeOfStorageEngine() throws Exception {
    write(builder().storageEngine("memory"), "a");
    write(builder().storageEngine("rocksdb"), "b");
    assertTrue(files("checkpoint").isEmpty(), "it is in one place");
    assertEquals(List.of(), PrivateFiles.openToOthers(directory));
    try (Node node = started(builder())) {
      assertEquals("rocksdb", node.storageEngine(), "as before");
    }
    write(builder().storageEngine("memory"), "c");
    assertTrue(files("state").isEmpty(), "it is in one place");
    assertFalse(files("checkpoint").isEmpty());

    try (Node node = started(builder())) {
      assertEquals("memory", node.storageEngine());
      for (String key : new String[] {"a", "b", "c"}) {
        assertTrue(get(node, key), key);
      }
    }
  }

  @Test
  void theHistoryMovesWithTheStateAndKeepsItsLimit() throws Exception {
    HistoryUsage before;
    try (Node node = started(builder().storageEngine("rocksdb").historyBytes(HISTORY_BYTES))) {
      Group group = node.group().orElseThrow();
      // The limit applies once the leader knows that no replica of an earlier release is left.
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      do {
        var _ = node.keyValues().bytes().put(bytes("k"), new byte[HISTORY_BYTES / 10]).join();
        before = group.history().join();
        assertTrue(System.nanoTime() < deadline, before.toString());
      } while (before.bytes() < HISTORY_BYTES * 0.8 || before.bytes() > HISTORY_BYTES);
    }

    try (Node node = started(builder().storageEngine("memory").historyBytes(HISTORY_BYTES))) {
      assertTrue(get(node, "k"));
      assertEquals(before, node.group().orElseThrow().history().join());
    }
  }

  @Test
  void aStandaloneStoreHasNoSettingsForItsHistory() {
    NodeBuilder alone = Node.builder().name("n1").dataDirectory(directory).history(PATIENCE);

    String why = assertThrows(IllegalArgumentException.class, alone::start).getMessage();

    assertTrue(why.contains("only a replicated store"), why);
  }

  /// A node that stops before its first flush leaves such stale checkpoints behind.
  @Test
  void checkpointsOfEarlierTimesDoNotComeBack() throws Exception {
    write(builder().storageEngine("memory"), "a");
    write(builder().storageEngine("memory"), "b");
    Path kept = directory.resolve("kept");
    Files.createDirectory(kept);
    for (Path each : files("checkpoint")) {
      Files.copy(each, kept.resolve(each.getFileName()));
    }
    write(builder().storageEngine("rocksdb"), "c");
    for (Path each : files("kept")) {
      Files.copy(each, directory.resolve("checkpoint").resolve(each.getFileName()));
    }

    try (Node node = started(builder().storageEngine("memory"))) {
      assertTrue(get(node, "c"));
    }
  }

  @Test
  void aBackupTakesThePlaceOfADamagedState() throws Exception {
    Path backup = directory.resolve("backup");
    write(builder().storageEngine("rocksdb"), "a");
    try (Node node = started(builder());
        OutputStream out = Files.newOutputStream(backup)) {
      node.group().orElseThrow().backup(out);
    }
    for (Path file : files("state/rocksdb.1")) {
      Files.write(file, new byte[] {1, 2, 3});
    }
    String why = assertThrows(NodeFailed.class, builder()::start).getMessage();
    assertTrue(why.contains("with --state rocksdb"), why);

    Group.restore(backup, List.of(directory), List.of(Node.identity(directory)));

    try (Node node = started(builder())) {
      assertEquals("rocksdb", node.storageEngine());
      assertTrue(get(node, "a"));
    }
    Group.restore(backup, List.of(directory), List.of(Node.identity(directory)), "memory");
    try (Node node = started(builder())) {
      assertEquals("memory", node.storageEngine());
      assertTrue(get(node, "a"));
    }
  }

  @Test
  void anUnknownStorageEngineIsRefused() throws Exception {
    write(builder().storageEngine("RocksDB"), "a");
    NodeFailed refused =
        assertThrows(NodeFailed.class, builder().storageEngine("cuneiform")::start);
    assertFalse(files("state").isEmpty(), "it has not moved");

    assertEquals(
        "there is no state store called cuneiform; available stores: [rocksdb]",
        refused.getMessage());
  }

  private NodeBuilder builder() {
    return Node.builder().name("n1").dataDirectory(directory).voters();
  }

  private static Node started(NodeBuilder builder) throws Exception {
    return builder.start().awaitUp(PATIENCE);
  }

  private static void write(NodeBuilder builder, String key) throws Exception {
    try (Node node = started(builder)) {
      KeyValues store = node.keyValues().bytes();
      var _ = store.put(bytes(key), bytes(key)).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var _ = node.group().orElseThrow().checkpoint().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static boolean get(Node node, String key) throws Exception {
    return node.keyValues()
        .bytes()
        .get(bytes(key))
        .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .isPresent();
  }

  private List<Path> files(String name) throws Exception {
    try (Stream<Path> files = Files.list(directory.resolve(name))) {
      return files.toList();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
