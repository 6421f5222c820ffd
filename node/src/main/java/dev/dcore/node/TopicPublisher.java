package dev.dcore.node;

import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Messages on their way to a topic, in their order. Those that come while others are being kept go
/// together after them: so a fast publisher needs few entries of the log. Thread-safe.
final class TopicPublisher {
  /// Some seconds of what a group keeps; a publisher that is faster for longer has to wait.
  private static final long WAITING_BYTES_MAX = 64L << 20;

  /// Memory of a message that waits, beside its bytes.
  private static final int WAITING_BYTES = 128;

  private record Waiting(byte[] body, CompletableFuture<Long> kept) {
    long size() {
      return (long) body.length + WAITING_BYTES;
    }
  }

  private final MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls;
  private final String topic;

  // Guarded by this.
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean busy;

  TopicPublisher(MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls, String topic) {
    this.calls = calls;
    this.topic = topic;
  }

  /// @param body not larger than one command
  CompletableFuture<Long> publish(byte[] body) {
    Waiting message = new Waiting(body, new CompletableFuture<>());
    synchronized (this) {
      if (waitingBytes + message.size() > WAITING_BYTES_MAX) {
        return CompletableFuture.failedFuture(
            new GroupFailed(
                "messages of "
                    + (WAITING_BYTES_MAX >> 20)
                    + " MiB wait to be kept, the most that a publisher may have: wait until some "
                    + "are",
                false));
      }
      waiting.add(message);
      waitingBytes += message.size();
      if (busy) {
        return message.kept();
      }
      busy = true;
    }
    next();
    return message.kept();
  }

  private void next() {
    List<Waiting> together = take();
    if (together.isEmpty()) {
      return;
    }
    List<byte[]> bodies = together.stream().map(Waiting::body).toList();
    var _ =
        KeptTopic.submit(
                calls,
                new TopicCommand.Publish(topic, System.currentTimeMillis(), bodies),
                TopicAnswer.Published.class)
            .whenComplete(
                (published, failure) -> {
                  next();
                  for (int i = 0; i < together.size(); i++) {
                    CompletableFuture<Long> kept = together.get(i).kept();
                    long place = i;
                    // What hangs on one may wait for the next.
                    Scheduler.SYSTEM.execute(
                        () -> {
                          if (failure == null) {
                            kept.complete(published.first() + place);
                          } else {
                            kept.completeExceptionally(Failures.causeOf(failure));
                          }
                        });
                  }
                });
  }

  private synchronized List<Waiting> take() {
    List<Waiting> together = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty() && together.size() < TopicMachine.BODIES_MAX) {
      Waiting first = waiting.getFirst();
      bytes += first.body().length;
      if (bytes > TopicMachine.BODIES_BYTES_MAX) {
        break;
      }
      waitingBytes -= first.size();
      together.add(waiting.removeFirst());
    }
    busy = !together.isEmpty();
    return together;
  }
}
