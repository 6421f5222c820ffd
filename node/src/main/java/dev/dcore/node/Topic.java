package dev.dcore.node;

import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.messaging.TopicListener;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A topic, to which any member publishes. Nothing is kept: a subscriber gets what is published
/// while it is there. Thread-safe.
public final class Topic<T> {
  private final MessageBus bus;
  private final String name;
  private final Class<T> type;

  Topic(MessageBus bus, String name, Class<T> type) {
    this.bus = bus;
    this.name = name;
    this.type = type;
  }

  /// Sends it to all subscribers on all living members.
  ///
  /// @return the number of members that it is on its way to
  public CompletableFuture<Integer> publish(T message) {
    return bus.publish(name, message);
  }

  /// Sends it to the subscribers on one member.
  ///
  /// @param member a name or an id
  /// @return done when it is on its way
  public CompletableFuture<Void> send(String member, T message) {
    return bus.send(member, name, true, message);
  }

  /// Calls the listener with each message, one at a time, on a virtual thread of its own. What it
  /// throws is logged. A slow one loses the oldest messages, and delays no other. [Node#close]
  /// waits for a call that runs.
  ///
  /// @throws IllegalStateException when the node is closed
  public Subscription subscribe(Consumer<? super T> listener) {
    return subscribe(Backlog.usual(), listener);
  }

  /// As [#subscribe(Consumer)], with other messages that a slow listener loses.
  public Subscription subscribe(Backlog<T> backlog, Consumer<? super T> listener) {
    OrderlyStop stop = bus.context().orderlyStop();
    stop.requireRunning();
    var calls = new TopicListener<T>(stop, name, bus.watch(name, type, backlog.overflow), listener);
    bus.scheduler().execute(calls);
    return calls;
  }

  /// The messages at the watcher's own pace; close it when done.
  public MessageWatch<T> watch() {
    return watch(Backlog.usual());
  }

  /// As [#watch()], with other messages that a slow watcher loses.
  public MessageWatch<T> watch(Backlog<T> backlog) {
    return new MessageWatch<>(bus.watch(name, type, backlog.overflow));
  }
}
