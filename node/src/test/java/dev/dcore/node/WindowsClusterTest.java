package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.testing.WindowsLike;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs a cluster's whole lifecycle under Windows file semantics. On Windows it uses the real file
/// system.
@Tag("real-time")
final class WindowsClusterTest {
  private final WindowsLike windows = new WindowsLike();
  private final List<Node> running = new ArrayList<>();
  private final List<NodeId> voters = new ArrayList<>();
  private final CountDownLatch installed = new CountDownLatch(1);
  private Path root;

  @Test
  void aClusterIsCertifiedCompactedRestoredAndDeleted(@TempDir Path real) throws Exception {
    root = (OS.WINDOWS.isCurrentOs() ? real : windows.directory()).resolve("cluster");
    var _ = Authority.create(root.resolve("authority"), "life");
    List<Path> homes = Stream.of("n1", "n2", "n3").map(root::resolve).toList();
    for (Path home : homes) {
      voters.add(Node.identity(home));
    }
    start(homes.get(0));
    Node node = start(homes.get(1));
    node.keyValues().put("kept", "first");
    running.removeLast().halt();
    node = start(homes.get(1));
    for (Node each : running) {
      truncateLog(each);
    }
    start(homes.get(2));
    assertTrue(installed.await(PATIENCE_SECONDS, SECONDS), "the late voter gets a snapshot");
    Path backup = root.resolve("backup.dcb");
    assertEquals(Optional.of("first"), node.keyValues().get("kept"));
    try (OutputStream out = Files.newOutputStream(backup)) {
      node.group().orElseThrow().backup(out);
    }
    node.keyValues().put("kept", "second");
    stop();

    Group.restore(backup, homes, voters);
    var _ = Group.backupOffline(homes.get(0), root.resolve("offline.dcb"));
    assertEquals(2, BackupContents.read(root.resolve("offline.dcb")).store().whole().keys());
    start(homes.get(0));
    assertEquals(Optional.of("first"), start(homes.get(1)).keyValues().get("kept"));
    stop();

    for (Path home : homes) {
      assertEquals(List.of(), PrivateFiles.openToOthers(home));
    }
    PrivateFiles.deleteTree(root);
  }

  private static void truncateLog(Node node) throws Exception {
    Group group = node.group().orElseThrow();
    do {
      node.keyValues().put("by", node.name());
      var _ = group.compact().get(PATIENCE_SECONDS, SECONDS);
    } while (group.status().get(PATIENCE_SECONDS, SECONDS).raft().boundary() < 2);
  }

  private Node start(Path home) throws Exception {
    Node node =
        Node.builder()
            .name(home.getFileName().toString())
            .cluster("life")
            .dataDirectory(home)
            .authorityDirectory(root.resolve("authority"))
            .seeds(running.stream().map(each -> each.address().toString()).toArray(String[]::new))
            .voters(voters.stream().map(NodeId::toString).toArray(String[]::new))
            .tracer(
                (_, event) -> {
                  if (event instanceof RaftTrace.Installed) {
                    installed.countDown();
                  }
                })
            .start();
    running.add(node);
    return node.awaitUp(PATIENCE);
  }

  @AfterEach
  void stop() {
    running.forEach(Node::halt);
    running.clear();
    assertEquals(List.of(), windows.openFiles());
  }
}
