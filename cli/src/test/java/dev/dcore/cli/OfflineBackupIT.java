package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the backup command in a subprocess, so that its heap can be limited.
@Tag("real-time")
@Tag("soak")
class OfflineBackupIT {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 500_000;

  @Test
  void aStoreThatIsLargerThanTheHeapIsBackedUp(@TempDir Path directory) throws Exception {
    Path home = directory.resolve("n1");
    try (Node node = Node.builder().name("n1").dataDirectory(home).voters().start()) {
      Group group = node.awaitUp(PATIENCE).group().orElseThrow();
      for (int key = 0; key < KEYS; key++) {
        var _ = node.keyValues().bytes().put(new byte[] {(byte) key}, new byte[VALUE_BYTES]).join();
      }
      var _ = group.compact().join();
    }

    new Dcore(directory, Map.of("DCORE_JVM_FLAGS", "-Xmx80m"))
        .runProcess("backup", "large.dcb", "n1")
        .succeeded();

    assertEquals(KEYS, BackupContents.read(directory.resolve("large.dcb")).store().whole().keys());
  }
}
