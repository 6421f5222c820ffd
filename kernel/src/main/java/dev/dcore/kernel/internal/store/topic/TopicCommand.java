package dev.dcore.kernel.internal.store.topic;

import java.util.List;

/// The commands of the [TopicMachine]. A topic is created on first use, and exists until it is
/// deleted.
///
/// The messages of a topic are numbered. A *subscriber* is a named, saved position among them. A
/// *reader* is the program that currently consumes messages for a subscriber, under a lease. See
/// [TopicSubscriber].
public sealed interface TopicCommand {
  String topic();

  /// Appends messages.
  ///
  /// @param atMillis the publisher's wall-clock time, in milliseconds since 1970
  record Publish(String topic, long atMillis, List<byte[]> bodies) implements TopicCommand {
    public Publish {
      bodies = List.copyOf(bodies);
    }
  }

  /// Acquires, renews or releases a reader's lease on a subscriber, and records the reader's
  /// progress. A new subscriber starts at the oldest message.
  ///
  /// @param reader the reader's id from the previous answer ([TopicAnswer.Place#reader]), or 0 for
  ///   a new reader. A reader must start over as a new one if it has been replaced or its
  ///   subscriber was moved.
  /// @param next the number of the first message that the reader has not handled yet
  /// @param nanos the duration of the lease, or 0 to release it
  record Follow(String topic, String subscriber, long reader, long next, long nanos)
      implements TopicCommand {}

  /// Advances a subscriber past a message, as part of a transaction. It has no effect if the
  /// subscriber is already past the message or has another reader.
  record Ack(String topic, String subscriber, long reader, long number) implements TopicCommand {}

  /// Moves a subscriber to the message numbered `next`. The current reader must then start over as
  /// a new reader.
  record Move(String topic, String subscriber, long next) implements TopicCommand {}

  /// Moves a subscriber past the given message, but only if that is the next message it would read.
  /// The current reader must then start over as a new reader.
  record Skip(String topic, String subscriber, long number) implements TopicCommand {}

  /// Sets a topic's retention limits, which also remove unread messages.
  ///
  /// @param nanos the maximum age of a message, or 0 to keep the current limit
  /// @param bytes the maximum total size of the messages in the store, or 0 to keep the current
  ///   limit
  record Keep(String topic, long nanos, long bytes) implements TopicCommand {}

  /// Removes messages that exceed the topic's retention limits. One command removes only a limited
  /// number.
  record Trim(String topic) implements TopicCommand {}

  /// Deletes a subscriber, or a whole topic with its messages and subscribers. Deleting a large
  /// topic takes several commands.
  ///
  /// @param subscriber the subscriber to delete, or an empty string to delete the topic
  record Delete(String topic, String subscriber) implements TopicCommand {}
}
