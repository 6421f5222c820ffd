package dev.dcore.sim.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A topic while nodes crash and pause and the network loses, delays and cuts.
class TopicPropertyTest {
  @Seeds(60)
  void subscriberHandlesEachMessageInOrder(long seed) {
    assertEquals(List.of(), new TopicRun().apply(seed));
  }

  @Test
  void messagesGoAfterTheirTimeAlthoughNothingIsPublished() {
    SimulatedCluster cluster =
        SimulatedCluster.replicated(1, 3, Map.of(TopicMachine.NAME, TopicMachine::new));
    SimProcess node = cluster.nodes().getFirst();
    var calls = TopicRun.calls(cluster);
    long minute = Duration.ofMinutes(1).toNanos();
    calls.submit(node, new TopicCommand.Keep("t", minute, 1 << 20), _ -> {});
    calls.submit(node, new TopicCommand.Publish("t", 0, List.of(new byte[9])), _ -> {});

    cluster.runFor(Duration.ofSeconds(59));
    assertEquals(1, batches(calls.ask(node, new TopicQuestion.Messages("t", 1))));
    cluster.runFor(Duration.ofSeconds(10));
    assertEquals(0, batches(calls.ask(node, new TopicQuestion.Messages("t", 1))));
  }

  private static int batches(TopicAnswer answer) {
    return ((TopicAnswer.Messages) answer).batches().size();
  }
}
