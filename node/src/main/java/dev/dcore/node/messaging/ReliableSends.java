package dev.dcore.node.messaging;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.delivery.Item;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.context.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Messages of a [ReliableChannel] on their way to the node's loop. Those to one member that come
/// while it is busy go together. Thread-safe.
final class ReliableSends {
  /// Of messages that go together, so that one write of the node has room for them.
  private static final int BYTES_MAX = 64 << 10;

  /// Of a message beside its body.
  private static final int MESSAGE_BYTES = 128;

  private static final class Together {
    final long timeoutNanos;
    final List<Item> items = new ArrayList<>();
    final List<CompletableFuture<Long>> numbers = new ArrayList<>();
    int bytes;

    Together(long timeoutNanos) {
      this.timeoutNanos = timeoutNanos;
    }
  }

  private final MessageBus bus;
  private final String channel;

  /// By member, until the loop takes them.
  private final Map<String, Together> waiting = new HashMap<>();

  ReliableSends(MessageBus bus, String channel) {
    this.bus = bus;
    this.channel = channel;
  }

  /// @return the message's number, as soon as the message cannot be lost any more
  synchronized CompletableFuture<Long> send(String member, long timeoutNanos, Item message) {
    int bytes = MESSAGE_BYTES + message.body().length;
    Together together = waiting.get(member);
    boolean first =
        together == null
            || together.timeoutNanos != timeoutNanos
            || together.bytes + bytes > BYTES_MAX;
    if (together == null || first) {
      together = new Together(timeoutNanos);
    }
    CompletableFuture<Long> number = new CompletableFuture<>();
    together.items.add(message);
    together.numbers.add(number);
    together.bytes += bytes;
    if (first) {
      waiting.put(member, together);
      callLoop(member, together);
    }
    return number;
  }

  private void callLoop(String member, Together together) {
    var _ =
        bus.write(
                new Courier.Send(
                    channel, member, together.timeoutNanos, () -> take(member, together)))
            .whenComplete(
                (sent, failure) -> {
                  Throwable refusal =
                      failure != null
                          ? Failures.causeOf(failure)
                          : sent.refusal().isEmpty()
                              ? null
                              : new MessageFailed(sent.code(), sent.refusal());
                  long first = refusal == null ? sent.number() : 0;
                  int count = take(member, together).size();
                  for (int i = 0; i < count; i++) {
                    complete(together.numbers.get(i), first + i, refusal);
                  }
                });
  }

  /// Each on a thread of its own: a user's code may hang on it, and wait for another one.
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

  /// No more are added to them.
  private synchronized List<Item> take(String member, Together together) {
    waiting.remove(member, together);
    return together.items;
  }
}
