package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Names;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A durable channel, whose messages are delivered even if both ends crash. Messages from one
/// member to another arrive in the order in which they were sent. Thread-safe.
///
/// ```java
/// ReliableChannel orders = node.messages().reliable("orders");
/// orders.on(Order.class, (order, received) -> received.put("order/" + order.id(), order));
/// orders.send("n2", new Order(7, "tea")).join(); // the message is now durable
/// ```
///
/// A message stays on the sender's disk until the receiver's handler has returned. It is handled at
/// least once, but the handler's writes with [Received#put] take effect exactly once. If delivery
/// takes longer than the [#within] limit, or handlers fail ten times, the message moves to
/// [Messages#deadLetters].
@Api
public abstract class ReliableChannel {
  /// Constructor for the implementation and for test fakes.
  protected ReliableChannel() {}

  /// Returns a view of this channel with a different delivery deadline. A message becomes a dead
  /// letter if it is not handled within this time. The timer restarts when the sender restarts. The
  /// default is one day.
  public abstract ReliableChannel within(Duration time);

  /// Registers the handler for messages of this type. [Node#close] waits for running calls, and
  /// saves their results.
  ///
  /// @throws IllegalArgumentException if the type already has a handler
  public <M> Subscription on(Class<M> type, ReliableHandler<? super M> handler) {
    return on(type.getSimpleName(), type, handler);
  }

  /// Like [#on(Class, ReliableHandler)], but handles the messages named `kind`. By default, the
  /// name is the simple name of the class.
  ///
  /// @param type the type to decode messages to. Use `byte[]` to receive the raw bytes.
  public abstract <M> Subscription on(
      String kind, Class<M> type, ReliableHandler<? super M> handler);

  /// Sends a message to a member.
  ///
  /// @param member the receiver's name or ID. It need not have joined the cluster yet.
  /// @return a future that completes with the message's number once the message is durable, or
  ///   fails with [MessageFailed]
  public CompletableFuture<Long> send(String member, Object message) {
    return send(member, Names.ofMessage(message), message);
  }

  /// Like [#send(String, Object)], but sends the message under the name `kind`, which selects the
  /// receiver's handler.
  public abstract CompletableFuture<Long> send(String member, String kind, Object message);

  /// Waits asynchronously until the receiver has handled a message.
  ///
  /// The future also succeeds if the message was a dead letter and has since been deleted or
  /// retried. A retried message gets a new number from [DeadLetters#retry]; pass that number to
  /// wait for its delivery.
  ///
  /// @param number the number that [#send] returned
  /// @return a future that fails with [MessageFailed] if the message becomes a dead letter
  public abstract CompletableFuture<Void> handled(long number);

  /// Describes where a message is and what is delaying it, in one human-readable sentence.
  ///
  /// @return an empty string if this node has sent no message with this number
  public abstract CompletableFuture<String> explain(long number);

  /// Reads a value that a handler on this node has written with `Received.put`.
  public abstract <V> CompletableFuture<Optional<V>> get(String key, Class<V> type);
}
