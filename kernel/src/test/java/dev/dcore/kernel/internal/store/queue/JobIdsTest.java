package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests what a put does if its id is known.
class JobIdsTest {
  private static final long SECOND = 1_000_000_000;

  private final Jobs jobs = new Jobs();

  private QueueAnswer.Added put(double seconds, String id) {
    return (QueueAnswer.Added)
        jobs.apply(seconds, new QueueCommand.Put("q", id, new byte[1], 0, 1));
  }

  private void finish(double seconds, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(put(seconds, prefix + i).added());
      assertTrue(jobs.ack(seconds, jobs.take(seconds, 1, 1).getFirst()));
    }
  }

  @Test
  void idOutlivesAnyTrafficForFiveMinutesAndThenLeavesNothingBehind() throws Exception {
    jobs.allow(8);
    finish(1, "a", 1);
    long number = put(1, "a0").number();
    finish(1, "b", QueueState.FINISHED_IDS - 1);
    long ringBytes = jobs.heldBytes();
    finish(1, "c", 3_000);

    Companion leader = jobs.leader();
    sweepUntil(leader, 300);
    assertEquals(new QueueAnswer.Added(number, false), put(301, "a0"));
    for (int i = 0; i < 2_999; i++) {
      assertFalse(put(301, "b" + i).added());
    }

    sweepUntil(leader, 360);
    assertEquals(Companion.NEVER, leader.deadlineNanos());
    assertTrue(jobs.heldBytes() < ringBytes + 2_000, "the hashes are gone");
    assertTrue(put(361, "a0").added());
  }

  /// Applies the commands that the leader proposes by itself.
  private void sweepUntil(Companion leader, long seconds) throws Exception {
    while (leader.deadlineNanos() <= seconds * SECOND) {
      long now = leader.deadlineNanos();
      assertEquals(1, leader.due(now, 9).size());
      leader.applied(now, jobs.execute(now / (double) SECOND, OlderIds.SWEEP));
    }
  }

  @Test
  void putReplacesOnlyADeadJob() throws Exception {
    jobs.allow(8);
    long number = put(1, "nightly").number();
    QueuedJob last = jobs.take(1, 1, 5).getFirst();
    assertFalse(put(2, "nightly").added());
    assertEquals(List.of(), jobs.take(2, 1, 5), "its last attempt still runs");
    var _ = jobs.apply(3, new QueueCommand.Fail("q", number, last.taken(), 0, "down"));

    QueueCommand again = new QueueCommand.Put("q", "nightly", new byte[2], 2 * SECOND, 1);
    var added = (QueueAnswer.Added) jobs.apply(4, again);
    assertTrue(added.added());
    assertEquals(new QueueAnswer.Added(added.number(), false), put(4, "nightly"));
    assertEquals(new QueueAnswer.Changed(0), jobs.apply(4, new QueueCommand.Delete("q", number)));
    assertEquals(List.of(), jobs.failures(number));
    assertEquals(List.of(), jobs.take(5, 1, 5), "the put has a delay");
    assertArrayEquals(new byte[2], jobs.take(6, 1, 5).getFirst().body());
  }

  @Test
  void olderLogReplacesNothing() throws Exception {
    jobs.allow(7);
    var _ = put(1, "nightly");
    assertEquals(1, jobs.take(1, 1, 1).size());
    var _ = put(3, "nightly");
    assertEquals(List.of(), jobs.take(3, 1, 1));
    assertFalse(jobs.refusalAt(7, OlderIds.SWEEP).isEmpty());
  }
}
