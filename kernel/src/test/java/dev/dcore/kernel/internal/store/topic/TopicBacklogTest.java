package dev.dcore.kernel.internal.store.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.store.Companion;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests what a topic keeps for a subscriber that is away.
class TopicBacklogTest {
  private static final long SECOND = 1_000_000_000;
  private static final long EIGHT_DAYS = 8 * 86_400;

  private final AppliedMachine<TopicCommand, TopicQuestion, TopicAnswer> topics =
      new AppliedMachine<>(
          TopicMachine.NAME,
          new TopicMachine(),
          TopicMessages.COMMANDS,
          TopicMessages.QUESTIONS,
          TopicMessages.ANSWERS);

  /// Subscribes `billing`, and publishes 20 MiB in 40 messages.
  private void publishBacklog() {
    var _ = topics.apply(1, new TopicCommand.Move("t", "billing", 1));
    for (int i = 0; i < 40; i++) {
      var _ = topics.apply(1, new TopicCommand.Publish("t", 0, List.of(new byte[512 << 10])));
    }
  }

  private TopicRecord topic() {
    var listed = topics.ask(new TopicQuestion.Topics(""), TopicAnswer.Topics.class);
    return listed.topics().getFirst().topic();
  }

  @Test
  void defaultSizeRemovesOnlyWhatEverySubscriberHasHandled() {
    topics.allow(8);
    var _ = topics.apply(1, new TopicCommand.Move("t", "audit", 1));
    publishBacklog();
    assertEquals(1, topic().first());

    var _ = topics.apply(2, new TopicCommand.Move("t", "billing", 4));
    var _ = topics.apply(2, new TopicCommand.Move("t", "audit", 41));
    assertEquals(4, topic().first());
    assertEquals("billing", topic().laggard());

    var _ = topics.apply(2, new TopicCommand.Delete("t", "billing"));
    assertEquals(10, topic().first());
    assertEquals("", topic().laggard());
  }

  @Test
  void ownersLimitRemovesUnreadMessagesEvenIfItEqualsTheDefault() {
    topics.allow(8);
    publishBacklog();
    var _ = topics.apply(2, new TopicCommand.Keep("t", 30 * 86_400 * SECOND, 0));
    assertEquals(1, topic().first(), "the owner has set no size");
    assertEquals(30 * 86_400 * SECOND, topic().retention().nanos());
    assertEquals(0, topic().retention().bytes());
    var _ = topics.apply(2, new TopicCommand.Keep("t", 0, 16 << 20));
    assertEquals(10, topic().first());
  }

  @Test
  void olderLogReplaysAsBeforeAndItsTopicsThenGetTheNewDefault() {
    topics.allow(7);
    publishBacklog();
    assertEquals(10, topic().first());
    var _ = topics.apply(1, new TopicCommand.Keep("t", 0, 16 << 20));
    assertEquals(TopicRecord.Retention.DEFAULT, topic().retention());

    topics.allow(8);
    assertEquals(new TopicRecord.Retention(0, 0, false, false), topic().retention());
    var _ = topics.apply(EIGHT_DAYS, new TopicCommand.Trim("t"));
    assertEquals(10, topic().first());
    assertEquals("billing", topic().laggard());
  }

  @Test
  void fullStoreNamesTheLaggardOnlyToItsTopicsPublishersAndLetsItAdvance() {
    topics.allow(8);
    publishBacklog();
    long capacity = 20 << 20;
    for (String name : List.of("t", "other")) {
      String refusal =
          topics.refusal(new TopicCommand.Publish(name, 0, List.of(new byte[1])), capacity);
      String cause =
          name.equals("t") ? "\"t\" keeps the messages that its subscriber" : "another topic keeps";
      assertTrue(refusal.contains(cause), refusal);
      assertEquals(name.equals("t"), refusal.contains("billing"), refusal);
    }
    for (TopicCommand command :
        List.of(
            new TopicCommand.Follow("t", "billing", 0, 1, SECOND),
            new TopicCommand.Ack("t", "billing", 1, 1),
            new TopicCommand.Move("t", "billing", 41),
            new TopicCommand.Delete("t", "billing"))) {
      assertEquals("", topics.refusal(command, capacity));
    }
  }

  @Test
  void leaderProposesNoTrimsWhileALaggardHoldsTheMessagesBack() {
    topics.allow(8);
    publishBacklog();
    assertEquals(Companion.NEVER, topics.leader().deadlineNanos());

    var _ = topics.apply(2, new TopicCommand.Delete("t", "billing"));
    assertTrue(topics.leader().deadlineNanos() < EIGHT_DAYS * SECOND);
  }
}
