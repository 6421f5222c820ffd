package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Names;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Messaging between the members of a cluster. Messages are records, and need no schema.
/// Thread-safe.
///
/// ```java
/// record Greet(String who) {}
/// node.messages().on(Greet.class, (greet, from) -> "hello " + greet.who());
/// String answer =
///     node.messages().request("n2", new Greet("you"), String.class, Duration.ofSeconds(1)).join();
/// ```
///
/// A message's type is identified by the simple name of its class, so each program can define its
/// own class for it. Delivery is at most once: a message arrives unless the connection to the
/// member breaks. Messages from one sender arrive in order. Futures fail with [MessageFailed], or
/// with `IllegalStateException` if the node is stopped.
@Api
public abstract class Messages {
  /// The name of a member's inbox, which receives text messages from users. Both a topic and a
  /// reliable channel have this name.
  public static final String INBOX = "inbox";

  /// Constructor for the implementation and for test fakes.
  protected Messages() {}

  /// Registers the handler for messages and requests of this type. [Node#close] waits for running
  /// handler calls, and starts no new ones.
  ///
  /// @throws IllegalArgumentException if a handler is already registered for the type's simple name
  public <M> Subscription on(Class<M> type, MessageHandler<? super M> handler) {
    return on(type.getSimpleName(), type, handler);
  }

  /// Like [#on(Class, MessageHandler)], with an explicit message name.
  ///
  /// @param type the type to decode to; `byte[]` receives the raw bytes
  public abstract <M> Subscription on(
      String name, Class<M> type, MessageHandler<? super M> handler);

  /// Registers a handler that processes messages concurrently as they arrive, without waiting for
  /// earlier messages from the same sender. The sending nodes must also call this method for the
  /// same name. Replaces any existing handler for the name.
  public abstract void onUnordered(String name, MessageHandler<byte[]> handler);

  /// Sends a one-way message to a member.
  ///
  /// If the receiver is overloaded, the returned future does not complete until the receiver has
  /// handled some of its backlog. The exception is when this backpressure would deadlock handlers
  /// that send to each other. The future then completes as soon as the message is queued locally.
  ///
  /// @param member the receiver's name or ID
  /// @return a future that completes when the message has been sent
  public abstract CompletableFuture<Void> send(String member, Object message);

  /// Like [#send(String, Object)], with an explicit message name.
  public abstract CompletableFuture<Void> send(String member, String name, Object message);

  /// Sends a request to a member and returns its response.
  ///
  /// @param member a name or an ID
  /// @param responseType the type of the response
  /// @param timeout how long to wait; the receiver does not start handling the request after that
  public <A> CompletableFuture<A> request(
      String member, Object message, Class<A> responseType, Duration timeout) {
    return request(member, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#request(String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> CompletableFuture<A> request(
      String member, String name, Object message, Class<A> responseType, Duration timeout);

  /// Sends a request to a member whose handler returns a `Stream`, and returns that stream's
  /// elements. The handler's stream is consumed only as fast as you read, so it need not fit in
  /// memory.
  ///
  /// ```java
  /// node.messages().on(Rows.class, (rows, from) -> table.stream());
  /// try (Stream<Row> rows = node.messages().stream("n2", new Rows(), Row.class, timeout)) {
  ///   rows.forEach(this::show);
  /// }
  /// ```
  ///
  /// @param timeout how long the member may be unresponsive. As long as it responds, it may take
  ///   longer than this to produce an element.
  /// @return a stream that is not thread-safe, and that you must close. Like the futures of this
  ///   class, it reports failures with [java.util.concurrent.CompletionException].
  /// @throws java.util.concurrent.CompletionException if the member does not start the stream
  public <A> Stream<A> stream(
      String member, Object message, Class<A> responseType, Duration timeout) {
    return stream(member, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#stream(String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> Stream<A> stream(
      String member, String name, Object message, Class<A> responseType, Duration timeout);

  /// Returns a sender with retries, a rate limit and a circuit breaker. Create one for each kind of
  /// request, and reuse it.
  public abstract GuardedRequests guarded(RequestPolicy policy);

  /// Sends a [#request] to every live member that has these tags.
  ///
  /// @return each member's response or failure, by member name
  public abstract <A> Map<String, CompletableFuture<A>> query(
      Map<String, String> tags,
      String name,
      Object message,
      Class<A> responseType,
      Duration timeout);

  /// Returns a durable channel, whose messages are delivered even if both ends crash.
  public abstract ReliableChannel reliable(String name);

  /// Returns the messages on reliable channels that this node has stopped trying to deliver.
  public abstract DeadLetters deadLetters();

  /// Returns a publish/subscribe topic, whose messages go to all subscribers on all live members.
  public abstract <T> Topic<T> topic(String name, Class<T> type);
}
