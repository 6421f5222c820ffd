package dev.dcore.kernel.internal.store.topic;

import java.util.List;

/// The results of the [TopicMachine]'s commands and queries.
public sealed interface TopicAnswer {
  /// The result of a publish.
  ///
  /// @param first the number of the first message; the others follow consecutively
  record Published(long first) implements TopicAnswer {}

  /// A subscriber's position in a topic. Only one consumer at a time, the *reader*, may consume
  /// messages for a subscriber, and it must hold a lease to do so.
  ///
  /// @param reader the id that the reader must pass in its next command. It is 0 if the caller does
  ///   not hold the lease, because another reader has it or the caller must acquire it again
  /// @param next the number of the next message to read
  /// @param nowNanos the current logical time of the replicated log
  /// @param untilNanos when the lease expires, after which another reader may take over
  record Place(long reader, long next, long nowNanos, long untilNanos) implements TopicAnswer {}

  /// The result of a command that returns no data, such as a trim or a deletion.
  ///
  /// @param changed whether the command changed anything
  /// @param more whether it did only part of the work, and must be repeated
  record Changed(boolean changed, boolean more) implements TopicAnswer {}

  /// A page of a topic's messages.
  ///
  /// Message numbers jump ahead when the store is restored from a backup, so a gap in the numbers
  /// does not always mean lost messages. An empty batch is inserted at such a gap. The number of
  /// messages that the reader really missed is `nextBatch.first() - emptyBatch.first()`.
  ///
  /// @param born the unique id of the log entry that created the topic, or 0 if the topic does not
  ///   exist
  /// @param first the number of the oldest retained message
  /// @param next the number that the next published message gets
  /// @param batches the batches, starting with the one that contains the requested message
  record Messages(long born, long first, long next, List<TopicBatch> batches)
      implements TopicAnswer {
    public Messages {
      batches = List.copyOf(batches);
    }
  }

  /// The result of a search for a message.
  ///
  /// @param number the number of the message that was found. If none was found, it is the number
  ///   that the next published message gets
  record Found(long number) implements TopicAnswer {}

  /// One page of the list of topics.
  ///
  /// @param more whether further pages follow
  record Topics(List<Listed> topics, boolean more) implements TopicAnswer {
    public Topics {
      topics = List.copyOf(topics);
    }
  }

  /// A topic and its subscribers in a listing. The message numbers here are adjusted to hide the
  /// gaps that restores leave. As a result, `topic.next() - topic.first()` is the number of
  /// retained messages, and `topic.next() - subscriber.next()` is a subscriber's lag. A limit of
  /// the retention is 0 unless it removes unread messages.
  record Listed(String name, TopicRecord topic, List<TopicSubscriber> subscribers) {
    public Listed {
      subscribers = List.copyOf(subscribers);
    }
  }
}
