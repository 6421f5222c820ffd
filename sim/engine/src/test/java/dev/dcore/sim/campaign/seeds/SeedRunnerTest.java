package dev.dcore.sim.campaign.seeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {
  @Test
  void anInterruptOfTheCallerEndsTheCampaign() {
    Thread caller = Thread.currentThread();
    SeedRunner runner =
        new SeedRunner(new SeedRunner.Scope(List.of(1L, 2L), Shard.ALL, null, 1, false));
    Queue<Long> ran = new ConcurrentLinkedQueue<>();
    LongPredicate run =
        seed -> {
          ran.add(seed);
          if (seed == 1) {
            caller.interrupt();
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          }
          return true;
        };

    assertThrows(IllegalStateException.class, () -> runner.run(run));

    assertTrue(Thread.interrupted());
    assertEquals(List.of(1L), List.copyOf(ran));
  }

  @Test
  void aDeadWorkerEndsTheCampaignWithoutWaitingForAnEndlessSeed() {
    SeedRunner runner =
        new SeedRunner(new SeedRunner.Scope(List.of(1L, 2L, 3L), Shard.ALL, null, 2, false));
    LongPredicate run =
        seed -> {
          if (seed == 1) {
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            throw new IllegalStateException("only a consequence");
          }
          throw new StackOverflowError("seed " + seed);
        };

    assertEquals(
        "seed 2", assertThrows(StackOverflowError.class, () -> runner.run(run)).getMessage());
  }
}
