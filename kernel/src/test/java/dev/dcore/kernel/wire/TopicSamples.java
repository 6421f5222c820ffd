package dev.dcore.kernel.wire;

import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicBatch;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.store.topic.TopicRecord;
import dev.dcore.kernel.internal.store.topic.TopicSubscriber;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One sample of every topic command, question and answer.
public final class TopicSamples {
  private static final long SECOND = 1_000_000_000;
  private static final long MILLIS = 1_700_000_000_000L;
  private static final List<byte[]> BODIES = List.of(new byte[] {'m', 0, 's'}, new byte[0]);

  private TopicSamples() {}

  public static Map<String, TopicCommand> commands() {
    Map<String, TopicCommand> all = new LinkedHashMap<>();
    all.put("publish", new TopicCommand.Publish("prices", MILLIS, BODIES));
    all.put("follow", new TopicCommand.Follow("prices", "reports", 300, 17, SECOND));
    all.put("move", new TopicCommand.Move("prices", "reports", 17));
    all.put("ack", new TopicCommand.Ack("prices", "reports", 5, 17));
    all.put("skip", new TopicCommand.Skip("prices", "reports", 17));
    all.put("keep", new TopicCommand.Keep("prices", SECOND, 1 << 20));
    all.put("trim", new TopicCommand.Trim("prices"));
    all.put("delete", new TopicCommand.Delete("prices", "reports"));
    return all;
  }

  public static Map<String, TopicQuestion> questions() {
    Map<String, TopicQuestion> all = new LinkedHashMap<>();
    all.put("messages", new TopicQuestion.Messages("prices", 17));
    all.put("find", new TopicQuestion.Find("prices", MILLIS));
    all.put("topics", new TopicQuestion.Topics("prices"));
    return all;
  }

  public static Map<String, TopicAnswer> answers() {
    TopicBatch batch = new TopicBatch(17, MILLIS, SECOND, BODIES);
    var limits = new TopicRecord.Retention(SECOND, 1 << 20, false, false);
    TopicRecord topic = new TopicRecord(300, 17, 21, 500, SECOND, MILLIS, limits, "");
    TopicSubscriber subscriber = new TopicSubscriber("reports", 18, 305, 2 * SECOND);
    Map<String, TopicAnswer> all = new LinkedHashMap<>();
    all.put("published", new TopicAnswer.Published(17));
    all.put("place", new TopicAnswer.Place(305, 18, SECOND, 2 * SECOND));
    all.put("changed", new TopicAnswer.Changed(true, true));
    all.put("messages", new TopicAnswer.Messages(300, 17, 21, List.of(batch, batch)));
    all.put("found", new TopicAnswer.Found(17));
    all.put(
        "topics",
        new TopicAnswer.Topics(
            List.of(new TopicAnswer.Listed("prices", topic, List.of(subscriber, subscriber))),
            true));
    return all;
  }
}
