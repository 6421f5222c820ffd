package dev.dcore.node.internal.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.node.Awaited;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class LoopFutureTest {
  private static final Delivery ANSWER = new Delivery.Failed("an answer");

  private static LoopFuture<String> asked() {
    return new LoopFuture<>(Scheduler.SYSTEM, 1, () -> {}, Delivery::toString, failure -> failure);
  }

  @Test
  void allWaitersGetTheValueAndNoneRunsOnTheLoop() throws Exception {
    for (int i = 0; i < 2_000; i++) {
      LoopFuture<String> asked = asked();
      AtomicReference<Thread> ran = new AtomicReference<>();
      List<CompletableFuture<String>> waiting = new ArrayList<>();
      for (int j = 0; j < i % 4; j++) {
        waiting.add(CompletableFuture.supplyAsync(asked::join, Scheduler.SYSTEM));
      }
      CompletableFuture<String> next =
          asked.thenApply(
              value -> {
                ran.set(Thread.currentThread());
                return value;
              });
      asked.answer(ANSWER, Scheduler.SYSTEM);
      for (CompletableFuture<String> each : waiting) {
        assertEquals(ANSWER.toString(), each.get());
      }
      assertEquals(ANSWER.toString(), next.get());
      assertTrue(ran.get() != Thread.currentThread(), "a callback ran on the loop");
    }
  }

  /// Covers the race in which the waiter times out just as the response arrives.
  @Test
  void aResponseIsNotLostWhenItsWaiterGivesUp() throws Exception {
    for (int i = 0; i < 2_000; i++) {
      LoopFuture<String> asked = asked();
      CompletableFuture<Object> impatient =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return asked.get(20, TimeUnit.MICROSECONDS);
                } catch (TimeoutException e) {
                  return e;
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              },
              Scheduler.SYSTEM);
      asked.answer(ANSWER, Scheduler.SYSTEM);
      assertEquals(ANSWER.toString(), asked.thenApply(value -> value).get());
      impatient.get();
    }
  }

  @Test
  void anyCompletionWakesTheWaiter() throws Exception {
    assertThrows(
        CompletionException.class, () -> asked().orTimeout(10, TimeUnit.MILLISECONDS).join());
    assertEquals("late", asked().completeOnTimeout("late", 10, TimeUnit.MILLISECONDS).join());
    LoopFuture<String> broken =
        new LoopFuture<>(
            Scheduler.SYSTEM,
            1,
            () -> {},
            _ -> {
              throw new IllegalStateException("unreadable");
            },
            failure -> failure);
    broken.answer(ANSWER, Scheduler.SYSTEM);
    CompletionException failed = assertThrows(CompletionException.class, broken::join);
    assertInstanceOf(IllegalStateException.class, failed.getCause());
    LoopFuture<String> interrupted = asked();
    FutureTask<String> waiter = new FutureTask<>(interrupted::get);
    Thread thread = Thread.startVirtualThread(waiter);
    var _ =
        Awaited.value(
            thread::getState,
            state -> state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING);
    thread.interrupt();
    assertInstanceOf(
        InterruptedException.class, assertThrows(ExecutionException.class, waiter::get).getCause());
  }
}
