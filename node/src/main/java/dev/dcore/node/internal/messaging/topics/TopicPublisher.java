package dev.dcore.node.internal.messaging.topics;

import static dev.dcore.node.internal.base.CallFuture.handedOut;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.base.CallFuture;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Publishes messages to a durable topic, in order. Messages that arrive while a batch is in flight
/// form the next batch, so a fast publisher needs few log entries. Thread-safe.
final class TopicPublisher {
  /// The queue's capacity, which is about what the store can write in a few seconds. Publishing
  /// fails while the queue is full.
  private static final long QUEUE_BYTES_MAX = 64L << 20;

  /// The memory that a queued message needs in addition to its body.
  private static final int MESSAGE_OVERHEAD_BYTES = 128;

  /// @param calls has the fence of the message's publisher. A batch has only one fence
  private record PendingMessage(byte[] body, TopicCalls calls, CompletableFuture<Long> number) {
    long size() {
      return (long) body.length + MESSAGE_OVERHEAD_BYTES;
    }
  }

  private final TopicCalls calls;
  private final String topic;
  private final Scheduler scheduler;

  // The messages that have not been sent yet. Guarded by this.
  private final Deque<PendingMessage> queue = new ArrayDeque<>();
  private long queuedBytes;
  private boolean batchInFlight;

  TopicPublisher(TopicCalls calls, String topic, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.calls = calls;
    this.topic = topic;
  }

  /// Queues a message. The returned future completes with the message's number once it is stored.
  ///
  /// @param body the message, which must be small enough for a single publish command
  CompletableFuture<Long> publish(byte[] body) {
    return calls.write(
        fenced -> enqueue(new PendingMessage(body, fenced, handedOut(new CallFuture<>(() -> {})))));
  }

  private CompletableFuture<Long> enqueue(PendingMessage message) {
    synchronized (this) {
      if (queuedBytes + message.size() > QUEUE_BYTES_MAX) {
        return CompletableFuture.failedFuture(
            new GroupFailed(
                ErrorCode.OVERLOADED,
                "the publisher's queue is full, with "
                    + (QUEUE_BYTES_MAX >> 20)
                    + " MiB waiting to be stored: slow down"));
      }
      queue.add(message);
      queuedBytes += message.size();
      if (batchInFlight) {
        return message.number();
      }
      batchInFlight = true;
    }
    sendNextBatch();
    return message.number();
  }

  private void sendNextBatch() {
    List<PendingMessage> batch = takeBatch();
    if (batch.isEmpty()) {
      return;
    }
    List<byte[]> bodies = batch.stream().map(PendingMessage::body).toList();
    var _ =
        batch
            .getFirst()
            .calls()
            .submit(
                new TopicCommand.Publish(topic, scheduler.currentMillis(), bodies),
                TopicAnswer.Published.class)
            .whenComplete(
                (published, failure) -> {
                  sendNextBatch();
                  for (int i = 0; i < batch.size(); i++) {
                    CompletableFuture<Long> number = batch.get(i).number();
                    long offset = i;
                    // Complete each future on a separate thread, because one future's callback may
                    // block waiting for the next future.
                    scheduler.execute(
                        () -> {
                          if (failure == null) {
                            number.complete(published.first() + offset);
                          } else {
                            number.completeExceptionally(Failures.causeOf(failure));
                          }
                        });
                  }
                });
  }

  private synchronized List<PendingMessage> takeBatch() {
    List<PendingMessage> batch = new ArrayList<>();
    long bytes = 0;
    while (!queue.isEmpty() && batch.size() < TopicMachine.BODIES_MAX) {
      PendingMessage first = queue.getFirst();
      if (first.number().isDone()) {
        queuedBytes -= queue.removeFirst().size(); // Its caller has left.
        continue;
      }
      bytes += first.body().length;
      if (bytes > TopicMachine.BODIES_BYTES_MAX
          || !(batch.isEmpty() || batch.getFirst().calls().equals(first.calls()))) {
        break;
      }
      queuedBytes -= first.size();
      batch.add(queue.removeFirst());
    }
    batchInFlight = !batch.isEmpty();
    return batch;
  }
}
