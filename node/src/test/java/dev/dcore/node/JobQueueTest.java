package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.internal.assembly.MemberNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests queues on a standalone node. The other queue tests are in [DcoreContract].
@Tag("real-time")
class JobQueueTest {
  @Test
  void nodeAloneKeepsQueuesInItsOwnStore(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      JobOptions once = JobOptions.DEFAULT.withId("once");
      long number = queue.put("a", once).get();
      assertEquals(new QueueAnswer.Added(number, false), queue.add("a", once).get());
    }
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      assertEquals("a", queue.take(1, PATIENCE, PATIENCE).get().getFirst().body());
      assertEquals(1, MemberNode.of(node).queues("").get().queues().getFirst().taken());
    }
  }
}
