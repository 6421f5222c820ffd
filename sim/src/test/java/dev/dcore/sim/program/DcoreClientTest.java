package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.KeptTopic;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.topics.TopicFollower;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The released subscription of a client, whose listener is slow.
@SuppressWarnings("deprecation") // The released calls keep working.
@ExtendWith(InSimulator.class)
final class DcoreClientTest {
  private static final Duration SOON = Duration.ofSeconds(10);

  @Test
  void aSubscriberKeepsItsPlaceWhileItHandlesAMessageForLong() throws Exception {
    LocalCluster cluster = LocalCluster.start(1, NodeBuilder::admin);
    DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory());
    assertEquals(1, client.publishKept("kept", "a"));
    KeptTopic<String> topic = cluster.node(1).durableTopic("kept", String.class);
    BlockingQueue<Long> others = new LinkedBlockingQueue<>();
    Duration time = TopicFollower.LEASE;
    Consumer<String> slow =
        _ ->
            others.add(
                topic.read("r", 0, 0, time, time.multipliedBy(3).dividedBy(2)).join().reader());
    try (Subscription _ = client.subscribeKept("kept", "r", String.class, slow)) {
      assertEquals(0, others.poll(time.plus(time).toSeconds(), TimeUnit.SECONDS));
    }
  }

  @Test
  void aSubscriptionEndsAlsoWhenItsListenerCatchesTheInterrupt() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, NodeBuilder::admin)) {
      DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory());
      long _ = client.publishKept("kept", "a");
      long _ = client.publishKept("kept", "b");
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      Consumer<String> catching =
          text -> {
            seen.add(text);
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException _) {
              // As many listeners do.
            }
          };
      try (Subscription _ = client.subscribeKept("kept", "r", String.class, catching)) {
        assertEquals("a", seen.poll(SOON.toSeconds(), TimeUnit.SECONDS));
      }
      BlockingQueue<String> next = new LinkedBlockingQueue<>();
      try (Subscription _ = client.subscribeKept("kept", "r", String.class, next::add)) {
        assertEquals("b", next.poll(SOON.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }
}
