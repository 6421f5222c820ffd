package dev.dcore.sim.topic;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicBatch;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicMessages;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.sim.queue.PatientCalls;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// Publishers add messages, and readers of one subscriber handle them, die, or are late, while
/// nodes crash and the network fails. All that any of them hears is kept, and must fit together:
///
/// - a message that was kept is handled in the end, and none before those that precede it;
/// - a number is always that of the same message;
/// - no reader begins before the time of the one before it is over.
public final class TopicRun implements LongFunction<List<String>> {
  private static final long SECOND = 1_000_000_000;
  private static final int MESSAGES = 60;
  private static final int READERS = 3;
  private static final long READER_NANOS = 2 * SECOND;

  /// Readers die and are late after the faults too. One run in 50 needs more than a minute.
  private static final int DRAIN_SECONDS_MAX = 600;

  private final List<String> violations = new ArrayList<>();

  /// Texts by their numbers, as publishers and readers heard of them.
  private final Map<Long, String> texts = new TreeMap<>();

  private int published;

  /// The number after the last message that any reader has handled.
  private long next = 1;

  /// What the store has called readers.
  private final TreeSet<Long> readers = new TreeSet<>();

  private long last;
  private long untilNanos;

  private SimulatedCluster cluster;
  private PatientCalls<TopicCommand, TopicQuestion, TopicAnswer> calls;
  private Choice choice;

  /// Public for the loader.
  public TopicRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    TopicRun run = new TopicRun();
    try {
      run.run(SimulatedCluster.replicated(seed, 3, Map.of(TopicMachine.NAME, TopicMachine::new)));
    } catch (AssertionError e) {
      run.violations.add(String.valueOf(e.getMessage()));
    }
    return run.violations;
  }

  private void run(SimulatedCluster started) {
    cluster = started;
    choice = cluster.simulation().choices("topic").choice("work");
    calls = calls(cluster);
    for (int i = 0; i < MESSAGES; i++) {
      String text = "message " + i;
      calls.after(choice.between(0, 15 * SECOND), () -> publish(text));
    }
    for (int i = 0; i < READERS; i++) {
      read(any(), 0, 1);
    }
    cluster.runWithFaults(Duration.ofSeconds(20));
    // A replica whose disk has failed goes on when its node starts again.
    cluster.nodes().forEach(SimProcess::losePower);
    cluster.nodes().forEach(SimProcess::start);
    for (int i = 0; i < DRAIN_SECONDS_MAX && !isDone(); i++) {
      cluster.runFor(Duration.ofSeconds(1));
    }
    if (!isDone()) {
      violations.add(published + " messages were kept, and handled up to " + (next - 1));
    }
  }

  static PatientCalls<TopicCommand, TopicQuestion, TopicAnswer> calls(SimulatedCluster cluster) {
    return new PatientCalls<>(
        cluster,
        TopicMachine.NAME,
        TopicMessages.COMMANDS,
        TopicMessages.QUESTIONS,
        TopicMessages.ANSWERS);
  }

  private boolean isDone() {
    return published == MESSAGES && texts.keySet().stream().allMatch(number -> number < next);
  }

  private SimProcess any() {
    return cluster.nodes().get(choice.below(cluster.nodes().size()));
  }

  private void publish(String text) {
    List<byte[]> bodies =
        List.of(
            text.getBytes(StandardCharsets.UTF_8), (text + "b").getBytes(StandardCharsets.UTF_8));
    calls.submit(
        any(),
        new TopicCommand.Publish("t", 0, bodies),
        answer -> {
          if (answer instanceof TopicAnswer.Published(long first)) {
            published++;
            is(first, text);
            is(first + 1, text + "b");
          } else {
            // It may be kept twice then.
            calls.after(SECOND / 4, () -> publish(text));
          }
        });
  }

  private void is(long number, String text) {
    String before = texts.putIfAbsent(number, text);
    if (before != null && !before.equals(text)) {
      violations.add("message " + number + " is \"" + before + "\" and \"" + text + "\"");
    }
  }

  /// @param reader what the store called this reader before, or 0
  /// @param from the number after the last message that it has handled
  private void read(SimProcess node, long reader, long from) {
    calls.submit(
        node,
        new TopicCommand.Follow("t", "s", reader, from, READER_NANOS),
        answer -> {
          if (answer instanceof TopicAnswer.Place place && place.reader() != 0) {
            placed(reader, place);
            calls.askReplica(
                node,
                new TopicQuestion.Messages("t", place.next()),
                found -> handle(node, place, found));
          } else {
            boolean anew = answer != null;
            calls.after(SECOND / 4, () -> read(any(), anew ? 0 : reader, anew ? 1 : from));
          }
        });
  }

  /// @param before what the store called this reader
  private void placed(long before, TopicAnswer.Place place) {
    long reader = place.reader();
    boolean begins = reader != before;
    if (begins && (!readers.add(reader) || (reader > last && place.nowNanos() < untilNanos))) {
      violations.add("two readers read at once");
    }
    if (reader >= last) {
      last = reader;
      untilNanos = Math.max(untilNanos, place.untilNanos());
    }
  }

  /// One in five dies after it has handled some, and another one in five is late.
  private void handle(SimProcess node, TopicAnswer.Place place, TopicAnswer found) {
    long handled = place.next();
    int most = 1 + choice.below(9);
    if (found instanceof TopicAnswer.Messages messages) {
      for (TopicBatch batch : messages.batches()) {
        for (int i = 0; i < batch.bodies().size() && most > 0; i++) {
          long number = batch.first() + i;
          if (number >= handled) {
            handle(number, new String(batch.bodies().get(i), StandardCharsets.UTF_8));
            handled = number + 1;
            most--;
          }
        }
      }
    }
    long from = handled;
    switch (choice.below(5)) {
      case 0 -> calls.after(SECOND, () -> read(any(), 0, 1));
      case 1 -> calls.after(2 * READER_NANOS, () -> read(node, place.reader(), from));
      default -> calls.after(SECOND / 4, () -> read(node, place.reader(), from));
    }
  }

  private void handle(long number, String text) {
    is(number, text);
    if (number > next) {
      violations.add("message " + number + " is handled before message " + next);
    }
    next = Math.max(next, number + 1);
  }
}
