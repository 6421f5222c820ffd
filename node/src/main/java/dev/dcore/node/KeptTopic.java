package dev.dcore.node;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.node.context.Texts;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.topics.TopicFollower;
import dev.dcore.node.topics.TopicFollower.Reading;
import dev.dcore.node.topics.TopicPort.Cursor;
import dev.dcore.node.topics.TopicPort.Page;
import dev.dcore.node.topics.TopicPort.Progress;
import dev.dcore.node.topics.TopicPublisher;
import dev.dcore.node.topics.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A durable topic: it retains its messages in the replicated store, and subscribers resume where
/// they stopped, in any program, also after crashes. Thread-safe.
///
/// ```java
/// record Price(String item, int cents) {}
/// KeptTopic<Price> prices = dcore.durableTopic("prices", Price.class);
/// prices.publish(new Price("tea", 350)).join();
/// prices.subscribe("reports", (price, message) -> report(price));
/// ```
///
/// Futures fail with [GroupFailed], or with `IllegalStateException` when the node or client is
/// closed. A subscriber's name that is not legal is an `IllegalArgumentException`, as is the
/// topic's for [#subscribe].
public final class KeptTopic<T> {
  private final Topics topics;
  private final String name;
  private final Class<T> type;
  private final Payloads payloads;
  private final TopicPublisher publisher;

  KeptTopic(Topics topics, String name, Class<T> type, Payloads payloads) {
    this.topics = topics;
    this.name = Texts.requireEncodable(name);
    this.type = type;
    this.payloads = payloads;
    this.publisher = topics.publisher(name);
  }

