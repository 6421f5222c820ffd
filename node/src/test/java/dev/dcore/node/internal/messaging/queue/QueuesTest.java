package dev.dcore.node.internal.messaging.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.StorePort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commands of a busy worker, with a store that does or does not combine them.
@Tag("real-time")
class QueuesTest implements StorePort, JobPort {
  private final List<String> commands = new ArrayList<>();
  private final Queues jobs =
      new Queues(
          this, this, new OrderlyStop(Scheduler.SYSTEM, Duration.ofSeconds(1)), Scheduler.SYSTEM);
  private boolean combines;

  @Test
  void anAcknowledgementIsACommandOfItsOwnUnlessTheStoreCombines() {
    assertEquals("both, ack", finishAJob());
    combines = true;
    assertEquals("both", finishAJob());
    combines = false;
    assertEquals("both, ack", finishAJob());
  }

  private String finishAJob() {
    commands.clear();
    var _ = jobs.ackAndPoll(new QueueCommand.Ack("q", 1, 2), Duration.ofSeconds(1)).acked().join();
    return String.join(", ", commands);
  }

  @Override
  public CompletableFuture<byte[]> submit(String machine, byte[] command) {
    if (!(QueueMessages.COMMANDS.decodeOrThrow(command, "it", IllegalStateException::new)
        instanceof QueueCommand.Take take)) {
      commands.add("ack");
      return CompletableFuture.completedFuture(
          QueueMessages.ANSWERS.encode(new QueueAnswer.Changed(1)));
    }
    commands.add(take.ack().isPresent() ? "both" : "take");
    assertTrue(take.needsAudit(), "each take needs an audit");
    return CompletableFuture.completedFuture(
        QueueMessages.ANSWERS.encode(new QueueAnswer.Taken(1, List.of(), 0, combines, false)));
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait) {
    throw new AssertionError("a busy worker does not wait at its agent");
  }

  @Override
  public CompletableFuture<Boolean> submit(QueueCommand.ByWorker command) {
    throw new AssertionError("only extensions bypass the store's port");
  }

  @Override
  public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
    throw new AssertionError("a busy worker reads nothing");
  }

  @Override
  public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
    throw new AssertionError("a busy worker reads nothing");
  }
}
