package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A loop that waits for the clock or for the garbage collector does not hang a run.
@Tag("slow")
@Isolated // One test takes a quarter of the heap.
final class BusyWaitsTest {
  static final class PollsTheClock {
    /// Gives the loop a preemption point.
    private final AtomicLong rounds = new AtomicLong();

    void main() {
      long end = System.nanoTime() + 10_000_000_000L;
      boolean over = false;
      while (!over && rounds.incrementAndGet() < 5_000_000) {
        over = System.nanoTime() - end >= 0;
      }
      Trials.say(over);
    }
  }

  @Test
  void secondsPassInALoopThatPollsTheClock() {
    assertEquals(List.of("true"), Trials.saidBy(PollsTheClock.class));
  }

  static final class ForcesCollection {
    void main(String[] how) throws InterruptedException {
      ReferenceQueue<Object> queue = new ReferenceQueue<>();
      WeakReference<Object> reference = new WeakReference<>(new Object(), queue);
      Queue<byte[]> ballast = new ConcurrentLinkedQueue<>();
      while (queue.remove(100) == null) {
        System.gc();
        while (how[0].equals("fills the heap") && reference.get() != null) {
          ballast.add(new byte[1024]);
        }
      }
      Trials.say(ballast.size());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"fills the heap", "keeps calling System.gc"})
  void forcingACollectionIsRefused(String how) {
    String why =
        Trials.calmly(_ -> Simulated.machine("shop").start(ForcesCollection.class, how).awaitExit())
            .why();

    assertTrue(why.matches("shop: BusyWaitsTest.java:\\d+ " + how + " to force a garbage .*"), why);
  }

  static final class CollectsRegularly {
    void main() throws InterruptedException {
      collect(10);
      WeakReference<String> cache = new WeakReference<>("kept");
      collect(500);
      Trials.say(cache.get());
    }

    private static void collect(long periodMillis) throws InterruptedException {
      for (int i = 0; i < 1_100; i++) {
        System.gc();
        Thread.sleep(periodMillis);
      }
    }
  }

  static final class HasWeakKeys {
    void main() {
      Set<Object> weak = Collections.newSetFromMap(new WeakHashMap<>());
      for (int i = 0; i < 100; i++) {
        weak.add("key " + i);
      }
      Runtime.getRuntime().gc(); // Unlike System.gc, this reaches the real collector.
      Trials.say(weak.stream().filter(_ -> true).count());
    }
  }

  @Test
  void aRealCollectionRemovesNoWeakKey() {
    assertEquals(List.of("100"), Trials.saidBy(HasWeakKeys.class));
  }

  @Test
  void collectionsThatNothingWaitsForAreIgnored() {
    assertEquals(List.of("kept"), Trials.saidBy(CollectsRegularly.class));
  }
}
