package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks a durable topic. All nodes publish to it, and all subscribe under the same subscriber
/// name, so they share one read position.
///
/// Only one node may read at a time. The subscriber must receive every acknowledged message, in
/// order and at least once. No message number may be reused, even after a restore from backup.
final class Topics implements FeatureWorkload {
  static final String NAME = "news";

  /// The time after which another reader replaces a dead one.
  private static final Duration LEASE = Duration.ofSeconds(30);

  /// How long a slow handler takes. The first duration exceeds a node's shutdown timeout, and the
  /// second exceeds [#LEASE].
  private static final List<Duration> SLOW = List.of(Duration.ofSeconds(8), LEASE.multipliedBy(2));

  private final RunState runState;
  private final ExclusionChecker readers;
  private final List<Write> published = new ArrayList<>();

  /// Maps the number that the topic assigned to each message to the message's index in
  /// [#published].
  private final SortedMap<Long, Integer> indexByNumber = new TreeMap<>();

  private final BitSet handled = new BitSet();

  Topics(RunState runState) {
    this.runState = runState;
    this.readers =
        new ExclusionChecker(runState, "the subscriber", ExclusionChecker.Guard.INTERRUPTED, LEASE);
  }

  @Override
  public ApplicationRun start(Load load) {
    KeptTopic<Integer> topic = load.node().durableTopic(NAME, Integer.class);
    load.repeat("publish", 1_500, () -> publish(load, topic));
    return Consumers.keep(
        load,
        "replace its subscriber",
        open -> topic.subscribe("reports", (index, message) -> read(load, open, index, message)));
  }

  private boolean publish(Load load, KeptTopic<Integer> topic)
      throws DcoreException, InterruptedException {
    int index = published.size();
    Write write = new Write("publication " + index + " of " + load.incarnation);
    published.add(write);
    recordNumber(index, write.perform(() -> Dcore.await(topic.publish(index))));
    return true;
  }

  /// Records the number that the topic assigned to a message, and checks that it is unique.
  private void recordNumber(int index, long number) {
    int first = indexByNumber.computeIfAbsent(number, _ -> index);
    check(
        first == index,
        "%s and %s both have the number %d",
        published.get(first),
        published.get(index),
        number);
  }

  private void read(Load load, Runnable checkOpen, int index, KeptMessage message)
      throws InterruptedException {
    checkOpen.run();
    checkOrder(handled, index, message);
    // Register this node as the active reader while it simulates work, so that the checker detects
    // overlapping readers.
    ExclusionChecker.Tenure tenure = readers.begin(load.incarnation);
    tenure.step();
    tenure.work(load.chooseSlowWork() ? load.oneOf(SLOW) : load.millis(0, 200), load::isFaultStage);
    handled.set(index);
  }

  /// Checks that the subscriber has skipped no durable message before this one.
  ///
  /// @param handled the indexes of the messages that the subscriber has handled
  void checkOrder(BitSet handled, int index, KeptMessage message) {
    Write write = published.get(index);
    write.markObserved();
    recordNumber(index, message.number());
    check(message.lost() == 0, "%d messages before %s are lost", message.lost(), write);
    for (Map.Entry<Long, Integer> earlier : indexByNumber.headMap(message.number()).entrySet()) {
      Write other = published.get(earlier.getValue());
      check(
          handled.get(earlier.getValue()) || !other.isDurable(runState),
          "the subscriber skips %s, and gets %s",
          other,
          write);
    }
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations) {
    return missing(handled);
  }

  /// Describes the first durable message that a subscriber has not handled, if there is one.
  Optional<String> missing(BitSet handled) {
    for (int i = 0; i < published.size(); i++) {
      if (published.get(i).isDurable(runState) && !handled.get(i)) {
        return Optional.of("the subscriber does not get " + published.get(i));
      }
    }
    return Optional.empty();
  }
}
