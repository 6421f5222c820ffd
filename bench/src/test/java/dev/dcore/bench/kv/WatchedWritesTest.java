package dev.dcore.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A store cannot look fast by serving only some of its watchers.
@Tag("static")
class WatchedWritesTest {
  private final List<Runnable> watchers = new ArrayList<>();

  private final KvClient store =
      new KvClient() {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<byte[]> get(String key) {
          throw new AssertionError("nothing is read");
        }

        @Override
        public CompletableFuture<?> watch(String prefix, Runnable onEvent) {
          watchers.add(onEvent);
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
      };

  private final WatchedWrites writes = new WatchedWrites(store, 2);

  @Test
  void aWriteIsDoneWhenTheLastWatcherHasIt() {
    for (int i = 0; i < 2; i++) {
      CompletableFuture<?> write = writes.put("key", new byte[0]);
      watchers.getFirst().run();
      assertFalse(write.isDone());

      watchers.getLast().run();
      assertEquals(Future.State.SUCCESS, write.state());
    }
  }

  @Test
  void aDuplicateEventReplacesNoOtherAndFailsTheNextWrite() {
    CompletableFuture<?> write = writes.put("key", new byte[0]);
    watchers.getFirst().run();
    watchers.getFirst().run();
    assertFalse(write.isDone());

    watchers.getLast().run();
    assertEquals(
        "a watcher received 2 events for 1 writes",
        writes.put("key", new byte[0]).exceptionNow().getMessage());
  }
}
