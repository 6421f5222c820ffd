package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.internal.base.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Passes the outgoing messages of all [ReliableChannel]s to the node's event loop. While the loop
/// is busy, messages with the same channel and member accumulate in one batch. Thread-safe.
final class ReliableSends {
  /// The maximum size of a batch, so that it fits in one disk write.
  private static final int BYTES_MAX = 64 << 10;

  /// Estimated overhead per message, in bytes.
  private static final int MESSAGE_BYTES = 128;

  private static final class Batch {
    final long timeoutNanos;
    final List<Item> items = new ArrayList<>();
    final List<CompletableFuture<Long>> numbers = new ArrayList<>();
    int bytes;

    Batch(long timeoutNanos) {
      this.timeoutNanos = timeoutNanos;
    }
  }

  private record Route(String channel, String member) {}

  private final MessageBus bus;

  /// Maps each route to its open batch, which accepts messages until the event loop takes it.
  private final Map<Route, Batch> openBatches = new HashMap<>();

  /// Whether the previous message addressed its receiver by id instead of by name.
  private boolean byId;

  ReliableSends(MessageBus bus) {
    this.bus = bus;
  }

  /// Adds a message to the receiver's open batch, or starts a new batch.
  ///
  /// @return a future that completes with the message's sequence number once the message is durable
  synchronized CompletableFuture<Long> send(
      String channel, String member, long timeoutNanos, Item message) {
    Route route = new Route(channel, member);
    int bytes = MESSAGE_BYTES + message.body().length;
    if (byId != (NodeId.parse(member) != null)) {
      // Start new batches when switching between names and ids. Both may refer to the same member,
      // and joining an earlier batch could then reorder that member's messages.
      byId = !byId;
      openBatches.clear();
    }
    Batch batch = openBatches.get(route);
    boolean needsNewBatch =
        batch == null || batch.timeoutNanos != timeoutNanos || batch.bytes + bytes > BYTES_MAX;
    if (batch == null || needsNewBatch) {
      batch = new Batch(timeoutNanos);
    }
    CompletableFuture<Long> number = new CompletableFuture<>();
    batch.items.add(message);
    batch.numbers.add(number);
    batch.bytes += bytes;
    if (needsNewBatch) {
      openBatches.put(route, batch);
      submit(route, batch);
    }
    return number;
  }

  private void submit(Route route, Batch batch) {
    var _ =
        bus.write(
                new Courier.Send(
                    route.channel, route.member, batch.timeoutNanos, () -> take(route, batch)))
            .whenComplete(
                (sent, failure) -> {
                  Throwable refusal =
                      failure != null
                          ? Failures.causeOf(failure)
                          : sent.refusal().isEmpty()
                              ? null
                              : new MessageFailed(sent.refusal().code(), sent.refusal().sentence());
                  long firstNumber = refusal == null ? sent.number() : 0;
                  int count = take(route, batch).size();
                  for (int i = 0; i < count; i++) {
                    complete(batch.numbers.get(i), firstNumber + i, refusal);
                  }
                });
  }

  /// Completes the future on a separate thread. A user's callback on one future may block on
  /// another, so completing a whole batch on one thread could deadlock.
  private void complete(CompletableFuture<Long> number, long value, @Nullable Throwable refusal) {
    bus.scheduler()
        .execute(
            () -> {
              if (refusal == null) {
                number.complete(value);
              } else {
                number.completeExceptionally(refusal);
              }
            });
  }

  /// Closes the batch to new messages, and returns its contents.
  private synchronized List<Item> take(Route route, Batch batch) {
    openBatches.remove(route, batch);
    return batch.items;
  }
}
