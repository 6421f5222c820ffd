package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldestJobsTest {
  private static final long SECOND = 1_000_000_000;
  private static final long HOUR = 3_600 * SECOND;

  private final Jobs jobs = new Jobs();

  @Test
  void aJobAgesWhileItRunsAndBetweenItsAttempts() {
    jobs.put(1, "fails", 5);
    QueuedJob taken = jobs.take(2, 1, 30).getFirst();
    jobs.put(3, "newer", 5);
    assertEquals(2 * SECOND, ageNanos());

    jobs.changed(10, new QueueCommand.Release("q", taken.number(), taken.taken(), HOUR));
    assertEquals(9 * SECOND, ageNanos());
  }

  @Test
  void deadJobsAndJobsForLaterHaveNoAge() {
    jobs.put(1, "dies", 1);
    jobs.take(1, 1, 1);
    putForLater(5, 0);
    putForLater(6, 0);
    assertEquals(0, ageNanos());

    jobs.put(7, "waits", 5);
    putForLater(10, 0);
    assertEquals(3 * SECOND, ageNanos());
  }

  @Test
  void behindTooManyJobsForLaterTheNextDeliveryGivesTheAge() {
    for (int i = 0; i <= OldestJobs.SKIPPED_BYTES_MAX / QueueMachine.BODY_BYTES_MAX; i++) {
      putForLater(1, QueueMachine.BODY_BYTES_MAX);
    }
    jobs.put(2, "runs", 5);
    jobs.take(2, 1, 30);
    jobs.put(6, "waits", 5);
    jobs.put(10, "waits too", 5);

    assertEquals(4 * SECOND, ageNanos());
  }

  private void putForLater(double seconds, int bytes) {
    jobs.apply(seconds, new QueueCommand.Put("q", "", new byte[bytes], HOUR, 5));
  }

  private long ageNanos() {
    List<Long> ages =
        jobs.ask(new QueueQuestion.Queues("", 9), QueueAnswer.Queues.class).oldestAgeNanos();
    assertEquals(1, ages.size());
    return ages.getFirst();
  }
}
