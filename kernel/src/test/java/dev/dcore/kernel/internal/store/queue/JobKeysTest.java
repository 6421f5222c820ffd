package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Jobs with a key. A job's name, such as `a2`, is its id, and begins with its key.
class JobKeysTest {
  private static final long SECOND = 1_000_000_000;

  private final Jobs jobs = new Jobs();

  @BeforeEach
  void upgrade() {
    jobs.allow(8);
  }

  private static QueueCommand.KeyedPut keyed(String key, String id, int bytes, long predecessor) {
    var put = new QueueCommand.Put("q", id, new byte[bytes], 0, 2);
    return new QueueCommand.KeyedPut(put, key, predecessor);
  }

  private long add(double seconds, QueueCommand put) {
    return ((QueueAnswer.Added) jobs.apply(seconds, put)).number();
  }

  private List<Long> put(double seconds, String... names) {
    return List.of(names).stream()
        .map(name -> add(seconds, keyed(name.substring(0, 1), name, 1, 0)))
        .toList();
  }

  /// Takes all due jobs for ten seconds, and checks their names.
  private List<QueuedJob> take(double seconds, String... expected) {
    List<QueuedJob> taken = jobs.take(seconds, 100, 10);
    assertEquals(List.of(expected), taken.stream().map(QueuedJob::id).toList());
    return taken;
  }

  private void release(double seconds, QueuedJob job, long delaySeconds) {
    var fail = new QueueCommand.Fail("q", job.number(), job.taken(), delaySeconds * SECOND, "why");
    assertEquals(1, jobs.changed(seconds, fail));
  }

  private void delete(double seconds, long job) {
    assertEquals(1, jobs.changed(seconds, new QueueCommand.Delete("q", job, true)));
  }

  /// Lets `a1` die of two timeouts, by second 21, with `a2` behind it.
  private long deadJobWithSuccessor() {
    long dead = put(1, "a1", "a2").getFirst();
    var _ = take(1, "a1");
    var _ = take(11, "a1");
    return dead;
  }

