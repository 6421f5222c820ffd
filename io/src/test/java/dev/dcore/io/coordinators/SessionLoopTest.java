package dev.dcore.io.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.recipes.locks.HolderEffect;
import dev.dcore.kernel.internal.recipes.locks.HolderInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks on which thread, and in which order, the loop runs its steps.
@Tag("real-time")
class SessionLoopTest {
  private final MemoryStore store = new MemoryStore();
  private final SessionLoop loop = new SessionLoop(store, Duration.ofMinutes(2));
  private final List<String> steps = new ArrayList<>();

  @AfterEach
  void close() {
    loop.close();
    store.close();
  }

  @Test
  void anIdleLoopRunsAStepOnItsCallerAndNeverNestsTheNext() {
    assertTrue(
        loop.runHere(
            () -> {
              boolean _ = loop.runHere(() -> steps.add("second"));
              steps.add("first");
            }));

    assertEquals(List.of("first", "second"), steps);
  }

  @Test
  void aCallerNeitherWaitsForAnotherStepNorOvertakesIt() {
    CompletableFuture<Boolean> open = new CompletableFuture<>();
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    assertTrue(loop.run(open::join));

    assertTrue(loop.runHere(() -> last.complete(open.isDone())));

    assertFalse(last.isDone());
    open.complete(true);
    assertTrue(last.join());
  }

  /// After a pause, the session must detect its expiry before a claim can act.
  @Test
  void aStepDoesNotOvertakeATimerThatIsDue() {
    var timed =
        new ProtocolRunner(
            loop,
            (nowNanos, input, effects) -> {
              if (input instanceof HolderInput.Begin) {
                effects.add(new HolderEffect.WakeAt(nowNanos));
              } else {
                steps.add("timer");
              }
            });
    CompletableFuture<List<String>> before = new CompletableFuture<>();

    assertTrue(
        loop.runHere(
            () -> {
              loop.begin(timed);
              boolean _ = loop.runHere(() -> before.complete(List.copyOf(steps)));
            }));

    assertEquals(List.of("timer"), before.join());
  }

  /// A thread that waits for `ended` can run dependent stages that the loop has not reached yet.
  @Test
  void aThreadThatWaitsForTheEndRunsNoActionOfTheLoop() throws InterruptedException {
    var runner =
        new ProtocolRunner(loop, (_, _, effects) -> effects.add(new HolderEffect.Ended("")));
    CompletableFuture<Thread> ranOn = new CompletableFuture<>();
    runner.onEnd(() -> ranOn.complete(Thread.currentThread()));
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    Thread stepper = Thread.currentThread();
    var _ = runner.ended.thenApply(_ -> stepper.equals(Thread.currentThread()) && woken.join());
    Thread waiter = Thread.ofPlatform().start(() -> woken.complete(runner.ended.join().isEmpty()));
    while (waiter.getState() != Thread.State.WAITING) {
      LockSupport.parkNanos(50_000);
    }

    assertTrue(loop.runHere(() -> runner.step(new HolderInput.End())));

    waiter.join();
    assertSame(stepper, ranOn.join());
  }
}
