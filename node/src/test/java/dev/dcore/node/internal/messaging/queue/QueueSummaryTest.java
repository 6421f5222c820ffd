package dev.dcore.node.internal.messaging.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.QueueAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueSummaryTest {
  private final List<QueueAnswer.Counts> counts = new ArrayList<>();
  private final List<Long> ages = new ArrayList<>();

  @Test
  void manyQueuesWithDeadJobsHideNeitherAnOldJobNorALargeBacklog() {
    for (int i = 0; i < 200; i++) {
      add("failing-" + i, 2, 1 + i, 10);
    }
    add("old", 1, 0, 900);
    add("large", 5_000, 0, 1);

    List<QueueSummary> worst = worst();

    assertEquals(
        List.of("failing-199", "old", "large"),
        worst.stream().limit(3).map(QueueSummary::queue).toList());
    assertEquals(QueueSummary.NAMED_MAX + 1, worst.size());
    assertEquals("*", worst.getLast().queue());
    assertEquals(Duration.ofSeconds(10), worst.getLast().oldest());
    assertEquals(5_401, worst.stream().mapToLong(QueueSummary::waiting).sum());
    assertEquals(200 * 201 / 2, worst.stream().mapToLong(QueueSummary::dead).sum());
  }

  @Test
  void aQueueThatIsNamedLikeTheOthersIsOneOfThem() {
    add("*", 1, 9, 9);
    for (int i = 0; i <= QueueSummary.NAMED_MAX; i++) {
      add("q" + i, 1, 0, 1);
    }

    assertEquals(
        List.of(new QueueSummary("*", 2, 0, 0, 0, 9, Duration.ofSeconds(9), false)),
        worst().stream().filter(it -> it.queue().equals("*")).toList());
  }

  @Test
  void anAnswerWithoutAgesLeavesThemUnknown() {
    add("mails", 1, 0, 1);
    add("*", 2, 0, 1);
    ages.clear();

    assertEquals(
        List.of(
            new QueueSummary("mails", 1, 0, 0, 0, 0, null, false),
            new QueueSummary("*", 2, 0, 0, 0, 0, null, false)),
        worst());
  }

  @Test
  void heldBackJobsDoNotCountAsWaiting() {
    counts.add(new QueueAnswer.Counts("*", 7, 0, 0, 0, false, 5, 0));

    assertEquals(List.of(new QueueSummary("*", 2, 5, 0, 0, 0, null, false)), worst());
  }

  private void add(String queue, int waiting, int dead, long ageSeconds) {
    counts.add(new QueueAnswer.Counts(queue, waiting, 0, 0, dead, false, 0, 0));
    ages.add(Duration.ofSeconds(ageSeconds).toNanos());
  }

  private List<QueueSummary> worst() {
    return QueueSummary.worst(new QueueAnswer.Queues(counts, false, ages));
  }
}
