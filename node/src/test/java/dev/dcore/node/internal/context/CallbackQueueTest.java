package dev.dcore.node.internal.context;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class CallbackQueueTest {
  private static final int CALLBACKS = 1_000;

  private final CallbackQueue queue = new CallbackQueue(Scheduler.SYSTEM);

  @Test
  void callbacksThatBlockDelayNoOther() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(CALLBACKS);
    CompletableFuture<Void> end = new CompletableFuture<>();
    for (int i = 0; i < CALLBACKS; i++) {
      queue.add(
          () -> {
            begun.countDown();
            end.join();
          });
    }
    queue.scheduleDrain();
    try {
      assertTrue(begun.await(1, TimeUnit.MINUTES), begun.getCount() + " have not begun");
    } finally {
      end.complete(null);
    }
  }

  @Test
  void noCallbackIsLostOrInheritsAnInterrupt() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(100 * CALLBACKS);
    AtomicBoolean found = new AtomicBoolean();
    for (int i = 1; i <= 100 * CALLBACKS; i++) {
      queue.add(
          () -> {
            found.compareAndSet(false, Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
            ended.countDown();
          });
      if (i % 5 == 0) {
        queue.scheduleDrain();
      }
    }
    assertTrue(ended.await(1, TimeUnit.MINUTES), ended.getCount() + " have not run");
    assertFalse(found.get());
  }
}
