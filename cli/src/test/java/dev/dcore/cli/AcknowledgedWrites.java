package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes keys, tracks which writes the store acknowledged, and checks that none of them is lost.
final class AcknowledgedWrites {
  static final String PREFIX = "written/";

  /// The pause between writes leaves CPU time for the agents. It is much shorter than an election
  /// timeout.
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final Map<String, String> acknowledged = new ConcurrentSkipListMap<>();
  private final AtomicInteger numbers = new AtomicInteger();

  /// Writes this many new keys.
  void add(AdminClient agent, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      int number = numbers.incrementAndGet();
      put(agent, String.valueOf(number), "value " + number);
    }
  }

  void put(AdminClient agent, String name, String value) throws IOException {
    agent.send("PUT", "/v1/kv", value.getBytes(StandardCharsets.UTF_8), "key", PREFIX + name);
    acknowledged.put(PREFIX + name, value);
  }

  /// Starts writing new keys sequentially in the background.
  Writer startWriter(AdminClient agent) {
    return new Writer(agent);
  }

  /// Checks that the agent's own replica has every acknowledged write once it has caught up.
  void assertAllAreAt(AdminClient agent, String when) throws IOException {
    assertFalse(acknowledged.isEmpty(), "nothing was written");
    Map<String, String> missing = new TreeMap<>(acknowledged);
    String after = "";
    JsonObject page;
    do {
      page = agent.get("/v1/kv/list", "prefix", PREFIX, "after", after, "read", "follower");
      for (JsonObject item : page.list("keys")) {
        after = item.text("key");
        missing.remove(after, item.text("value"));
      }
    } while (page.flag("more"));
    assertEquals(Set.of(), missing.keySet(), "lost or changed at " + agent.name() + " " + when);
  }

  /// Writes until it is closed or a write fails.
  final class Writer implements AutoCloseable {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private boolean failureExpected;

    private Writer(AdminClient agent) {
      Thread.startVirtualThread(
          () -> {
            try {
              while (!closed) {
                add(agent, 1);
                Thread.sleep(PAUSE);
              }
              ended.complete(null);
            } catch (IOException | InterruptedException | RuntimeException e) {
              ended.completeExceptionally(e);
            }
          });
    }

    /// Waits until this many further writes are acknowledged.
    void awaitMore(int count) throws Exception {
      int wanted = acknowledged.size() + count;
      Dcore.await(
          count + " further writes",
          PATIENCE,
          () -> {
            ended.getNow(null); // Throws what a failed write threw.
            return acknowledged.size() >= wanted;
          });
    }

    /// Waits until a write fails.
    IOException awaitFailure() {
      failureExpected = true;
      ExecutionException failed =
          assertThrows(
              ExecutionException.class, () -> ended.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      return assertInstanceOf(IOException.class, failed.getCause());
    }

    /// Fails if a write has failed unexpectedly.
    @Override
    public void close() {
      closed = true;
      if (!failureExpected) {
        ended.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
      }
    }
  }
}
