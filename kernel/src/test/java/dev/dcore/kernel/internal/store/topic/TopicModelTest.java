package dev.dcore.kernel.internal.store.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.store.StoreLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the topic machine with a list-based model under random commands, including commands
/// from readers whose lease has expired.
class TopicModelTest {
  private static final int RUNS = 5;
  private static final int COMMANDS = 2_000;
  private static final long SECOND = 1_000_000_000;

  private final List<TopicBatch> kept = new ArrayList<>();
  private final Map<String, TopicSubscriber> subscribers = new TreeMap<>();
  private boolean exists;
  private long next;
  private long keepNanos;
  private long keepBytes;
  private long now;
  private long position;

  /// Whether the default limits spare unread messages, and whether the owner has set an age limit.
  private boolean sparesUnread;

  private boolean hasAgeLimit;

  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void topicDoesWhatTheModelDoes(int storeVersion) {
    sparesUnread = storeVersion >= 8;
    for (int seed = 1; seed <= RUNS; seed++) {
      Choice choice = Choices.seeded(seed, "topic").choice("commands");
      AppliedMachine<TopicCommand, TopicQuestion, TopicAnswer> topics =
          new AppliedMachine<>(
              TopicMachine.NAME,
              new TopicMachine(),
              TopicMessages.COMMANDS,
              TopicMessages.QUESTIONS,
              TopicMessages.ANSWERS);
      forget();
      now = 0;
      topics.allow(storeVersion);
      position = 1;
      List<Long> readers = new ArrayList<>(List.of(0L));
      for (int i = 0; i < COMMANDS; i++) {
        now += (choice.chance(0.1) ? 3 * 86_400 : choice.below(3)) * SECOND;
        trimBoth(topics);
        position++;
        TopicCommand command = command(choice, readers.get(choice.below(readers.size())));
        TopicAnswer expected = expected(command);
        TopicAnswer answer = topics.apply(now / (double) SECOND, command);
        String when = "seed " + seed + ", " + command;
        assertEquals(expected, answer, when);
        if (answer instanceof TopicAnswer.Place place) {
          readers.add(place.reader());
        }
        trimBoth(topics);
        var found = topics.ask(new TopicQuestion.Messages("t", 0), TopicAnswer.Messages.class);
        assertEquals(numbers(kept), numbers(found.batches()), when);
        assertEquals(first(), found.first(), when);
        assertEquals(next, found.next(), when);
      }
    }
  }

  /// The model does not say which command removes what a subscriber held back, so it is compared
  /// after a trim.
  private void trimBoth(AppliedMachine<TopicCommand, TopicQuestion, TopicAnswer> topics) {
    if (sparesUnread) {
      position++;
      boolean _ = trim();
      var _ = topics.apply(now / (double) SECOND, new TopicCommand.Trim("t"));
    }
  }

  private static List<Long> numbers(List<TopicBatch> batches) {
    return batches.stream().map(TopicBatch::first).toList();
  }

  private static TopicCommand command(Choice choice, long reader) {
    String subscriber = "s" + choice.below(2);
    long number = choice.below(100);
    return switch (choice.below(20)) {
      case 0 ->
          new TopicCommand.Keep(
              "t", choice.chance(0.2) ? choice.below(40) * SECOND : 0, choice.below(9) * 1_000L);
      case 1 -> new TopicCommand.Move("t", subscriber, number);
      case 2 -> new TopicCommand.Trim("t");
      case 3 -> new TopicCommand.Delete("t", choice.chance(0.2) ? "" : subscriber);
      case 4, 5, 6, 7, 8, 9, 10 ->
          new TopicCommand.Follow("t", subscriber, reader, number, choice.below(6) * SECOND);
      default ->
          new TopicCommand.Publish(
              "t", 0, Collections.nCopies(1 + choice.below(3), new byte[choice.below(500)]));
    };
  }

  private void forget() {
    exists = false;
    kept.clear();
    subscribers.clear();
    next = 1;
    hasAgeLimit = false;
    keepNanos = TopicRecord.Retention.DEFAULT.nanos();
    keepBytes = TopicRecord.Retention.DEFAULT.bytes();
  }

  private long first() {
    return kept.isEmpty() ? next : kept.getFirst().first();
  }

  private boolean isOver() {
    long bytes = 0;
    for (TopicBatch batch : kept) {
      int key = "mt".length() + 1 + Long.BYTES;
      bytes += key + TopicMessages.BATCH.encode(batch).length + StoreLimits.KEY_OVERHEAD_BYTES;
    }
    if (kept.isEmpty()) {
      return false;
    }
    TopicBatch oldest = kept.getFirst();
    boolean unread = subscribers.values().stream().anyMatch(each -> each.next() < oldest.next());
    boolean spared = sparesUnread && unread && !hasAgeLimit;
    // The messages are too small to reach the default size.
    return bytes > keepBytes || (now - oldest.keptNanos() >= keepNanos && !spared);
  }

  private boolean trim() {
    boolean any = isOver();
    while (isOver()) {
      kept.removeFirst();
    }
    return any;
  }

  private TopicAnswer expected(TopicCommand command) {
    return switch (command) {
      case TopicCommand.Publish publish -> {
        exists = true;
        TopicBatch batch = new TopicBatch(next, 0, now, publish.bodies());
        kept.add(batch);
        next = batch.next();
        boolean _ = trim();
        yield new TopicAnswer.Published(batch.first());
      }
      case TopicCommand.Follow follow -> follow(follow);
      case TopicCommand.Move(String _, String name, long to) -> {
        exists = true;
        long place = Math.min(next, Math.max(first(), to));
        subscribers.put(name, new TopicSubscriber(name, place, 0, 0));
        yield new TopicAnswer.Changed(true, false);
      }
      case TopicCommand.Skip _, TopicCommand.Ack _ ->
          throw new AssertionError("this is a model of version 1");
      case TopicCommand.Keep(String _, long nanos, long bytes) -> {
        exists = true;
        hasAgeLimit |= nanos != 0;
        keepNanos = nanos == 0 ? keepNanos : nanos;
        keepBytes = bytes == 0 ? keepBytes : bytes;
        boolean _ = trim();
        yield new TopicAnswer.Changed(true, false);
      }
      case TopicCommand.Trim _ -> new TopicAnswer.Changed(trim(), false);
      case TopicCommand.Delete(String _, String name) -> {
        boolean there = name.isEmpty() ? exists : subscribers.remove(name) != null;
        if (name.isEmpty()) {
          forget();
        }
        yield new TopicAnswer.Changed(there, false);
      }
    };
  }

  private TopicAnswer follow(TopicCommand.Follow follow) {
    exists = true;
    String name = follow.subscriber();
    TopicSubscriber before =
        subscribers.getOrDefault(name, new TopicSubscriber(name, first(), 0, 0));
    boolean read = before.reader() != 0;
    boolean own = read && before.reader() == follow.reader();
    boolean free = !read || now >= before.untilNanos();
    if (!own && !(free && follow.reader() == 0)) {
      return new TopicAnswer.Place(0, before.next(), now, before.untilNanos());
    }
    long place = own ? Math.max(before.next(), Math.min(follow.next(), next)) : before.next();
    long reader = own ? follow.reader() : position;
    long until = follow.nanos() == 0 ? 0 : now + follow.nanos();
    subscribers.put(name, new TopicSubscriber(name, place, until == 0 ? 0 : reader, until));
    return new TopicAnswer.Place(reader, place, now, until);
  }
}
