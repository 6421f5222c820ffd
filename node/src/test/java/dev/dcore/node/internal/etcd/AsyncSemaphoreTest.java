package dev.dcore.node.internal.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AsyncSemaphoreTest {
  private final AsyncSemaphore turns = new AsyncSemaphore(2, Runnable::run);
  private final List<CompletableFuture<String>> started = new ArrayList<>();

  @Test
  void aReadWaitsUntilAnotherEndsAndIsSkippedIfItsClientHasGone() {
    assertNotNull(turns.tryRun(this::read));
    var second = turns.run(() -> false, this::read);
    assertNull(turns.tryRun(this::read));
    var abandoned = turns.run(() -> true, this::read);
    var last = turns.run(() -> false, this::read);
    assertEquals(2, started.size());

    started.get(1).completeExceptionally(new IllegalStateException());

    assertTrue(second.isCompletedExceptionally() && abandoned.isCompletedExceptionally());
    assertEquals(3, started.size());
    started.get(2).complete("last");
    assertEquals("last", last.join());
    assertNotNull(turns.tryRun(this::read));
    assertNull(turns.tryRun(this::read));
  }

  private CompletableFuture<String> read() {
    started.add(new CompletableFuture<>());
    return started.getLast();
  }
}
