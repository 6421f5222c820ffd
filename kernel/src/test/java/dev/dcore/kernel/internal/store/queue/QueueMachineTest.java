package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueMachineTest {
  private static final long SECOND = 1_000_000_000;
  private static final byte[] NOTHING = {};

  private final Jobs jobs = new Jobs();

  private static String text(QueuedJob job) {
    return new String(job.body(), StandardCharsets.UTF_8);
  }

  private static List<String> texts(List<QueuedJob> all) {
    return all.stream().map(QueueMachineTest::text).toList();
  }

  @Test
  void jobsAreDeliveredInOrderAndRedeliveredAfterTheirTimeout() {
    for (String body : List.of("a", "b", "c")) {
      long _ = jobs.put(1, body, 5);
    }

    assertEquals(List.of("a", "b"), texts(jobs.take(2, 2, 10)));
    assertEquals(List.of("c"), texts(jobs.take(3, 2, 20)));
    assertEquals(List.of(), jobs.take(11.9, 5, 10));
    assertEquals(List.of("a", "b"), texts(jobs.take(12, 5, 10)));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2, 7"})
  void aNoticeGivesATimeOnlyForAJobThatIsNotDueYet(long delay, long noticed) throws Exception {
    assertEquals(noticed * SECOND, jobs.noticeOfPut(5 * SECOND, delay * SECOND));
  }

  /// A name that contains the separator would match the keys of another queue's jobs.
  @Test
  void aQuestionAboutAnIllegalNameIsRefused() {
    long _ = jobs.put(1, "a", 5);
    byte[] question =
        QueueMessages.QUESTIONS.encode(new QueueQuestion.Jobs("q\0", false, NOTHING, 1));

    assertThrows(UnknownQuery.class, () -> jobs.query(question));
  }

  @Test
  void lateWorkerEndsItsJobOnlyWhileNoOtherHasIt() {
    long _ = jobs.put(1, "a", 5);
    QueuedJob first = jobs.take(1, 1, 1).getFirst();
    QueuedJob second = jobs.take(3, 1, 1).getFirst();

    assertFalse(jobs.ack(3, first));
    assertTrue(jobs.ack(9, second), "its time is over, and no other worker has it");
    assertFalse(jobs.ack(9, second));
    assertEquals(List.of(), jobs.take(99, 1, 1));
  }

  @Test
  void aJobThatIsGivenBackKeepsItsLastAttempt() {
    long number = jobs.put(1, "a", 1);
    QueuedJob first = jobs.take(1, 1, 10).getFirst();
    QueueCommand back = new QueueCommand.GiveBack("q", number, first.taken(), SECOND);

    assertEquals(1, jobs.changed(2, back));
    assertEquals(0, jobs.changed(2, back));

    assertEquals(List.of(), jobs.take(2.9, 1, 10));
    assertEquals(1, jobs.take(3, 1, 10).getFirst().attempts());
    assertEquals(0, jobs.changed(4, back), "another worker has it");
    assertEquals(2, new QueueMachine().versionOf(QueueMessages.COMMANDS.encode(back)));
  }

  @Test
  void clearingDeletesJobsInEveryStateButNoLaterOnes() {
    for (String body : List.of("dead", "taken", "waiting")) {
      long _ = jobs.put(1, body, 1);
    }
    var _ = jobs.take(1, 1, 1);
    QueuedJob taken = jobs.take(1, 1, 99).getFirst();
    var _ = jobs.apply(1, new QueueCommand.Put("q", "id", NOTHING, 99 * SECOND, 1));
    var _ = jobs.apply(1, new QueueCommand.Put("q2", "", NOTHING, 0, 1));
    long _ = jobs.put(4, "later", 1);

    assertEquals(4, jobs.changed(5, new QueueCommand.Clear("q", 3 * SECOND)));

    assertFalse(jobs.ack(5, taken));
    assertEquals(List.of("later"), texts(jobs.take(999, 9, 1)));
    QueueCommand again = new QueueCommand.Put("q", "id", NOTHING, 0, 1);
    assertTrue(((QueueAnswer.Added) jobs.apply(999, again)).added());
  }

  @Test
  void aReceiptThatARestoreTookBackEndsNoJobOfTheNewEra() {
    Jobs restored = new Jobs();
    long _ = jobs.put(1, "in the backup", 5);
    long _ = restored.put(1, "in the backup", 5);
    long _ = jobs.put(2, "lost", 5);
    List<QueuedJob> old = jobs.take(3, 2, 10);

    restored.beginEra(1L << 32);
    long _ = restored.put(2, "new", 5);
    List<QueuedJob> taken = restored.take(3, 2, 10);

    for (QueuedJob each : old) {
      assertFalse(restored.ack(4, each));
      assertTrue(taken.getFirst().taken() > each.taken(), "the fencing token rises");
    }
  }

  @Test
  void jobIsDeadAfterItsLastAttemptUntilItIsRetried() {
    long number = jobs.put(1, "a", 2);
    QueuedJob first = jobs.take(1, 1, 1).getFirst();
    QueueCommand release = new QueueCommand.Release("q", number, first.taken(), 2 * SECOND);
    assertEquals(1, jobs.changed(1, release));
    assertEquals(List.of(), jobs.take(2.9, 1, 1));
    QueuedJob last = jobs.take(3, 1, 5).getFirst();
    assertEquals(2, last.attempts());
    assertEquals(0, jobs.changed(4, new QueueCommand.Retry("q", 0)), "a worker has it");

    assertEquals(List.of(), jobs.take(9, 1, 1));
    assertEquals(1, dead().size());
    assertEquals(1, jobs.changed(9, new QueueCommand.Retry("q", 0)));

    assertEquals(0, dead().size());
    assertEquals(1, jobs.take(9, 1, 1).getFirst().attempts());
    assertFalse(jobs.ack(9, last));
  }

  private static QueueCommand fail(QueuedJob job, String failure) {
    return new QueueCommand.Fail("q", job.number(), job.taken(), 0, failure);
  }

  @Test
  void jobKeepsItsLastFailureUntilItIsRetriedOrDone() throws Exception {
    long number = jobs.put(1, "a", 2);
    QueuedJob first = jobs.take(1, 1, 1).getFirst();
    assertEquals(1, jobs.changed(1, fail(first, "first")));
    QueuedJob second = jobs.take(1, 1, 1).getFirst();
    assertEquals(0, jobs.changed(1, fail(first, "late")));
    assertEquals(List.of("first"), jobs.failures(number));

    assertEquals(List.of(), jobs.take(3, 1, 1));
    assertTrue(jobs.failures(number).getFirst().contains("visibility timeout expired"));
    assertEquals(1, jobs.changed(3, fail(second, "second")));
    assertEquals(List.of("second"), jobs.failures(dead().getFirst().number()));

    assertEquals(1, jobs.changed(3, new QueueCommand.Retry("q", number)));
    assertEquals(List.of(), jobs.failures(number));
    assertEquals(1, jobs.changed(3, fail(jobs.take(3, 1, 1).getFirst(), "third")));
    assertTrue(jobs.ack(3, jobs.take(3, 1, 1).getFirst()));
    assertEquals(List.of(), jobs.failures(number));
  }

  private List<QueuedJob> dead() {
    return jobs.ask(new QueueQuestion.Jobs("q", true, NOTHING, 9), QueueAnswer.Jobs.class).jobs();
  }

  @Test
  void extendedJobStaysWithItsWorker() {
    long number = jobs.put(1, "a", 5);
    QueuedJob taken = jobs.take(1, 1, 2).getFirst();

    QueueCommand extend = new QueueCommand.Extend("q", number, taken.taken(), 5 * SECOND);
    assertEquals(1, jobs.changed(2, extend));

    assertEquals(List.of(), jobs.take(6.9, 1, 1));
    assertEquals(1, jobs.take(7, 1, 1).size());
    assertEquals(0, jobs.changed(7, extend));
  }

  @Test
  void beforeVersion8AnIdIsKnownUntilEnoughLaterOnesAreDone() {
    QueueCommand put = new QueueCommand.Put("q", "order", NOTHING, 0, 5);
    assertEquals(new QueueAnswer.Added(1, true), jobs.apply(1, put));
    assertEquals(new QueueAnswer.Added(1, false), jobs.apply(1, put));
    assertTrue(jobs.ack(1, jobs.take(1, 1, 1).getFirst()));
    for (int i = 1; i < QueueState.FINISHED_IDS; i++) {
      var _ = jobs.apply(1, new QueueCommand.Put("q", "id" + i, NOTHING, 0, 5));
      assertTrue(jobs.ack(1, jobs.take(1, 1, 1).getFirst()));
    }
    assertEquals(new QueueAnswer.Added(1, false), jobs.apply(1, put));

    var _ = jobs.apply(1, new QueueCommand.Put("q", "last", NOTHING, 0, 5));
    assertTrue(jobs.ack(1, jobs.take(1, 1, 1).getFirst()));

    assertTrue(((QueueAnswer.Added) jobs.apply(1, put)).added());
  }

  @Test
  void jobsAreListedInTheOrderOfTheirDelivery() {
    for (String body : List.of("a", "b", "c")) {
      long _ = jobs.put(1, body, 5);
    }
    var _ = jobs.take(2, 1, 1);

    QueueAnswer.Jobs listed =
        jobs.ask(new QueueQuestion.Jobs("q", false, NOTHING, 9), QueueAnswer.Jobs.class);

    assertEquals(List.of("b", "c", "a"), texts(listed.jobs()));
    assertEquals(List.of("b", "c", "a"), texts(jobs.take(9, 9, 1)));
  }

  @Test
  void pagesHaveEachJobOnceAndQueuesSayHowManyThereAre() {
    for (int i = 0; i < 25; i++) {
      long _ = jobs.put(1, "job " + i, i % 5 == 0 ? 1 : 5);
    }
    var _ = jobs.take(1, 10, 1);
    var _ = jobs.apply(3, new QueueCommand.Put("r", "", NOTHING, SECOND, 5));

    List<Long> seen = new ArrayList<>();
    byte[] after = NOTHING;
    do {
      QueueAnswer.Jobs page =
          jobs.ask(new QueueQuestion.Jobs("q", false, after, 4), QueueAnswer.Jobs.class);
      page.jobs().forEach(job -> seen.add(job.number()));
      after = page.last();
    } while (after.length > 0);
    assertEquals(25, seen.size());
    assertEquals(25, seen.stream().distinct().count());
    assertEquals(
        List.of(
            new QueueAnswer.Counts("q", 23, 0, 0, 2, false, 0, 0),
            new QueueAnswer.Counts("r", 0, 1, 0, 0, false, 0, 0)),
        jobs.ask(new QueueQuestion.Queues("", 9, false), QueueAnswer.Queues.class).queues());
    assertEquals(
        List.of("r"),
        jobs
            .ask(new QueueQuestion.Queues("q", 9, false), QueueAnswer.Queues.class)
            .queues()
            .stream()
            .map(QueueAnswer.Counts::queue)
            .toList());
  }

  @Test
  void commandsBeyondTheLimitsAreRefused() {
    long all = Long.MAX_VALUE;
    QueueCommand good = new QueueCommand.Put("q", "", NOTHING, 0, 5);
    assertEquals("", jobs.refusal(good, all));
    assertEquals("", jobs.refusal(new QueueCommand.Take("q", 1, 1), 0));

    assertRefused("no room for more jobs", good, 300);
    QueueCommand named = new QueueCommand.Put("q", "id", NOTHING, 0, 5);
    assertRefused("no room for more jobs", named, 300);
    var _ = jobs.apply(1, named);
    assertEquals("", jobs.refusal(named, 300), "it adds nothing");
    assertRefused("name must have 1 to 200", new QueueCommand.Put(" ", "", NOTHING, 0, 5), all);
    assertRefused("name must have 1 to 200", new QueueCommand.Take("a\0b", 1, 1), all);
    assertRefused(
        "id must have 1 to 200", new QueueCommand.Put("q", "i".repeat(201), NOTHING, 0, 5), all);
    byte[] large = new byte[QueueMachine.BODY_BYTES_MAX + 1];
    assertRefused("262145 bytes; the limit is", new QueueCommand.Put("q", "", large, 0, 5), all);
    assertRefused("1 to 1000 attempts", new QueueCommand.Put("q", "", NOTHING, 0, 0), all);
    assertRefused(
        "at least 0 and at most a year", new QueueCommand.Put("q", "", NOTHING, -1, 5), all);
    assertRefused("1 to 100 jobs", new QueueCommand.Take("q", 101, 1), all);
    assertRefused("positive and at most a year", new QueueCommand.Take("q", 1, 0), all);
  }

  private void assertRefused(String why, QueueCommand command, long heldBytesMax) {
    String refusal = jobs.refusal(command, heldBytesMax);
    assertTrue(refusal.contains(why), refusal);
  }
}
