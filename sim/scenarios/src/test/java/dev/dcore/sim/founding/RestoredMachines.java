package dev.dcore.sim.founding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.store.OfflineRestore;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.SimProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Full nodes in a simulated run, with the steps that an operator takes to restore them.
final class RestoredMachines {
  static final byte[] KEY = Bytes.utf8("key");
  private static final int SECONDS_MAX = 60;

  private final Path root = Files.createTempDirectory("restore");
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, String> addresses = new TreeMap<>();
  final Path backup = root.resolve("store.dcb");

  /// The highest revision that the old store has issued.
  long revision;

  /// The nodes' settings besides name, directory and seeds.
  Consumer<NodeBuilder> settings = node -> node.expect(3);

  RestoredMachines() throws IOException {}

  /// Backs up a store of a, b and c, changes it, and stops all three.
  RestoredMachines afterABackup() throws Exception {
    start("a", "b", "c");
    awaitStore("a", "b", "c");
    backUp(backup);
    var _ = Dcore.await(keys("a").put(KEY, Bytes.utf8("after the backup")));
    revision = put("a");
    stop("a", "b", "c");
    return this;
  }

  void backUp(Path file) throws Exception {
    var _ = Dcore.await(keys("a").put(KEY, KEY));
    var _ = Dcore.await(keys("a").get(KEY, ReadLevel.FOLLOWER));
    try (OutputStream out = Files.newOutputStream(file)) {
      long _ = group("a").backup(out);
    }
  }

  Path directory(String name) {
    return root.resolve(name);
  }

  List<NodeId> ids(String... names) throws IOException {
    List<NodeId> ids = new ArrayList<>();
    for (String name : names) {
      ids.add(Node.identity(directory(name)));
    }
    return ids;
  }

  void useVoters(String... names) throws IOException {
    String[] ids = ids(names).stream().map(NodeId::toString).toArray(String[]::new);
    settings = node -> node.voters(ids);
  }

  /// Equivalent to `dcore restore FILE DIR…`.
  void restore(String... names) throws Exception {
    restore(backup, 0, List.of(), names);
  }

  void restore(Path file, long positionMin, List<String> members, String... names)
      throws Exception {
    OfflineRestore.run(
        file,
        List.of(names).stream().map(this::directory).toList(),
        members.isEmpty() ? ids(names) : List.of(),
        new RestoreOptions("", positionMin, members, true));
  }

  void start(String... names) throws Exception {
    for (String name : names) {
      NodeBuilder builder = Node.builder().name(name).dataDirectory(directory(name));
      if (addresses.containsKey(name)) {
        builder.bind(addresses.get(name));
      }
      settings.accept(builder.seeds(addresses.values().toArray(String[]::new)));
      Node node = builder.start();
      nodes.put(name, node);
      addresses.put(name, node.address().toString());
    }
  }

  void stop(String... names) {
    for (String name : names) {
      nodes.remove(name);
      process(name).losePower();
    }
  }

  /// Removes a machine from the seeds.
  void forget(String... names) {
    addresses.keySet().removeAll(List.of(names));
  }

  void wipe(String... names) throws IOException {
    for (String name : names) {
      PrivateFiles.deleteTree(directory(name));
      process(name).disk().wipe();
    }
  }

  SimProcess process(String name) {
    List<SimProcess> all = World.current().simulation().processes();
    return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  /// Waits up to two seconds for a machine's disk to complete this many more operations.
  void awaitDiskOperations(String name, int operations) throws InterruptedException {
    SimDisk disk = process(name).disk();
    long wanted = disk.completed() + operations;
    for (int i = 0; i < 4_000 && disk.completed() < wanted; i++) {
      Thread.sleep(Duration.ofNanos(500_000));
    }
  }

  Group group(String name) {
    return nodes.get(name).group().orElseThrow();
  }

  private KeyValues keys(String name) {
    return nodes.get(name).keyValues().bytes();
  }

  long put(String name) throws Exception {
    byte[] key = Bytes.utf8("written");
    var _ = Dcore.await(keys(name).put(key, key));
    return Dcore.await(keys(name).get(key)).orElseThrow().revision();
  }

  /// Waits until each of these replicas has caught up with a leader.
  void awaitStore(String... names) throws InterruptedException {
    for (String name : names) {
      String why = "";
      for (int i = 0; i == 0 || !why.isEmpty(); i++) {
        assertTrue(i < SECONDS_MAX, name + " has no store: " + why);
        Thread.sleep(Duration.ofSeconds(i == 0 ? 0 : 1));
        try {
          why = Dcore.await(group(name).status()).stopped();
          var _ = Dcore.await(keys(name).get(KEY, ReadLevel.FOLLOWER));
        } catch (DcoreException e) {
          why = String.valueOf(e.getMessage());
        }
      }
    }
  }

  /// Checks that these replicas hold the backup's data and share one era, which starts above the
  /// old store's revisions.
  ///
  /// @return the era
  long assertOneStore(int voters, String... names) throws Exception {
    awaitStore(names);
    long written = put(names[0]);
    TreeSet<Long> eras = new TreeSet<>();
    for (String name : names) {
      var keys = keys(name);
      var last = Dcore.await(keys.get(Bytes.utf8("written"), ReadLevel.FOLLOWER));
      assertEquals(written, last.map(each -> each.revision()).orElse(0L), "the write at " + name);
      assertArrayEquals(KEY, Dcore.await(keys.get(KEY, ReadLevel.LOCAL)).orElseThrow().value());
      eras.add(
          Dcore.await(keys.get(Bytes.utf8("dcore/era"), ReadLevel.LOCAL)).orElseThrow().revision());
      var status = Dcore.await(group(name).status());
      assertEquals(voters, status.raft().configuration().voters().size(), "the voters at " + name);
    }
    assertEquals(1, eras.size(), "the eras " + eras);
    assertTrue(eras.first() > revision, "the era " + eras + " after revision " + revision);
    revision = written;
    return eras.first();
  }

  /// Checks that after eight seconds these nodes still reject reads, with `words` in the error.
  void assertWait(String words, String... names) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(8));
    for (String name : names) {
      var keys = keys(name);
      String why =
          assertThrows(DcoreException.class, () -> Dcore.await(keys.get(KEY, ReadLevel.LOCAL)))
              .getMessage();
      assertTrue(String.valueOf(why).contains(words), name + ": " + why);
    }
  }
}