  /// Appends a message, with the time of this program's clock. Those of one `KeptTopic` are stored
  /// in their order; do not wait for each if there are many.
  ///
  /// @return the message's number; done when a majority has it on its disks
  public CompletableFuture<Long> publish(T message) {
    try {
      return publisher.publish(encode(message));
    } catch (GroupFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Publishes a message if the transaction commits, and together with its other writes.
  ///
  /// @throws GroupFailed when the message cannot be encoded, or is too large
  public void publishIn(TextTransaction transaction, T message) throws GroupFailed {
    topics.publish(transaction.steps(), name, encode(message));
  }

  /// Calls the handler with each message, one at a time and in order, until this is closed, or the
  /// node or client is. A new subscriber begins with the oldest message that is retained, and a
  /// known one after the last message for which its handler has returned. After a crash some come
  /// again. When the handler fails it is called again, after a second, then two, four and so on.
  ///
  /// Other programs that subscribe under the same name wait, and take over when this one ends. A
  /// handler is interrupted when this program cannot reach the store, before another may begin.
  ///
  /// After `close()` no call begins. One that runs continues, its progress is saved, and
  /// [Dcore#close] waits for it.
  ///
  /// @param subscriber a name, 1 to 200 characters
  /// @throws IllegalStateException when the node or client is stopping or closed
  public Subscription subscribe(String subscriber, KeptHandler<T> handler) {
    return subscribe(Topics.subscriber(subscriber), Instant.EPOCH, handler);
  }

  /// As [#subscribe(String, KeptHandler)], without a name: nothing remembers its progress.
  ///
  /// @param from time of the first message; [Instant#EPOCH] for all that are retained
  public Subscription subscribe(Instant from, KeptHandler<T> handler) {
    return subscribe("", from, handler);
  }

  private Subscription subscribe(String subscriber, Instant from, KeptHandler<T> handler) {
    return topics.subscribe(
            new Reading(name, subscriber, from, TopicFollower.LEASE),
            message -> handler.handle(payloads.decode(message.bytes(), type), message))
        ::close;
  }

  /// Takes the next messages of a subscriber, for programs that handle them elsewhere.
  ///
  /// With 0 for the reader it begins: the answer comes as soon as no other program reads for the
  /// subscriber, with or without messages.
  ///
  /// @param reader [KeptPage#reader] of the page before, or 0
  /// @param handled number of the last message that was handled, or 0
  /// @param time after which another reader takes over unless this one asks again
  /// @param wait how long to wait when there are none; zero while messages are still handled
  /// @return cancel it to end the wait
  public CompletableFuture<KeptPage> read(
      String subscriber, long reader, long handled, Duration time, Duration wait) {
    return topics.follow(progress(subscriber, reader, handled), time, wait, KeptTopic::page);
  }

  /// Lets another reader of a subscriber take over at once.
  ///
  /// @param reader as for [#read]
  /// @param handled likewise
  public CompletableFuture<Void> release(String subscriber, long reader, long handled) {
    return topics.release(progress(subscriber, reader, handled));
  }

  /// Messages from this number on, for no subscriber.
  ///
  /// @param wait how long to wait when there are none
  public CompletableFuture<KeptPage> read(long from, Duration wait) {
    return topics.scan(new Cursor(name, Instant.EPOCH, from, 0), wait, KeptTopic::page);
  }

  /// The number of the first message that was published at this time or later.
  public CompletableFuture<Long> find(Instant time) {
    return topics.calls().find(name, time);
  }

  /// Has a subscriber continue with the first message that was published at this time or later. It
  /// is created if there is none of this name. A handler that runs for it is interrupted.
  ///
  /// @param to [Instant#EPOCH] for the oldest message that is retained
  public CompletableFuture<Void> seek(String subscriber, Instant to) {
    return find(to)
        .thenCompose(number -> change(new TopicCommand.Move(name, subscriber, number)))
        .thenApply(_ -> null);
  }

  /// @deprecated Use [#seek].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public CompletableFuture<Void> move(String subscriber, Instant to) {
    return seek(subscriber, to);
  }

  /// Sets how long messages are retained: a week and 16 MiB by default. Older ones are removed,
  /// also those that a subscriber has not read; it is told ([KeptMessage#lost]).
  ///
  /// @param time 0 leaves it as it is
  /// @param bytes that all messages may take of the store, from 1 MiB on; 0 leaves it as it is
  public CompletableFuture<Void> retention(Duration time, long bytes) {
    long nanos = TimeUnit.NANOSECONDS.convert(time);
    return change(new TopicCommand.Keep(name, nanos, bytes)).thenApply(_ -> null);
  }

  /// @deprecated Use [#retention].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public CompletableFuture<Void> keep(Duration time, long bytes) {
    return retention(time, bytes);
  }

  /// Deletes the topic with its messages and subscribers.
  ///
  /// @return false when there is none
  public CompletableFuture<Boolean> delete() {
    return change(new TopicCommand.Delete(name, ""));
  }

  /// @return false when there is none of this name
  public CompletableFuture<Boolean> deleteSubscriber(String subscriber) {
    return change(new TopicCommand.Delete(name, Topics.subscriber(subscriber)));
  }

  String name() {
    return name;
  }

  private byte[] encode(T message) throws GroupFailed {
    String refused = "the message cannot be published: ";
    byte[] body;
    try {
      body = payloads.encode(Payloads.present(message));
    } catch (IOException e) {
      throw new GroupFailed(ErrorCode.INVALID_ARGUMENT, refused + e.getMessage());
    }
    if (body.length > TopicMachine.BODIES_BYTES_MAX) {
      throw new GroupFailed(
          ErrorCode.LIMIT_EXCEEDED,
          refused
              + "it has "
              + body.length
              + " bytes; the limit is "
              + TopicMachine.BODIES_BYTES_MAX);
    }
    return body;
  }

  private Progress progress(String subscriber, long reader, long handled) {
    return new Progress(name, Topics.subscriber(subscriber), reader, handled);
  }

  private static KeptPage page(Page page) {
    return new KeptPage(page.reader(), page.messages());
  }

  private CompletableFuture<Boolean> change(TopicCommand command) {
    return topics.calls().change(command);
  }

  @Override
  public String toString() {
    return name;
  }
}
