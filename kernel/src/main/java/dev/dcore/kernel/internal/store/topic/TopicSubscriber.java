package dev.dcore.kernel.internal.store.topic;

/// A named, durable position in a topic.
///
/// Only one consumer at a time reads from this position. That consumer holds a lease and is called
/// the *reader*. The reader is *dismissed* (its lease is revoked) when the subscriber is moved or
/// deleted, or when the store is restored from a backup.
///
/// When a reader stops, `untilNanos` is set to `-era`, where `era` is the log position of the
/// store's latest restore, or 0. The value counts as an expired lease. Comparing it with the
/// current era shows whether the store has been restored since the reader stopped.
///
/// @param next the number of the next message to read
/// @param reader the reader's id, or 0 if there is no reader. The id is negated if the reader has
///   been dismissed but has not stopped yet
/// @param untilNanos when the lease expires, in the logical time of the replicated log
public record TopicSubscriber(String name, long next, long reader, long untilNanos) {
  TopicSubscriber withNext(long number) {
    return new TopicSubscriber(name, number, reader, untilNanos);
  }

  /// Returns a copy at a new position, with the reader marked as dismissed. No other reader can
  /// start until the dismissed one stops or its lease expires.
  TopicSubscriber dismissed(long newNext) {
    return new TopicSubscriber(name, newNext, -Math.abs(reader), untilNanos);
  }
}
