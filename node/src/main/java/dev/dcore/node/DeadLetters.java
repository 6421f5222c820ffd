package dev.dcore.node;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.delivery.DeadLetter;
import dev.dcore.node.messaging.MessageBus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Messages of this node on [ReliableChannel]s that were given up. They are kept until they are
/// sent again or deleted. Thread-safe.
public final class DeadLetters {
  private final MessageBus bus;

  DeadLetters(MessageBus bus) {
    this.bus = bus;
  }

  /// In the order of their numbers.
  ///
  /// @param after the number of the last one of the page before, or 0
  public CompletableFuture<List<DeadLetter>> list(long after, int limit) {
    return bus.context().ask(new Courier.ListDead(after, limit));
  }

  /// Sends one again, as the last of all that its receiver gets.
  ///
  /// @return the number that it has from now on, or 0 when there is none with this number
  public CompletableFuture<Long> retry(long number) {
    return bus.write(new Courier.Revive(number, true));
  }

  /// @return whether there was one with this number
  public CompletableFuture<Boolean> delete(long number) {
    return bus.write(new Courier.Revive(number, false)).thenApply(deleted -> deleted > 0);
  }
}
