package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@SuppressWarnings("deprecation") // The deprecated ways to keys are its subject.
class NodeStoreTest {
  private static final byte[] KEY = {1};

  @TempDir private Path directory;

  @Test
  void acceptsAnyTimeToLiveAndFailsTheFutureForAnInvalidKey() throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).start()) {
      NodeStore store = node.store();

      var _ = store.put(KEY, KEY, Duration.ofDays(1_000)).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      CompletableFuture<?> nameless = store.put(new byte[0], KEY);

      assertTrue(store.get(KEY).get(PATIENCE_SECONDS, TimeUnit.SECONDS).isPresent());
      Throwable why =
          assertThrows(
                  ExecutionException.class, () -> nameless.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
              .getCause();
      assertInstanceOf(StoreFailed.class, why);
    }
  }

  @Test
  void theDeprecatedWaysReachTheSameStandaloneStore() throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).start()) {
      node.keyValues().put("\1", "one");

      assertTrue(node.store().get(KEY).get().isPresent());
      assertTrue(node.store().keyValues().get(KEY).get().isPresent());
      assertTrue(node.sharedKeyValues().get(KEY).get().isPresent());
      assertTrue(node.replica().orElseThrow().keyValues().get(KEY).get().isPresent());
    }
  }

  @Test
  void theDeprecatedWaysReachTheSameReplicatedStore() throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).voters().start()) {
      long revision = node.keyValues().bytes().put(KEY, KEY).get().revision();

      assertTrue(node.group().orElseThrow().keyValues().get(KEY).get().isPresent());
      try (KeyWatch watch = node.sharedKeyValues().watch(KEY, 0).get()) {
        assertTrue(watch.revision() >= revision);
      }
      Throwable why =
          assertThrows(ExecutionException.class, node.store().put(KEY, KEY)::get).getCause();
      assertTrue(String.valueOf(why.getMessage()).contains("no standalone store"), why::toString);
    }
  }
}
