package dev.dcore.node;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.node.messaging.Channel;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.messaging.Payloads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Messages that arrive although both ends crash, in the order in which each member has sent them
/// to another. Thread-safe.
///
/// ```java
/// ReliableChannel orders = node.messages().reliable("orders");
/// orders.on(Order.class, (order, received) -> received.put("order/" + order.id(), order));
/// orders.send("n2", new Order(7, "tea")).join(); // from now on it arrives
/// ```
///
/// A message waits on the sender's disk until a handler on the other side has returned. It is
/// handled at least once; what its handler writes by [Received#put] happens exactly once. When that
/// takes longer than [#within] says, or handlers have failed ten times, the message becomes one of
/// [Messages#deadLetters].
public final class ReliableChannel {
  private static final Duration DAY = Duration.ofDays(1);

  private final MessageBus bus;
  private final String name;
  private final Duration timeout;
  private final Channel channel;

  ReliableChannel(MessageBus bus, String name) {
    this(bus, name, DAY);
  }

  private ReliableChannel(MessageBus bus, String name, Duration timeout) {
    this.bus = bus;
    this.name = name;
    this.timeout = timeout;
    this.channel = bus.channel(name);
  }

  /// The same channel, whose messages are given up when they are not handled within this time, or
  /// within this time after the sender's last start; a day unless given.
  public ReliableChannel within(Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("the time must be positive");
    }
    return new ReliableChannel(bus, name, time);
  }

  /// Handles messages of this type. [Node#close] waits for a call that runs, and saves its result.
  ///
  /// @throws IllegalArgumentException when another handler has the type already
  public <M> Subscription on(Class<M> type, ReliableHandler<? super M> handler) {
    return on(type.getSimpleName(), type, handler);
  }

  /// As [#on(Class, ReliableHandler)], under a name of your own.
  ///
  /// @param type `byte[]` takes what was sent as it is
  public <M> Subscription on(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    return channel.on(kind, type, handler);
  }

  /// Sends a message.
  ///
  /// @param member a name or an id; it need not be there yet
  /// @return the message's number, as soon as the message cannot be lost any more; fails with
  ///   [MessageFailed]
  public CompletableFuture<Long> send(String member, Object message) {
    return send(member, Payloads.nameOf(message), message);
  }

  /// As [#send(String, Object)], under a name of its own.
  public CompletableFuture<Long> send(String member, String kind, Object message) {
    return channel.send(member, kind, message, timeout);
  }

  /// Waits until a message was handled. A dead letter that was deleted or sent again counts as
  /// handled: wait for the number that [DeadLetters#retry] has brought.
  ///
  /// @param number as [#send] has it
  /// @return fails with [MessageFailed] when the message was given up
  public CompletableFuture<Void> handled(long number) {
    return bus.context()
        .ask(new Courier.Await(number))
        .thenCompose(
            reason ->
                reason.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(
                        new MessageFailed(ErrorCode.INDETERMINATE, reason)));
  }

  /// Says where a message is and what delays it, in one sentence for people.
  ///
  /// @return empty when this node has sent none with this number
  public CompletableFuture<String> explain(long number) {
    return bus.context().ask(new Courier.Explain(number));
  }

  /// Reads a value that handlers on this node have written.
  public <V> CompletableFuture<Optional<V>> get(String key, Class<V> type) {
    return bus.context()
        .ask(Courier.Read.ofKey(name, key.getBytes(StandardCharsets.UTF_8)))
        .thenApply(found -> found.stream().findFirst().map(each -> value(key, each, type)));
  }

  private <V> V value(String key, Entry found, Class<V> type) {
    try {
      return bus.payloads().decode(found.value(), type);
    } catch (IOException e) {
      throw new IllegalArgumentException("the value of \"" + key + "\" is another: " + e, e);
    }
  }
}
