package dev.dcore.sim.product;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptPage;
import dev.dcore.node.KeptTopic;
import dev.dcore.sim.program.Simulated;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Adds a second subscriber to [Topics] that uses [KeptTopic#read], and checks the same guarantees.
/// Its readers have a short lease, and often stop mid-page, die or return too late.
final class PulledTopic implements FeatureWorkload {
  private static final Duration LEASE = Duration.ofSeconds(2);

  /// How long the lease is certain to be held. The leader measures it, and its clock may run fast.
  private static final long SURE_NANOS = LEASE.toNanos() * 9 / 10;

  private final Topics topics;
  private final ExclusionChecker readers;
  private final BitSet handled = new BitSet();

  PulledTopic(RunState runState, Topics topics) {
    this.topics = topics;
    this.readers =
        new ExclusionChecker(
            runState, "the second subscriber", ExclusionChecker.Guard.POLLS, LEASE);
  }

  @Override
  public ApplicationRun start(Load load) {
    Polling.start(load, new Reader(load));
    return () -> {};
  }

  private final class Reader implements Polling {
    private final Load load;
    private final KeptTopic<Integer> topic;
    private long reader;
    private long last;

    Reader(Load load) {
      this.load = load;
      this.topic = load.node().durableTopic(Topics.NAME, Integer.class);
    }

    @Override
    public void poll() throws DcoreException, InterruptedException {
      long sureUntil = Simulated.nanos() + SURE_NANOS;
      KeptPage page = Dcore.await(topic.read("audit", reader, last, LEASE, Duration.ofSeconds(1)));
      last = page.reader() == reader ? last : 0;
      reader = page.reader();
      if (reader == 0) {
        return;
      }
      for (KeptMessage message :
          page.messages().stream().limit(1 + load.random.below(9)).toList()) {
        int index = Integer.parseInt(new String(message.bytes(), StandardCharsets.UTF_8));
        topics.checkOrder(handled, index, message);
        handled.set(index);
        last = message.number();
      }
      readers
          .beginOrResume(load.incarnation, reader)
          .work(load.millis(0, 600), () -> Simulated.nanos() < sureUntil);
      if (load.sometimes(0.15)) {
        reader = 0; // It dies.
      } else if (load.sometimes(0.15)) {
        Thread.sleep(LEASE.multipliedBy(2));
      }
    }
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations) {
    return topics.missing(handled);
  }
}
