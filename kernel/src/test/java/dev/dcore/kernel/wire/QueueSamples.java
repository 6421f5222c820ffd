package dev.dcore.kernel.wire;

import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One sample of every queue command, question and answer.
public final class QueueSamples {
  private static final long SECOND = 1_000_000_000;
  private static final byte[] BODY = {'j', 0, 'b'};
  private static final QueuedJob JOB =
      new QueuedJob(300, "order-7", BODY, 2, 5, SECOND, 31 * SECOND, 305, "", false, 0);

  private QueueSamples() {}

  public static Map<String, QueueCommand> commands() {
    Map<String, QueueCommand> all = new LinkedHashMap<>();
    all.put("put", new QueueCommand.Put("jobs", "order-7", BODY, SECOND, 5));
    var put = new QueueCommand.Put("jobs", "order-7", BODY, SECOND, 5);
    all.put("keyed-put", new QueueCommand.KeyedPut(put, "ann", 300));
    all.put("put-all", new QueueCommand.PutAll("jobs", List.of(BODY, BODY), SECOND, 5, "ann"));
    all.put("delete-keyed", new QueueCommand.Delete("jobs", 300, true));
    all.put("take", new QueueCommand.Take("jobs", 10, 30 * SECOND));
    all.put("early-take", new QueueCommand.Take("jobs", 1, SECOND, 300, 305, true, true));
    all.put("ack", new QueueCommand.Ack("jobs", 300, 305));
    all.put("release", new QueueCommand.Release("jobs", 300, 305, SECOND));
    all.put("fail", new QueueCommand.Fail("jobs", 300, 305, SECOND, "no route"));
    all.put("extend", new QueueCommand.Extend("jobs", 300, 305, SECOND));
    all.put("retry", new QueueCommand.Retry("jobs", 300));
    all.put("delete", new QueueCommand.Delete("jobs", 300));
    all.put("give-back", new QueueCommand.GiveBack("jobs", 300, 305, SECOND));
    all.put("put-back", new QueueCommand.GiveBack("jobs", 300, 305, 0, true));
    all.put("clear", new QueueCommand.Clear("jobs", SECOND));
    return all;
  }

  public static Map<String, QueueQuestion> questions() {
    Map<String, QueueQuestion> all = new LinkedHashMap<>();
    all.put("jobs", new QueueQuestion.Jobs("jobs", true, BODY, 300));
    all.put("failures", new QueueQuestion.Failures("jobs", List.of(300L, 301L)));
    all.put("queues", new QueueQuestion.Queues("jobs", 300, false));
    all.put("queues-with-ages", new QueueQuestion.Queues("jobs", 300, true));
    return all;
  }

  public static Map<String, QueueAnswer> answers() {
    QueueAnswer.Counts counts = new QueueAnswer.Counts("jobs", 1, 2, 3, 4, true, 0, 0);
    Map<String, QueueAnswer> all = new LinkedHashMap<>();
    all.put("added", new QueueAnswer.Added(300, true));
    all.put("taken", new QueueAnswer.Taken(SECOND, List.of(JOB, JOB), 2 * SECOND, false, false));
    all.put("changed", new QueueAnswer.Changed(3));
    all.put("jobs", new QueueAnswer.Jobs(SECOND, List.of(JOB, JOB), BODY));
    var heldBack = new QueuedJob(300, "", BODY, 0, 5, SECOND, SECOND, 0, "ann", true, 0);
    all.put("keyed-jobs", new QueueAnswer.Jobs(SECOND, List.of(heldBack), BODY));
    all.put("started-jobs", new QueueAnswer.Jobs(SECOND, List.of(JOB.withStart(2 * SECOND)), BODY));
    var keyed = new QueueAnswer.Counts("jobs", 7, 2, 3, 4, false, 6, 1);
    all.put("keyed-queues", new QueueAnswer.Queues(List.of(keyed), false, List.of()));
    all.put("queues", new QueueAnswer.Queues(List.of(counts, counts), true, List.of()));
    all.put(
        "queues-with-ages",
        new QueueAnswer.Queues(List.of(counts, counts), true, List.of(0L, SECOND)));
    all.put(
        "failures",
        new QueueAnswer.Failures(List.of(new QueueAnswer.Failures.Failure(300, "gone"))));
    return all;
  }
}
