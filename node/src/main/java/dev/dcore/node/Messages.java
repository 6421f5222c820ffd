package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.messaging.Payloads;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/// Messages between the programs of a cluster: records, without a schema by hand. Thread-safe.
///
/// ```java
/// record Greet(String who) {}
/// node.messages().on(Greet.class, (greet, from) -> "hello " + greet.who());
/// String answer =
///     node.messages().request("n2", new Greet("you"), String.class, Duration.ofSeconds(1)).join();
/// ```
///
/// A message is known by the simple name of its class, so each program may have a class of its own
/// for it. It is sent once: it arrives unless the stream to the member breaks, and those of one
/// sender arrive in their order. Futures fail with [MessageFailed], which says why, or with
/// `IllegalStateException` when the node is stopped.
public final class Messages {
  /// The topic and the reliable channel for texts that people send to one member.
  public static final String INBOX = "inbox";

  private final MessageBus bus;

  Messages(MessageBus bus) {
    this.bus = bus;
  }

  /// Handles messages of this type, and answers requests with them. [Node#close] waits for a call
  /// that runs, and lets no further one begin.
  ///
  /// @throws IllegalArgumentException when another handler has the name already
  public <M> Subscription on(Class<M> type, MessageHandler<? super M> handler) {
    return on(type.getSimpleName(), type, handler);
  }

  /// As [#on(Class, MessageHandler)], under a name of your own.
  ///
  /// @param type `byte[]` takes what was sent as it is
  public <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    return bus.on(name, type, handler);
  }

  /// Handles messages of this name concurrently, as they arrive: they do not wait for earlier ones
  /// of their sender. Senders must register the name in the same way. Replaces the name's handler.
  public void onUnordered(String name, MessageHandler<byte[]> handler) {
    bus.onUnordered(name, handler);
  }

  /// @deprecated use [#onUnordered]
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public void onBeside(String name, MessageHandler<byte[]> handler) {
    onUnordered(name, handler);
  }

  /// Sends a message to one member and does not wait for an answer.
  ///
  /// @param member a name or an id
  /// @return done when it is on its way: at once, or when the member has handled some of those that
  ///   wait there. When handlers wait for each other in this way, it is done once the message is
  ///   queued here
  public CompletableFuture<Void> send(String member, Object message) {
    return bus.send(member, Payloads.nameOf(message), false, message);
  }

  /// As [#send(String, Object)], under a name of its own.
  public CompletableFuture<Void> send(String member, String name, Object message) {
    return bus.send(member, name, false, message);
  }

  /// Sends a message to one member, and brings its answer.
  ///
  /// @param member a name or an id
  /// @param answer the type of the answer
  /// @param timeout how long to wait; the receiver does not begin to handle it after that
  public <A> CompletableFuture<A> request(
      String member, Object message, Class<A> answer, Duration timeout) {
    return request(member, Payloads.nameOf(message), message, answer, timeout);
  }

  /// As [#request(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> request(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    return bus.request(member, name, message, answer, timeout);
  }

  /// Asks one member, and brings its answers one after the other: those of the `Stream` that its
  /// handler returns. That is read only as fast as this one, so it may be longer than memory.
  ///
  /// ```java
  /// node.messages().on(Rows.class, (rows, from) -> table.stream());
  /// try (Stream<Row> rows = node.messages().stream("n2", new Rows(), Row.class, timeout)) {
  ///   rows.forEach(this::show);
  /// }
  /// ```
  ///
  /// @param timeout how long the member may give no sign of life; an answer may take longer
  /// @return to be closed; for one thread. It throws [CompletionException], like the futures here
  /// @throws CompletionException when the member does not begin
  public <A> Stream<A> stream(String member, Object message, Class<A> answer, Duration timeout) {
    return stream(member, Payloads.nameOf(message), message, answer, timeout);
  }

  /// As [#stream(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> Stream<A> stream(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    return bus.stream(member, name, message, answer, timeout);
  }

  /// Requests with retries, a rate limit and a circuit breaker. Make one for each kind of request
  /// and keep it.
  public GuardedRequests guarded(RequestPolicy policy) {
    return new GuardedRequests(bus, policy);
  }

  /// Asks all living members that have these tags, each as by [#request].
  ///
  /// @return what each of them answers, or why it does not, by its name
  public <A> Map<String, CompletableFuture<A>> query(
      Map<String, String> tags, String name, Object message, Class<A> answer, Duration timeout) {
    Map<String, CompletableFuture<A>> answers = new TreeMap<>();
    for (Member member : bus.context().members()) {
      if (member.alive() && member.metadata().asMap().entrySet().containsAll(tags.entrySet())) {
        String id = member.id().toString();
        answers.put(member.name(), request(id, name, message, answer, timeout));
      }
    }
    return answers;
  }

  /// A channel whose messages arrive although both ends crash.
  public ReliableChannel reliable(String name) {
    return new ReliableChannel(bus, name);
  }

  /// Messages of reliable channels that this node has given up.
  public DeadLetters deadLetters() {
    return new DeadLetters(bus);
  }

  /// A topic: what is published there goes to all subscribers on all living members.
  public <T> Topic<T> topic(String name, Class<T> type) {
    Letter.requireName(name);
    return new Topic<>(bus, name, type);
  }
}
