package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Ports;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests nodes that bootstrap a group once the expected number of nodes have found each other.
@Tag("real-time")
final class ExpectTest {

  @TempDir private Path directory;

  @Test
  void aSingleNodeBootstrapsImmediatelyAndResumesAfterARestart() throws Exception {
    try (Node node = builder().expect(1).start()) {
      awaitPut(node);
    }
    try (Node node = builder().start()) {
      awaitPut(node);
      assertEquals("value", node.keyValues().get("key").orElseThrow());
    }
  }

  @Test
  void aNodeThatIsItsOwnSeedUnderAnotherNameBootstraps() throws Exception {
    int port = Ports.free();
    try (Node node =
        builder().bind("127.0.0.1:" + port).seeds("localhost:" + port).expect(1).start()) {
      awaitPut(node);
      assertEquals("value", node.keyValues().get("key").orElseThrow());
    }
  }

  @Test
  void aStandaloneStoreCannotBeShared() throws Exception {
    try (Node node = builder().start()) {
      node.keyValues().bytes().put("key".getBytes(StandardCharsets.UTF_8), new byte[1]).join();
    }
    NodeFailed refused = assertThrows(NodeFailed.class, () -> builder().expect(1).start());
    assertTrue(
        String.valueOf(refused.getMessage()).contains("standalone store"), refused.getMessage());
  }

  private NodeBuilder builder() {
    return Node.builder().name("n1").dataDirectory(directory);
  }

  private static void awaitPut(Node node) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        node.keyValues().put("key", "value");
        return;
      } catch (GroupFailed e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
        Thread.sleep(20);
      }
    }
  }
}
