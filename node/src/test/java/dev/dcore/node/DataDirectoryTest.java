package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.replica.GroupRestore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A data directory holds either a standalone store or a replica, and never switches between them.
@Tag("real-time")
class DataDirectoryTest {
  private static final byte[] KEY = "key".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path directory;

  @Test
  void aReplicaDoesNotOverwriteAStandaloneStore() throws Exception {
    try (Node node = builder().start()) {
      var _ = await(node.keyValues().bytes().put(KEY, KEY));
      var _ = await(node.replica().orElseThrow().compact());
    }

    try (Node node = builder().voters().start()) {
      assertFailed("a standalone store", node.whenDown());
    }

    try (Node node = builder().start()) {
      assertTrue(await(node.keyValues().bytes().get(KEY)).isPresent());
    }
  }

  @Test
  void aReplicaRestartsWithItsSavedVoters() throws Exception {
    try (Node node = builder().voters().start().awaitUp(PATIENCE)) {
      var _ = await(node.keyValues().bytes().put(KEY, KEY));
    }

    try (Node node = builder().start().awaitUp(PATIENCE)) {
      assertTrue(await(node.keyValues().bytes().get(KEY)).isPresent());
    }
  }

  /// Simulates a directory from release 0.1, which did not persist the voters.
  @Test
  void aStandaloneStoreDoesNotOverwriteAReplica() throws Exception {
    try (Node node = builder().voters().start().awaitUp(PATIENCE)) {
      var _ = await(node.keyValues().bytes().put(KEY, KEY));
    }
    for (String ballot : GroupRestore.BALLOTS) {
      Files.delete(directory.resolve(ballot));
    }

    try (Node node = builder().start()) {
      assertEquals(false, node.group().isPresent());
      assertFailed("a replica of a replicated store", node.keyValues().bytes().put(KEY, KEY));
    }
  }

  private NodeBuilder builder() {
    return Node.builder().name("n1").dataDirectory(directory);
  }

  private static void assertFailed(String why, CompletableFuture<?> failing) {
    String message =
        assertThrows(ExecutionException.class, () -> await(failing)).getCause().getMessage();
    assertTrue(message.contains(why), message);
  }

  private static <T> T await(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}
