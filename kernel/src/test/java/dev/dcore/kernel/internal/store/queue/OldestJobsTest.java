package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OldestJobsTest {
  private static final long SECOND = 1_000_000_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final int LARGE_JOBS_SEARCHED =
      OldestJobs.SEARCHED_BYTES_MAX / QueueMachine.BODY_BYTES_MAX;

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
  void aJobThatIsPostponedOnItsFirstAttemptKeepsAging() {
    jobs.allow(8);
    jobs.put(1, "postponed", 5);
    postpone(10);

    assertEquals(9 * SECOND, ageNanos());
  }

  @Test
  void aReplicaStoresNoStartWhileOthersMayRunTheEarlierRelease() {
    jobs.allow(7);
    jobs.put(1, "postponed", 5);
    postpone(10);

    assertEquals(0, jobs.take(4_000, 1, 30).getFirst().firstDueNanos());
  }

  @Test
  void theDelayOfAPutIsNoPartOfTheAge() {
    jobs.allow(8);
    putForLater(1, QueueState.LARGE_BODY_BYTES);
    jobs.take(3_603, 1, 30);

    assertEquals(2 * SECOND, ageNanos());
  }

  @Test
  void aLaterPutCanBeTheOldestJob() {
    putForLater(1, 0);
    jobs.put(3_000, "waits", 5);
    putForLater(3_700, 0);

    assertEquals(700 * SECOND, ageNanos());
  }

  @Test
  void aRetryThatEndsTheDelayOfAPutStartsTheAge() {
    jobs.allow(8);
    long job = putForLater(1, 0);
    jobs.changed(5, new QueueCommand.Retry("q", job));
    jobs.take(7, 1, 30);

    assertEquals(2 * SECOND, ageNanos());
  }

  @Test
  void aQueueMaySearchWhatTheOthersLeave() {
    jobs.apply(1, new QueueCommand.Put("p", "", new byte[0], 0, 5));
    putLargeJobsForLater(LARGE_JOBS_SEARCHED - 2);
    jobs.put(2, "fails", 5);
    QueuedJob taken = jobs.take(2, 1, 30).getFirst();
    jobs.changed(10, new QueueCommand.Release("q", taken.number(), taken.taken(), 2 * HOUR));

    assertEquals(List.of(9 * SECOND, 8 * SECOND), agesNanos(true));
  }

  @Test
  void behindTooManyJobsForLaterTheNextDeliveryGivesTheAge() {
    putLargeJobsForLater(LARGE_JOBS_SEARCHED + 1);
    jobs.put(6, "waits", 5);
    jobs.put(10, "waits too", 5);

    assertEquals(4 * SECOND, ageNanos());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void behindTooManyJobsForLaterARunningJobHasAnAge(int attempts) {
    putLargeJobsForLater(LARGE_JOBS_SEARCHED + 1);
    jobs.put(2, "runs", attempts);
    jobs.take(10, 1, 30);

    assertEquals(8 * SECOND, ageNanos());
  }

  @Test
  void behindTooManyJobsForLaterAJobThatADeadOneHoldsBackHasAnAge() {
    jobs.allow(8);
    putLargeJobsForLater(LARGE_JOBS_SEARCHED + 1);
    var put = new QueueCommand.KeyedPut(new QueueCommand.Put("q", "", new byte[0], 0, 1), "ann", 0);
    jobs.apply(2, put);
    jobs.take(2, 1, 1);
    jobs.apply(4, put);
    putForLater(10, 0);

    assertEquals(6 * SECOND, ageNanos());
  }

  @Test
  void beyondTheLimitOfReadsOnlyTheIndexGivesTheAge() {
    int queues = 4 * LARGE_JOBS_SEARCHED + 1;
    for (int i = 0; i < queues; i++) {
      jobs.apply(1, new QueueCommand.Put("p" + i, "", new byte[QueueMachine.BODY_BYTES_MAX], 0, 5));
    }
    jobs.put(2, "runs", 5);
    jobs.take(2, 1, 30);
    jobs.put(6, "waits", 5);
    jobs.put(10, "waits too", 5);

    assertEquals(Collections.nCopies(queues, 9 * SECOND), agesNanos(true).subList(0, queues));
    assertEquals(4 * SECOND, agesNanos(true).getLast());
  }

  @Test
  void onlyAQuestionForAgesGetsThem() {
    jobs.put(1, "waits", 5);

    assertEquals(List.of(), agesNanos(false));
  }

  private void postpone(double seconds) {
    QueuedJob taken = jobs.take(seconds, 1, 30).getFirst();
    jobs.changed(seconds, new QueueCommand.GiveBack("q", taken.number(), taken.taken(), HOUR));
  }

  private void putLargeJobsForLater(int count) {
    for (int i = 0; i < count; i++) {
      putForLater(1, QueueMachine.BODY_BYTES_MAX);
    }
  }

  private long putForLater(double seconds, int bytes) {
    var put = new QueueCommand.Put("q", "", new byte[bytes], HOUR, 5);
    return ((QueueAnswer.Added) jobs.apply(seconds, put)).number();
  }

  private long ageNanos() {
    List<Long> ages = agesNanos(true);
    assertEquals(1, ages.size());
    return ages.getFirst();
  }

  private List<Long> agesNanos(boolean withAges) {
    var question = new QueueQuestion.Queues("", 100, withAges);
    return jobs.ask(question, QueueAnswer.Queues.class).oldestAgeNanos();
  }
}
