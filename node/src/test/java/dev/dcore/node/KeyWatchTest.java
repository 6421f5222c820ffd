package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.WatchNotice;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class KeyWatchTest {
  private static final int WATCHERS = 1_000;
  private static final int WRITES = 200;

  @TempDir private Path directory;

  @Test
  void aThousandWatchersGetEveryChangeAndACloseReason() throws Exception {
    List<KeyWatch> watches = new ArrayList<>();
    try (Node node = Node.builder().name("n1").dataDirectory(directory).voters().start();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      KeyValues keys = node.keyValues().bytes();
      keys.put(bytes("first"), bytes("value")).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      for (int i = 0; i < WATCHERS; i++) {
        watches.add(keys.watch(bytes("k"), 0).get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      }
      List<Future<Integer>> heard = new ArrayList<>();
      for (KeyWatch watch : watches) {
        heard.add(threads.submit(() -> changes(watch)));
      }
      List<CompletableFuture<KvAnswer.Stored>> written = new ArrayList<>();
      for (int i = 0; i < WRITES; i++) {
        written.add(keys.put(bytes("k" + i), bytes("value")));
      }
      for (CompletableFuture<KvAnswer.Stored> each : written) {
        each.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      }
      for (Future<Integer> each : heard) {
        assertEquals(WRITES, each.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      }
    }
    for (KeyWatch watch : watches) {
      assertNull(watch.poll(Duration.ofSeconds(20)));
      assertTrue(watch.isClosed() && watch.closeReason().contains("stopped"), watch::closeReason);
    }
  }

  /// Counts changes until every write has been seen or the watch closes.
  private static int changes(KeyWatch watch) throws InterruptedException {
    int changes = 0;
    while (changes < WRITES && !watch.isClosed()) {
      WatchNotice next = watch.poll(Duration.ofSeconds(60));
      changes += next instanceof WatchNotice.Events events ? events.events().size() : 0;
    }
    return changes;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