  private QueueAnswer.Counts counts() {
    return jobs.ask(new QueueQuestion.Queues("", 9, false), QueueAnswer.Queues.class)
        .queues()
        .getFirst();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, QueueState.LARGE_BODY_BYTES})
  void aKeysJobsRunOneAtATimeInOrderAndLeaveNothingBehind(int bytes) {
    List<Long> a = List.of(1, 2, 3).stream().map(_ -> add(1, keyed("a", "", bytes, 0))).toList();

    for (long expected : a) {
      List<QueuedJob> taken = jobs.take(2, 100, 10);
      assertEquals(List.of(expected), taken.stream().map(QueuedJob::number).toList());
      assertEquals("a", taken.getFirst().key());
      assertEquals(List.of(), jobs.take(2, 100, 10));
      assertTrue(jobs.ack(2, taken.getFirst()));
    }

    assertEquals(0, jobs.storedKeys());
  }

  @Test
  void aBackoffHoldsBackOnlyItsOwnKey() {
    var _ = put(1, "a1", "a2", "b1", "b2");
    List<QueuedJob> first = take(1, "a1", "b1");

    release(2, first.getFirst(), 5);
    assertTrue(jobs.ack(2, first.getLast()));

    var _ = take(6, "b2");
    var _ = take(7, "a1");
  }

  @Test
  void aHeldBackJobKeepsItsDelay() {
    var _ = put(1, "a1");
    var late = new QueueCommand.Put("q", "a2", new byte[1], 5 * SECOND, 1);
    long _ = add(1, new QueueCommand.KeyedPut(late, "a", 0));
    var _ = put(1, "a3");

    assertTrue(jobs.ack(2, take(1, "a1").getFirst()));

    var _ = take(5);
    var _ = take(6, "a2");
  }

  @Test
  void aKeyWithABacklogTakesTurnsWithLaterJobs() {
    var _ = put(1, "a1", "a2", "a3");
    QueuedJob first = take(1, "a1").getFirst();
    var _ = put(2, "b1");

    assertTrue(jobs.ack(3, first));

    var _ = take(3, "b1", "a2");
  }

  @Test
  void aJobThatDiesOfATimeoutHoldsBackItsKeyUntilItIsRetried() {
    long dead = deadJobWithSuccessor();

    var _ = take(100);
    assertEquals(new QueueAnswer.Counts("q", 1, 0, 0, 1, false, 1, 1), counts());

    assertEquals(1, jobs.changed(100, new QueueCommand.Retry("q", dead)));
    assertTrue(jobs.ack(100, take(100, "a1").getFirst()));
    var _ = take(100, "a2");
  }

  @Test
  void deletingTheDeadJobsFreesTheirKeys() {
    long _ = deadJobWithSuccessor();

    assertEquals(1, jobs.changed(21, new QueueCommand.Delete("q", 0)));

    var _ = take(21, "a2");
  }

  @Test
  void aJobThatReplacesADeadOneTakesItsPlace() {
    long dead = deadJobWithSuccessor();

    assertTrue(put(21, "a1").getFirst() > dead);

    assertTrue(jobs.ack(21, take(21, "a1").getFirst()));
    var _ = take(21, "a2");
  }

  @Test
  void aReplacementWithAnotherKeyFreesTheOldKeyAndGoesLastInItsOwn() {
    long _ = deadJobWithSuccessor();
    var _ = put(21, "b1");

    long _ = add(21, keyed("b", "a1", 1, 0));

    assertTrue(jobs.ack(21, take(21, "a2", "b1").getLast()));
    var _ = take(21, "a1");
  }

  @Test
  void aSuccessorTakesThePlaceOfItsPredecessor() {
    long first = put(1, "a1", "a2").getFirst();
    var _ = take(1, "a1");

    long successor = add(2, keyed("a", "a1", 1, first));

    QueuedJob taken = take(2, "a1").getFirst();
    assertEquals(List.of(successor, 1L), List.of(taken.number(), (long) taken.attempts()));
    assertTrue(jobs.ack(2, taken));
    var _ = take(2, "a2");
  }

  @Test
  void aPutIgnoresAPredecessorThatIsNotTheFirstOfItsKeyWithItsId() {
    List<Long> numbers = put(1, "a1", "a2", "b1");

    assertEquals(numbers.get(1), add(1, keyed("a", "a2", 1, numbers.get(1))));
    long _ = add(1, keyed("a", "a3", 1, numbers.get(0)));
    long _ = add(1, keyed("a", "a4", 1, numbers.get(2)));

    assertEquals(
        List.of("a1", "b1", "a2", "a3", "a4"), list(9).stream().map(QueuedJob::id).toList());
  }

  @Test
  void deletingAHeldBackJobKeepsTheOrderOfTheRest() {
    delete(1, put(1, "a1", "a2", "a3").get(1));

    assertTrue(jobs.ack(1, take(1, "a1").getFirst()));
    var _ = take(1, "a3");
  }

  @Test
  void theNextJobWaitsForTheWorkerOfADeletedJobUnlessItIsRetried() {
    List<Long> numbers = put(1, "a1", "a2", "b1", "c1", "c2");
    take(1, "a1", "b1", "c1").forEach(job -> delete(2, job.number()));
    var _ = put(3, "b2");

    assertEquals(1, jobs.changed(4, new QueueCommand.Retry("q", numbers.getLast())));

    var _ = take(10, "c2");
    var _ = take(11, "a2", "b2");
  }

  @Test
  void waitsForTheWorkersOfDeletedJobsDoNotAccumulate() {
    for (int i = 1; i <= 5; i++) {
      long _ = add(20 * i, keyed("key" + i, "", 1, 0));
      delete(20 * i, take(20 * i, "").getFirst().number());
    }

    assertEquals(1, jobs.storedKeys());
  }

  @Test
  void clearingStopsAtItsCutoffAndFreesTheKeys() {
    long first = put(1, "a1", "a2", "a3", "b1", "b2").getFirst();
    long _ = add(1, keyed("a", "a1", 1, first));
    var _ = put(2, "b3");

    assertEquals(5, jobs.changed(3, new QueueCommand.Clear("q", SECOND)));

    var _ = put(4, "a4");
    var _ = take(4, "b3", "a4");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 9})
  void heldBackJobsAreListedLastByKey(int pageSize) {
    var _ = put(1, "b1", "a1", "b2", "a2", "a3");

    assertEquals(
        List.of("b1 WAITING", "a1 WAITING", "a2 HELD_BACK", "a3 HELD_BACK", "b2 HELD_BACK"),
        list(pageSize).stream().map(job -> job.id() + " " + job.state(SECOND)).toList());
  }

  private List<QueuedJob> list(int pageSize) {
    List<QueuedJob> all = new ArrayList<>();
    byte[] after = {};
    do {
      var page =
          jobs.ask(new QueueQuestion.Jobs("q", false, after, pageSize), QueueAnswer.Jobs.class);
      all.addAll(page.jobs());
      after = page.last();
    } while (after.length > 0);
    return all;
  }

  @Test
  void aRestoredStoreHoldsBackEvenANewJobWithAKey() {
    jobs.beginEra(1_000);
    var _ = put(1, "a1");

    var _ = take(1);
    var _ = take(12, "a1");
  }

  @Test
  void aKeyIsRefusedBeforeTheUpgradeAndIfItIsInvalid() throws Exception {
    assertEquals(
        "not all agents of the store support jobs with a key yet; upgrade all of them",
        new Jobs().refusalAt(7, keyed("a", "", 1, 0)).sentence());
    assertEquals("", jobs.refusal(keyed("a", "", 1, 0), Long.MAX_VALUE));
    for (String key : List.of("", "a\0b", "k".repeat(201))) {
      assertTrue(jobs.refusal(keyed(key, "", 1, 0), Long.MAX_VALUE).contains("a job's key must"));
    }
  }

  @Test
  void aFullStoreRefusesANewJobButNotASuccessor() {
    long first = add(1, keyed("a", "", 9, 0));

    assertTrue(jobs.refusal(keyed("a", "", 9, 0), 1).contains("no room"));
    assertEquals("", jobs.refusal(keyed("a", "", 9, first), 1));
  }

  /// It would put the successor without the key.
  @Test
  void aProgramOfTheLastReleaseCannotContinueAJobWithAKey() {
    long job = put(1, "a1").getFirst();

    assertTrue(jobs.refusal(new QueueCommand.Delete("q", job), 1 << 20).contains("has a key"));
    assertEquals("", jobs.refusal(new QueueCommand.Delete("q", job, true), 1 << 20));
  }

  @Test
  void aQuotaChargesForTheKeyButNotForBeingHeldBack() {
    assertTrue(charge("key", false) > charge("", false));
    assertEquals(charge("key", false), charge("key", true));
  }

  private static long charge(String key, boolean heldBack) {
    byte[] job =
        QueueMessages.JOB.encode(
            new QueuedJob(1, "", new byte[1], 0, 1, 0, 0, 0, key, heldBack, 0));
    return new QueueMachine().meteredBytes(new Entry(Bytes.utf8("jq"), job, 1, 1, 1, 0));
  }

  @Test
  void aRetryEndsABackoffAndKeepsTheAttemptsAndTheFailure() throws Exception {
    long job = jobs.put(1, "plain", 2);
    release(1, jobs.take(1, 1, 10).getFirst(), 100);

    assertEquals(1, jobs.changed(2, new QueueCommand.Retry("q", job)));

    assertEquals(List.of("why"), jobs.failures(job));
    assertEquals(2, jobs.take(2, 1, 10).getFirst().attempts());
    assertEquals(0, jobs.changed(2, new QueueCommand.Retry("q", job)), "a worker has it");
  }

  @Test
  void aRetryRevivesAJobInTheBackoffAfterItsLastAttempt() {
    long job = jobs.put(1, "plain", 1);
    release(1, jobs.take(1, 1, 10).getFirst(), 100);

    assertEquals(1, jobs.changed(2, new QueueCommand.Retry("q", job)));

    assertEquals(1, jobs.take(2, 1, 10).getFirst().attempts());
  }

  @Test
  void aRetryOfADelayedJobIsRefusedAndChangesNothingBeforeTheUpgrade() throws Exception {
    Jobs old = new Jobs();
    var added =
        (QueueAnswer.Added) old.apply(1, new QueueCommand.Put("q", "", new byte[1], 9 * SECOND, 1));
    var retry = new QueueCommand.Retry("q", added.number());

    old.allow(7);

    assertTrue(old.refusal(retry, 1 << 20).contains("support retrying a delayed job yet"));
    assertEquals(0, old.changed(2, retry));
  }
}
