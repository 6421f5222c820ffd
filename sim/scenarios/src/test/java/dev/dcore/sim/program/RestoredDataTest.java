package dev.dcore.sim.program;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Crdts;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that a restore merges a backup's replicated data with the surviving data.
final class RestoredDataTest {
  private static final Duration VIRTUAL_TIMEOUT = Duration.ofSeconds(30);

  private final List<Node> nodes = new ArrayList<>();
  private Path root = Path.of("");
  private Path backup = Path.of("");

  @Test
  void aNewClusterHasAllDataAndItsQuorumsCountOnlyItsOwnMembers() {
    run(
        () -> {
          stop();
          restore("x", "y");
          restore("x", "y");
          start("x", "y");

          assertEquals(List.of(3L, Set.of("early", "kept")), values(crdts(0)), "without a peer");
          crdts(0).counter("visits").add(10, ALL);
          crdts(1).counter("visits").add(100, ALL);
          assertEquals(113, crdts(0).counter("visits").get(ALL));
          assertEquals(
              List.of("x", "y"), crdts(1).replicas().stream().map(Crdts.Replica::member).toList());
        });
  }

  @Test
  void laterUpdatesOfSurvivingDirectoriesStayAndNothingCountsTwice() {
    run(
        () -> {
          updateAfterTheBackup();
          stop();
          restore("a", "b", "new");
          start("a", "b", "new");

          crdts(2).counter("visits").add(100);
          assertAll(List.of(113L, Set.of("kept", "late")));
        });
  }

  @Test
  void aDirectoryThatIsOlderThanTheBackupGetsItsUpdatesAndDeletions() {
    run(
        () -> {
          nodes.removeLast().close();
          updateAfterTheBackup();
          backUp();
          stop();
          restore("b");
          start("b");

          assertEquals(List.of(13L, Set.of("kept", "late")), values(crdts(0)));
        });
  }

  @Test
  void aStoppedNodesDirectoryGivesTheSameData() {
    run(
        () -> {
          stop();
          assertEquals(List.of(), Group.backupOffline(root.resolve("b"), backup));
          restore("x");
          start("x");

          assertEquals(List.of(3L, Set.of("early", "kept")), values(crdts(0)));
          assertEquals(4, crdts(0).counter("visits").add(1, ALL));
        });
  }

  @Test
  void aDamagedReplicaIsReportedByABackupAndReplacedByARestore() {
    run(
        () -> {
          stop();
          Path home = root.resolve("a");
          try (Stream<Path> log = Files.list(home.resolve("dcore-crdt-wal"))) {
            for (Path segment : log.toList()) {
              String bytes = Files.readString(segment, ISO_8859_1);
              Files.writeString(segment, bytes.replace("visits", "VISITS"), ISO_8859_1);
            }
          }
          Path lacking = root.resolve("lacking");
          var _ = Group.backupOffline(home, lacking);
          List<String> lacks = BackupContents.read(lacking).lacks();
          assertTrue(lacks.toString().contains("the replicated data types"), lacks::toString);

          restore("a");
          start("a");

          assertEquals(List.of(3L, Set.of("early", "kept")), values(crdts(0)));
        });
  }

  /// Starts members `a` and `b`, writes on both, takes a backup, and then runs the test.
  private void run(Simulated.Program test) {
    Runs.calmly(
        () -> {
          root = Files.createTempDirectory("cluster");
          backup = root.resolve("backup");
          try {
            start("a", "b");
            crdts(0).counter("visits").add(1, ALL);
            crdts(1).counter("visits").add(2, ALL);
            crdts(1).set("names").addAll(List.of("early", "kept"), ALL);
            backUp();
            test.run();
          } finally {
            stop();
          }
        });
  }

  private void updateAfterTheBackup() throws Exception {
    crdts(0).counter("visits").add(10);
    crdts(0).set("names").remove("early");
    crdts(0).set("names").add("late");
  }

  private void backUp() throws Exception {
    try (OutputStream out = Files.newOutputStream(backup)) {
      long _ = nodes.getFirst().group().orElseThrow().backup(out);
    }
  }

  private void restore(String... names) throws Exception {
    Group.restore(backup, Stream.of(names).map(root::resolve).toList(), ids(names));
  }

  private void start(String... names) throws Exception {
    String[] voters = ids(names).stream().map(NodeId::toString).toArray(String[]::new);
    for (String name : names) {
      NodeBuilder builder = Node.builder().name(name).dataDirectory(root.resolve(name));
      if (!nodes.isEmpty()) {
        builder.seeds(nodes.getFirst().address().toString());
      }
      nodes.add(builder.voters(voters).start().awaitUp(VIRTUAL_TIMEOUT));
    }
    nodes.getFirst().keyValues().put("greeting", "hello");
  }

  private void stop() {
    nodes.reversed().forEach(Node::close);
    nodes.clear();
  }

  private List<NodeId> ids(String... names) throws Exception {
    List<NodeId> ids = new ArrayList<>();
    for (String name : names) {
      ids.add(Node.identity(root.resolve(name)));
    }
    return ids;
  }

  private Crdts crdts(int node) {
    return nodes.get(node).crdts().within(VIRTUAL_TIMEOUT);
  }

  private void assertAll(List<Object> expected) throws Exception {
    for (Node node : nodes) {
      assertEquals(expected, Awaited.value(() -> values(node.crdts()), expected::equals));
    }
    assertEquals(expected.getFirst(), crdts(0).counter("visits").get(ALL));
  }

  private static List<Object> values(Crdts crdts) throws Exception {
    return List.of(crdts.counter("visits").get(), crdts.set("names").elements());
  }
}
