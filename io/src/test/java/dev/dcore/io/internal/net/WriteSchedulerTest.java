package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.junit.jupiter.api.Test;

final class WriteSchedulerTest {
  private static final int STREAMS = 3;

  /// In each step, either one of the streams requests a turn, or the current task ends.
  private static final int CHOICES = STREAMS + 1;

  private static final int STEPS = 7;

  /// Enumerates all sequences of `STEPS` steps, with requests made both outside the loop and during
  /// any stream's turn. Each stream must get a turn after its last request.
  @Test
  void noStreamWaitsForEverWhateverTheOrder() {
    int orders = (int) Math.pow(CHOICES, STEPS);
    for (int order = 0; order < orders; order++) {
      new Story(order).run();
    }
  }

  @Test
  void turnThatFailsDoesNotEndTheOthers() {
    Deque<Runnable> loop = new ArrayDeque<>();
    WriteScheduler writes = new WriteScheduler(loop::add);
    int[] served = new int[1];
    writes.schedule(
        () -> {
          throw new IllegalStateException("a broken stream");
        });
    writes.schedule(() -> served[0]++);

    assertThrows(IllegalStateException.class, loop.remove()::run);
    loop.remove().run();

    assertEquals(1, served[0]);
  }

  /// One sequence of steps, encoded as the digits of a number in base `CHOICES`.
  private static final class Story {
    private final int order;
    private final Deque<Runnable> loop = new ArrayDeque<>();
    private final WriteScheduler writes = new WriteScheduler(loop::add);
    private final Runnable[] streams = new Runnable[STREAMS];
    private final boolean[] owed = new boolean[STREAMS];
    private int left;

    Story(int order) {
      this.order = order;
      this.left = order;
      for (int i = 0; i < STREAMS; i++) {
        int stream = i;
        streams[i] =
            () -> {
              owed[stream] = false;
              act();
            };
      }
    }

    void run() {
      while (left > 0) {
        act();
        Runnable task = loop.poll();
        if (task != null) {
          task.run();
        }
      }
      while (!loop.isEmpty()) {
        loop.remove().run();
      }
      assertEquals(
          Arrays.toString(new boolean[STREAMS]), Arrays.toString(owed), "in order " + order);
    }

    /// Requests a turn for each digit's stream, up to the digit that ends the current task.
    private void act() {
      while (left > 0) {
        int choice = left % CHOICES;
        left /= CHOICES;
        if (choice == STREAMS) {
          return;
        }
        owed[choice] = true;
        writes.schedule(streams[choice]);
      }
    }
  }
}
