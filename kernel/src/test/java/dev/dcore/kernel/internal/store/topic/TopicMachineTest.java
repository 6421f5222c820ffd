package dev.dcore.kernel.internal.store.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.store.UnknownCommand;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicMachineTest {
  private static final long SECOND = 1_000_000_000;

  private final AppliedMachine<TopicCommand, TopicQuestion, TopicAnswer> topics =
      new AppliedMachine<>(
          TopicMachine.NAME,
          new TopicMachine(),
          TopicMessages.COMMANDS,
          TopicMessages.QUESTIONS,
          TopicMessages.ANSWERS);

  private long publish(double seconds, String... bodies) {
    List<byte[]> all =
        Stream.of(bodies).map(body -> body.getBytes(StandardCharsets.UTF_8)).toList();
    TopicCommand publish = new TopicCommand.Publish("t", (long) (seconds * 1_000), all);
    return ((TopicAnswer.Published) topics.apply(seconds, publish)).first();
  }

  private TopicAnswer.Place follow(double seconds, long reader, long next, long time) {
    TopicCommand follow = new TopicCommand.Follow("t", "s", reader, next, time * SECOND);
    return (TopicAnswer.Place) topics.apply(seconds, follow);
  }

  private TopicAnswer.Messages from(long number) {
    return topics.ask(new TopicQuestion.Messages("t", number), TopicAnswer.Messages.class);
  }

  private List<TopicAnswer.Listed> listed() {
    return topics.ask(new TopicQuestion.Topics(""), TopicAnswer.Topics.class).topics();
  }

  @Test
  void subscriberResumesWhereItsLastReaderStopped() {
    assertEquals(1, publish(1, "a", "b"));
    assertEquals(3, publish(1, "c"));
    TopicAnswer.Place first = follow(2, 0, 1, 10);
    assertEquals(1, first.next());
    assertEquals(3, follow(3, first.reader(), 3, 10).next());

    TopicAnswer.Place other = follow(4, 0, 1, 10);
    assertEquals(0, other.reader(), "the first one reads");
    assertEquals(13 * SECOND, other.untilNanos());

    TopicAnswer.Place second = follow(13, 0, 1, 10);
    assertEquals(3, second.next());
    assertEquals(0, follow(14, first.reader(), 4, 10).reader(), "its time was over");
    assertEquals(3, follow(14, second.reader(), 3, 0).next());
    assertTrue(follow(14, 0, 1, 10).reader() != 0, "the second one has ended");
  }

  @Test
  void readerCannotUndoAMoveOfItsSubscriber() {
    long _ = publish(1, "a", "b", "c");
    TopicAnswer.Place reader = follow(1, 0, 1, 10);
    assertEquals(4, follow(1, reader.reader(), 4, 10).next());

    var _ = topics.apply(2, new TopicCommand.Move("t", "s", 2));

    assertEquals(0, follow(2, reader.reader(), 4, 10).reader());
    assertEquals(2, follow(2, 0, 1, 10).next());
  }

  @Test
  void messagesAreRemovedByTimeAndBySize() {
    var _ = topics.apply(1, new TopicCommand.Keep("t", 10 * SECOND, 1 << 20));
    long _ = publish(1, "a");
    long _ = publish(5, "b");
    long _ = publish(12, "c");
    assertEquals(2, from(1).first());
    var _ = topics.apply(15, new TopicCommand.Trim("t"));
    assertEquals(3, from(1).first());

    String large = "x".repeat(400 << 10);
    for (int i = 0; i < 3; i++) {
      long _ = publish(16, large);
    }
    assertEquals(5, from(1).first(), "two fit");
    assertTrue(listed().getFirst().topic().bytes() < 1 << 20);
    var _ = topics.apply(99, new TopicCommand.Trim("t"));
    TopicAnswer.Messages none = from(1);
    assertEquals(List.of(), none.batches());
    assertEquals(none.first(), none.next());
    assertEquals(7, publish(99, "d"));
    assertEquals(0, 7 - from(1).first());
  }

  private long find(long atMillis) {
    TopicQuestion find = new TopicQuestion.Find("t", atMillis);
    return topics.ask(find, TopicAnswer.Found.class).number();
  }

  @Test
  void messageIsFoundByItsTime() {
    for (int i = 1; i <= 50; i++) {
      long _ = publish(i, "a", "b");
    }
    // This publisher's clock is behind.
    var _ = topics.apply(51, new TopicCommand.Publish("t", 7_000, List.of(new byte[1])));
    for (int second = 0; second <= 50; second++) {
      assertEquals(Math.max(1, second * 2 - 1), find(second * 1_000L));
    }
    assertEquals(102, find(50_001));
  }

  @Test
  void topicsAreListedWithTheirSubscribersUntilTheyAreDeleted() {
    long _ = publish(1, "a", "b");
    var _ = topics.apply(1, new TopicCommand.Move("t", "s", 2));
    var _ = topics.apply(1, new TopicCommand.Move("t", "r", 9));
    var _ = topics.apply(1, new TopicCommand.Move("t2", "s", 1));
    assertEquals(List.of("t", "t2"), listed().stream().map(TopicAnswer.Listed::name).toList());
    assertEquals(
        List.of(new TopicSubscriber("r", 3, 0, 0), new TopicSubscriber("s", 2, 0, 0)),
        listed().getFirst().subscribers());
    TopicQuestion rest = new TopicQuestion.Topics("t");
    assertEquals(1, topics.ask(rest, TopicAnswer.Topics.class).topics().size());

    assertEquals(
        new TopicAnswer.Changed(true, false), topics.apply(2, new TopicCommand.Delete("t", "r")));
    assertEquals(1, listed().getFirst().subscribers().size());
    for (int i = 0; i < TopicState.REMOVED_MAX; i++) {
      long _ = publish(2, "c");
      var _ = topics.apply(2, new TopicCommand.Move("t", "s" + i, 1));
    }
    TopicCommand delete = new TopicCommand.Delete("t", "");
    assertEquals(new TopicAnswer.Changed(true, true), topics.apply(2, delete));
    assertEquals(new TopicAnswer.Changed(true, true), topics.apply(2, delete));
    assertEquals(new TopicAnswer.Changed(true, false), topics.apply(2, delete));
    assertEquals(new TopicAnswer.Changed(false, false), topics.apply(2, delete));
    assertEquals(List.of("t2"), listed().stream().map(TopicAnswer.Listed::name).toList());
    assertEquals(1, publish(3, "a"));
  }

  @Test
  void commandsBeyondTheLimitsAreRefused() {
    long all = Long.MAX_VALUE;
    List<byte[]> one = List.of(new byte[1]);
    TopicCommand good = new TopicCommand.Publish("t", 0, one);
    assertEquals("", topics.refusal(good, all));
    assertRefused("no room for more messages", good, 300);
    TopicCommand subscribe = new TopicCommand.Follow("t", "s", 0, 1, SECOND);
    assertEquals("", topics.refusal(subscribe, 300));
    assertRefused("no room for more subscribers", subscribe, 200);
    assertRefused("1 to 200 characters", new TopicCommand.Publish("", 0, one), all);
    assertRefused("1 to 200 characters", new TopicCommand.Move("t", "", 1), all);
    List<byte[]> large = List.of(new byte[TopicMachine.BODIES_BYTES_MAX + 1]);
    assertRefused("524289 bytes; the limit is", new TopicCommand.Publish("t", 0, large), all);
    assertRefused("1 to 1000 messages", new TopicCommand.Publish("t", 0, List.of()), all);
    assertRefused("at least 1048576 bytes", new TopicCommand.Keep("t", 1, 1), all);
    assertRefused("at least 0 and at most a year", new TopicCommand.Keep("t", -1, 1 << 20), all);
    assertRefused(
        "at least 0 and at most a year", new TopicCommand.Follow("t", "s", 0, 1, -1), all);
  }

  private static final long ERA = 1L << 40;

  private String refusal(TopicCommand command, String... features) {
    byte[] request =
        NamedMachines.request(TopicMachine.NAME, TopicMessages.COMMANDS.encode(command));
    return topics
        .state()
        .codedRefusal(
            Operation.Execute.once(request), 0, new Abilities(2, Long.MAX_VALUE, List.of(features)))
        .sentence();
  }

  private void upgrade() throws UnknownCommand {
    apply(Operation.Execute.once(NamedMachines.request(TopicMachine.NAME, TopicMachine.upgrade())));
  }

  private void apply(Operation operation) throws UnknownCommand {
    ReplicatedState state = topics.state();
    var _ =
        state.apply(
            state.position() + 1, new ReplicatedEntry(state.nowNanos(), operation).encode());
  }

  private void restore(long era) {
    topics.state().beginEra(era, new TreeMap<>());
  }

  @Test
  void restoredStoreIsUpgradedFirstUnlessAVoterIsOlder() throws UnknownCommand {
    TopicCommand publish = new TopicCommand.Publish("t", 0, List.of(new byte[1]));
    assertEquals("", refusal(publish, ".topic/2"));
    restore(ERA);
    assertEquals(TopicMachine.NEEDS_UPGRADE, refusal(publish, ".topic/2"));
    assertEquals("", refusal(publish, ".topic/1"));
    assertEquals(1, publish(1, "as the older voter numbers it"));
    upgrade();
    assertEquals("", refusal(publish, ".topic/2"));
  }

  @Test
  void moveOfASubscriberThatIsReadUpgradesOnlyWhenAllVotersCan() throws UnknownCommand {
    TopicCommand move = new TopicCommand.Move("t", "s", 1);
    assertEquals("", refusal(move, ".topic/1"), "older voters know the first command");
    long reader = follow(1, 0, 1, 10).reader();
    assertEquals("", refusal(move, ".topic/1"));
    assertEquals(TopicMachine.NEEDS_UPGRADE, refusal(move, ".topic/2"));
    var _ = follow(2, reader, 1, 0);
    assertEquals("", refusal(move, ".topic/2"));
  }

  @Test
  void skipPassesOnlyTheNextMessageAndWaitsForTheReader() throws UnknownCommand {
    long _ = publish(1, "a", "b", "c");
    long reader = follow(1, 0, 1, 10).reader();
    TopicCommand skip = new TopicCommand.Skip("t", "s", 2);
    apply(new Operation.AllowVersion(5));
    assertTrue(refusal(skip, ".topic/2").contains("next message is 1"));
    assertEquals(new TopicAnswer.Changed(false, false), topics.apply(2, skip));

    assertEquals(2, follow(2, reader, 2, 10).next());
    assertEquals("", refusal(skip, ".topic/2"));
    assertEquals(new TopicAnswer.Changed(true, false), topics.apply(2, skip));
    assertEquals(0, follow(3, 0, 1, 10).reader(), "the dismissed reader may still run");
    var _ = follow(3, reader, 2, 0);

    assertEquals(4, follow(4, follow(4, 0, 1, 10).reader(), 4, 10).next());
    assertEquals(new TopicAnswer.Changed(false, false), topics.apply(4, skip));
    assertEquals(4, listed().getFirst().subscribers().getFirst().next());
  }

  @Test
  void onlyTheCurrentReaderAcknowledgesAndOnlyOnce() throws UnknownCommand {
    assertFalse(ack(1, 1, 1), "there is no subscriber");
    long _ = publish(1, "a", "b", "c");
    long first = follow(1, 0, 1, 10).reader();
    assertTrue(ack(2, first, 1));
    assertFalse(ack(2, first, 1));
    assertFalse(ack(2, first, 4), "there is no such message");
    assertEquals(0, follow(3, 0, 1, 10).reader(), "the lease continues");
    assertEquals(2, follow(3, first, 1, 10).next(), "a late renewal takes nothing back");

    long second = follow(20, 0, 1, 10).reader();
    assertFalse(ack(20, first, 2));
    assertTrue(ack(20, second, 2));
    restore(ERA);
    assertFalse(ack(21, second, 3));
    var _ = topics.apply(21, new TopicCommand.Move("t", "s", 1));
    assertFalse(ack(21, 0, 1), "it has no reader");
  }

  private boolean ack(int second, long reader, long number) throws UnknownCommand {
    return topics
        .apply(second, new TopicCommand.Ack("t", "s", reader, number))
        .equals(new TopicAnswer.Changed(true, false));
  }

  @Test
  void numbersJumpWithEachRestoreAndStillCountMessages() throws UnknownCommand {
    upgrade();
    var _ = topics.apply(1, new TopicCommand.Keep("t", 10 * SECOND, 0));
    long _ = publish(1, "a", "b");
    var _ = topics.apply(1, new TopicCommand.Move("t", "s", 2));
    restore(ERA);
    assertEquals(ERA + 1, publish(2, "c"));
    restore(2 * ERA);
    assertEquals(2 * ERA + 1, publish(3, "d"));
    assertEquals(2 * ERA + 2, publish(4, "e"));

    TopicRecord topic = listed().getFirst().topic();
    assertEquals(5, topic.next() - topic.first());
    assertEquals(4, topic.next() - listed().getFirst().subscribers().getFirst().next());
    for (int second = 1; second <= 4; second++) {
      assertEquals(second * 1_000L, from(find(second * 1_000L)).batches().getFirst().atMillis());
    }

    var _ = topics.apply(13, new TopicCommand.Trim("t"));
    List<Long> firsts = from(2).batches().stream().map(TopicBatch::first).toList();
    assertEquals(List.of(2 * ERA + 2 - 3, 2 * ERA + 2), firsts, "b, c and d are missing");
  }

  @Test
  void readerThatARestoreOrAMoveDismissesKeepsOthersAwayUntilItHasStopped() throws UnknownCommand {
    upgrade();
    long _ = publish(1, "a", "b", "c");
    long first = follow(1, 0, 1, 10).reader();
    restore(ERA);
    assertEquals(0, follow(2, first, 4, 10).reader());
    assertEquals(0, follow(2, 0, 1, 10).reader());
    var _ = follow(2, first, 4, 0);
    assertEquals(1, follow(2, 0, 1, 10).next());

    var _ = topics.apply(3, new TopicCommand.Move("t", "s", 3));
    assertEquals(0, follow(11, 0, 1, 10).reader());
    assertTrue(follow(12, 0, 1, 10).reader() > 0, "the time of the dismissed one is over");
  }

  @Test
  void readerThatBeganAfterTheBackupKeepsOthersAwayUntilItHasStopped() throws UnknownCommand {
    upgrade();
    long _ = publish(100, "a");
    restore(ERA);
    long unknown = ERA - 1;
    assertEquals(new TopicAnswer.Place(0, 1, 101 * SECOND, 130 * SECOND), follow(101, 0, 1, 10));
    assertEquals(3_700 * SECOND, follow(101, 0, 1, 3_600).untilNanos());
    assertEquals(0, follow(102, unknown, 2, 10).reader());
    assertEquals(0, follow(102, 0, 1, 10).reader(), "its handler may still run");

    var _ = follow(103, unknown, 2, 0);
    TopicAnswer.Place next = follow(103, 0, 1, 10);
    assertEquals(List.of(true, 1L), List.of(next.reader() > ERA, next.next()));
    var _ = follow(104, unknown, 2, 0);
    assertEquals(0, follow(104, 0, 1, 10).reader(), "a late request frees nothing");
    var _ = follow(105, next.reader(), 1, 0);
    var _ = follow(105, follow(105, 0, 1, 10).reader(), 1, 0);

    restore(2 * ERA);
    assertEquals(0, follow(134, 0, 1, 10).reader());
    assertTrue(follow(135, 0, 1, 10).reader() > 0, "each lease from before is over");
  }

  /// The sender's lease may have expired before the restore, and passed to a reader that still
  /// runs.
  @Test
  void delayedReleaseFromBeforeARestoreAdmitsNoReader() throws UnknownCommand {
    apply(new Operation.AllowVersion(7));
    upgrade();
    long inBackup = follow(1, 0, 1, 30).reader();
    restore(ERA);
    for (long stale : List.of(inBackup, ERA - 1)) {
      var _ = follow(2, stale, 1, 0);
      assertEquals(0, follow(2, 0, 1, 10).reader());
    }
    var _ = topics.apply(3, new TopicCommand.Delete("t", "s"));
    var _ = follow(3, inBackup, 1, 0);
    assertEquals(0, follow(30, 0, 1, 10).reader());

    var _ = follow(31, follow(31, 0, 1, 10).reader(), 1, 0);
    assertTrue(follow(31, 0, 1, 10).reader() > ERA, "a release in this era counts");
  }

  @Test
  void releaseStillEndsALongLeaseAfterARestore() throws UnknownCommand {
    apply(new Operation.AllowVersion(7));
    upgrade();
    long reader = follow(1, 0, 1, 86_400).reader();
    restore(ERA);
    var _ = follow(2, reader, 1, 0);
    assertTrue(follow(2, 0, 1, 86_400).reader() > ERA);
  }

  @Test
  void restoredStoreWaitsOutTheLongestLeaseThatTheSubscriberHasHad() throws UnknownCommand {
    TopicCommand longer = new TopicCommand.Follow("t", "s", 0, 1, 600 * SECOND);
    assertEquals("", refusal(longer, ".topic/1"), "an older voter would stop");
    apply(new Operation.AllowVersion(3));
    assertEquals("", refusal(new TopicCommand.Follow("t", "s", 0, 1, 30 * SECOND), ".topic/2"));
    assertEquals(TopicMachine.NEEDS_UPGRADE, refusal(longer, ".topic/2"));
    upgrade();
    var _ = follow(2, follow(1, 0, 1, 600).reader(), 1, 0);
    var _ = follow(100, follow(3, 0, 1, 60).reader(), 1, 0);

    restore(ERA);
    assertEquals(new TopicAnswer.Place(0, 1, 131 * SECOND, 700 * SECOND), follow(131, 0, 1, 10));
    var _ = topics.apply(132, new TopicCommand.Delete("t", "s"));
    assertEquals(0, follow(699, 0, 1, 10).reader(), "a deletion does not stop the old reader");
    assertTrue(follow(700, 0, 1, 10).reader() > 0);

    restore(2 * ERA);
    assertTrue(follow(730, 0, 1, 10).reader() > 0, "the long lease went with its subscriber");
  }

  @Test
  void readerOfADeletedSubscriberKeepsOthersAwayUntilItHasStopped() throws UnknownCommand {
    apply(new Operation.AllowVersion(3));
    long reader = follow(1, 0, 1, 10).reader();
    List<TopicCommand> deletions =
        List.of(new TopicCommand.Delete("t", "s"), new TopicCommand.Delete("t", ""));
    deletions.forEach(each -> assertEquals(TopicMachine.NEEDS_UPGRADE, refusal(each, ".topic/2")));
    upgrade();
    for (TopicCommand delete : deletions) {
      var _ = topics.apply(2, delete);
      assertEquals(0, follow(2, reader, 1, 10).reader());
      assertEquals(0, follow(2, 0, 1, 10).reader());
      var _ = follow(2, reader, 1, 0);
      reader = follow(2, 0, 1, 10).reader();
      assertTrue(reader > 0);
    }

    var _ = topics.apply(3, deletions.getFirst());
    var _ = follow(3, reader, 1, 0);
    assertEquals(List.of(), listed().getFirst().subscribers(), "it stays deleted");
    assertTrue(follow(3, 0, 1, 10).reader() > 0);

    var _ = topics.apply(4, deletions.getLast());
    var _ = topics.apply(4, new TopicCommand.Move("t", "s", 1));
    assertEquals(0, follow(12, 0, 1, 10).reader());
    assertTrue(follow(13, 0, 1, 10).reader() > 0, "its time is over");
  }

  private void assertRefused(String why, TopicCommand command, long heldBytesMax) {
    String refusal = topics.refusal(command, heldBytesMax);
    assertTrue(refusal.contains(why), refusal);
  }
}
