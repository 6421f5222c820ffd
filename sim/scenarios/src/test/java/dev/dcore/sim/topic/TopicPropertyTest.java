package dev.dcore.sim.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.service.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a topic under crashes, pauses, packet loss, delays and partitions.
@Tag("soak")
@Tag("slow")
class TopicPropertyTest {
  @Seeds(4)
  void subscriberHandlesEachMessageInOrder(Run run) {
    assertEquals(List.of(), FocusedRun.ofTopics(run.seed(), run.log()).violations());
  }

  @Seeds(2)
  void transactionThatAcknowledgesTakesEffectOnce(Run run) {
    assertEquals(List.of(), FocusedRun.ofAcknowledgedTopic(run.seed(), run.log()).violations());
  }

  /// The long version of `subscriberHandlesEachMessageInOrder`.
  @Seeds(value = 16, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    subscriberHandlesEachMessageInOrder(run);
  }

  /// The long version of `transactionThatAcknowledgesTakesEffectOnce`.
  @Seeds(value = 16, first = 1_001)
  @Tag("soak-only")
  void transactionsForManyMoreSeeds(Run run) {
    transactionThatAcknowledgesTakesEffectOnce(run);
  }

  @Test
  void messagesGoAfterTheirTimeAlthoughNothingIsPublished() throws MalformedFrame {
    SimulatedCluster cluster =
        SimulatedCluster.replicated(1, 3, Map.of(TopicMachine.NAME, TopicMachine::new));
    submit(cluster, new TopicCommand.Keep("t", Duration.ofMinutes(1).toNanos(), 1 << 20));
    submit(cluster, new TopicCommand.Publish("t", 0, List.of(new byte[9])));

    cluster.runFor(Duration.ofSeconds(59));
    assertEquals(1, batches(cluster));
    cluster.runFor(Duration.ofSeconds(10));
    assertEquals(0, batches(cluster));
  }

  private static void submit(SimulatedCluster cluster, TopicCommand command) {
    byte[] request = SimulatedCluster.to(TopicMachine.NAME, TopicMessages.COMMANDS.encode(command));
    assertInstanceOf(Outcome.Ok.class, cluster.submit(cluster.nodes().getFirst(), request));
  }

  private static int batches(SimulatedCluster cluster) throws MalformedFrame {
    byte[] question = TopicMessages.QUESTIONS.encode(new TopicQuestion.Messages("t", 1));
    Outcome outcome =
        cluster.query(cluster.nodes().getFirst(), SimulatedCluster.to(TopicMachine.NAME, question));
    TopicAnswer answer =
        TopicMessages.ANSWERS.decode(assertInstanceOf(Outcome.Ok.class, outcome).body());
    return ((TopicAnswer.Messages) answer).batches().size();
  }
}
