package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Checks that what a subscriber commits with [KeptTopic#ackIn] takes effect exactly once. Handlers
/// fail before and after the commit, and repeat their transaction as if its outcome were unknown.
final class AcknowledgedTopic implements FeatureWorkload {
  private static final String BOOKED = "booked/";

  private final RunState runState;
  private final List<Write> published = new ArrayList<>();

  AcknowledgedTopic(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    KeptTopic<Integer> topic = load.node().durableTopic("payments", Integer.class);
    load.repeat("publish", 2_000, () -> publish(load, topic));
    return Consumers.keep(
        load,
        "replace its subscriber",
        _ -> topic.subscribe("ledger", (index, message) -> handle(load, topic, index, message)));
  }

  private boolean publish(Load load, KeptTopic<Integer> topic)
      throws DcoreException, InterruptedException {
    int index = published.size();
    Write write = new Write("payment " + index + " of " + load.incarnation);
    published.add(write);
    long _ = write.perform(() -> Dcore.await(topic.publish(index)));
    return true;
  }

  private void handle(Load load, KeptTopic<Integer> topic, int index, KeptMessage message)
      throws DcoreException, IOException, InterruptedException {
    published.get(index).markObserved();
    do {
      if (load.sometimes(0.03)) {
        throw new IOException("the handler fails on purpose");
      }
      book(load, topic, index, message);
      Thread.sleep(load.millis(0, 400)); // A crash here leaves only the transaction's progress.
    } while (load.sometimes(0.1));
  }

  private static void book(Load load, KeptTopic<Integer> topic, int index, KeptMessage message)
      throws DcoreException, InterruptedException {
    String key = BOOKED + index;
    load.node()
        .keyValues()
        .transact(
            keys -> {
              keys.put(key, keys.get(key).isPresent() ? "twice" : "once");
              topic.ackIn(keys, message);
              return true;
            });
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    SortedMap<String, String> booked = incarnations.getFirst().node().keyValues().list(BOOKED);
    for (int i = 0; i < published.size(); i++) {
      Write write = published.get(i);
      check(!"twice".equals(booked.get(BOOKED + i)), "%s takes effect twice", write);
      if (write.isDurable(runState) && !booked.containsKey(BOOKED + i)) {
        return Optional.of(write + " is not booked");
      }
    }
    return Optional.empty();
  }
}
