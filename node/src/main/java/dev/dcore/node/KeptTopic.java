package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/// A durable topic, which retains its messages in the replicated store. A subscriber resumes where
/// it left off, even after a crash or in another program. Thread-safe.
///
/// ```java
/// record Price(String item, int cents) {}
/// KeptTopic<Price> prices = dcore.durableTopic("prices", Price.class);
/// prices.publish(new Price("tea", 350)).join();
/// prices.subscribe("reports", (price, message) -> report(price));
/// ```
///
/// Futures fail with [GroupFailed], or with `IllegalStateException` if the node or client is
/// closed. An invalid subscriber name causes an `IllegalArgumentException`, as does an invalid
/// topic name in [#subscribe].
@Api
public abstract class KeptTopic<T> {
  /// Constructor for the implementation and for test fakes.
  protected KeptTopic() {}

  /// Returns a view of this topic for messages of a generic type, such as `List<Order>`.
  ///
  /// @param type the type `U`, obtained from a type token such as Jackson's `TypeReference`
  /// @throws IllegalArgumentException if the codec does not implement [Codec#forType]
  public <U> KeptTopic<U> as(Type type) {
    throw new UnsupportedOperationException("as");
  }

  /// Appends a message, timestamped with this program's clock. Messages published through one
  /// `KeptTopic` are stored in order, so you can publish many without waiting for each.
  ///
  /// The future fails with [dev.dcore.kernel.errors.ErrorCode#STORE_FULL] if the store or a quota
  /// has no room. The error names the subscriber whose unhandled messages take that room.
  ///
  /// @return the message's number, available once the message is durable on a majority
  public abstract CompletableFuture<Long> publish(T message);

  /// Publishes a message as part of a transaction, atomically with its other writes.
  ///
  /// @throws GroupFailed if the message cannot be encoded or is too large
  public abstract void publishIn(TextTransaction transaction, T message) throws GroupFailed;

  /// Calls the handler with each message, one at a time and in order, until the subscription, or
  /// its node or client, is closed.
  ///
  /// A new subscriber starts at the oldest retained message. An existing subscriber resumes after
  /// the last message that its handler completed. After a crash, some messages are redelivered. If
  /// the handler throws, it is retried with a backoff that starts at one second and doubles.
  ///
  /// Other programs that subscribe under the same name stand by, and take over when this one stops.
  /// If this program cannot reach the store, its handler is interrupted before another can start.
  ///
  /// No new call starts after `close()`. A running call continues, its progress is saved, and
  /// [Dcore#close] waits for it.
  ///
  /// @param subscriber a name, 1 to 200 characters
  /// @throws IllegalStateException if the node or client is stopping or closed
  public abstract Subscription subscribe(String subscriber, KeptHandler<T> handler);

  /// Like [#subscribe(String, KeptHandler)], for an anonymous subscriber whose progress is not
  /// saved.
  ///
  /// @param from the publication time to start at; [Instant#EPOCH] for all retained messages
  public abstract Subscription subscribe(Instant from, KeptHandler<T> handler);

  /// Acknowledges a message as part of a transaction. Call this while a handler registered with
  /// [#subscribe(String, KeptHandler)] is processing the message, and on the same node or client.
  ///
  /// The transaction's writes take effect exactly once, no matter how often the message is
  /// delivered. After the commit, the message is not delivered again, even if the handler throws.
  ///
  /// The transaction writes nothing and fails with [dev.dcore.kernel.errors.ErrorCode#CONFLICT] if
  /// the message is already acknowledged, another program has taken over, the subscriber was moved
  /// or deleted, or the store was restored.
  ///
  /// @throws IllegalStateException if the message is not currently being handled by a named
  ///   subscriber of this topic
  public void ackIn(TextTransaction transaction, KeptMessage message) {
    throw new UnsupportedOperationException("ackIn");
  }

  /// Fetches a subscriber's next messages, for programs that poll instead of using a handler.
  ///
  /// Only one program at a time, the *reader*, may read for a subscriber. To become the reader,
  /// pass 0 as `reader`. That first call completes, with or without messages, as soon as no other
  /// program is reading.
  ///
  /// @param reader the reader id from the previous page ([KeptPage#reader]), or 0 on the first call
  /// @param handled the number of the last message that was handled, or 0 if there is none
  /// @param lease the duration of the reader's lease. If it does not call again within this time,
  ///   another reader may take over.
  /// @param wait how long to wait if there are no messages. Pass zero while you are still handling
  ///   earlier ones.
  /// @return the next page. Cancel the future to stop waiting.
  public abstract CompletableFuture<KeptPage> read(
      String subscriber, long reader, long handled, Duration lease, Duration wait);

  /// Stops reading for a subscriber, so that another reader can take over immediately.
  ///
  /// @param reader the reader id from the last page that [#read] returned
  /// @param handled the number of the last message that was handled, or 0 if there is none
  public abstract CompletableFuture<Void> release(String subscriber, long reader, long handled);

  /// Reads messages starting at the given number, without a subscriber.
  ///
  /// @param wait how long to wait if there are no messages
  public abstract CompletableFuture<KeptPage> read(long from, Duration wait);

  /// Returns the number of the first message that was published at or after the given time.
  public abstract CompletableFuture<Long> find(Instant time);

  /// Moves a subscriber to the first message that was published at or after the given time. The
  /// subscriber is created if it does not exist. If its handler is running, it is interrupted.
  ///
  /// @param to the publication time; [Instant#EPOCH] for the oldest retained message
  public abstract CompletableFuture<Void> seek(String subscriber, Instant to);

  /// Like [#seek(String, Instant)], but moves to the message with this number. If the topic no
  /// longer has that message, the subscriber continues with the next retained message.
  public CompletableFuture<Void> seek(String subscriber, long number) {
    throw new UnsupportedOperationException("seek");
  }

  /// Moves a subscriber past a message that its handler keeps failing on. The call is safe to
  /// repeat, because it never skips any other message and never moves the subscriber back. If the
  /// handler is running, it is interrupted.
  ///
  /// The future fails with [dev.dcore.kernel.errors.ErrorCode#FAILED_PRECONDITION] if the
  /// subscriber has not reached the message, and with [dev.dcore.kernel.errors.ErrorCode#NOT_FOUND]
  /// if the subscriber or the message does not exist.
  ///
  /// @param number the message's number ([KeptMessage#number])
  /// @return false if the subscriber is already past the message
  public CompletableFuture<Boolean> skip(String subscriber, long number) {
    throw new UnsupportedOperationException("skip");
  }

  /// Sets limits beyond which the oldest messages are removed, even if a subscriber has not read
  /// them. [KeptMessage#lost] reports the gap to that subscriber. The default limits, one week and
  /// 16 MiB, remove only messages that every subscriber has handled.
  ///
  /// @param time the maximum age of a message; 0 keeps the current limit
  /// @param bytes the maximum space for all messages in the store, at least 1 MiB; 0 keeps the
  ///   current limit
  public abstract CompletableFuture<Void> retention(Duration time, long bytes);

  /// Deletes the topic with its messages and subscribers.
  ///
  /// @return false if the topic does not exist
  public abstract CompletableFuture<Boolean> delete();

  /// Deletes a subscriber and its saved progress, so that the topic no longer keeps messages for
  /// it.
  ///
  /// @return false if the subscriber does not exist
  public abstract CompletableFuture<Boolean> deleteSubscriber(String subscriber);
}
