package dev.dcore.kernel.topic;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// Answers to commands and questions about topics.
@Internal
public sealed interface TopicAnswer {
  /// @param first number of the first message; the others follow
  record Published(long first) implements TopicAnswer {}

  /// A subscriber's position in a topic.
  ///
  /// @param reader identifies the reader in its next command; 0 if another reader is active or this
  ///   one must start over
  /// @param next the number of the next message to read
  /// @param nowNanos time of the log
  /// @param untilNanos the time from which another reader may take over
  record Place(long reader, long next, long nowNanos, long untilNanos) implements TopicAnswer {}

  /// @param changed whether there was something to change
  /// @param more whether the command is to be repeated, since it did a part
  record Changed(boolean changed, boolean more) implements TopicAnswer {}

  /// @param born the unique id of the entry that created the topic, or 0 when there is none
  /// @param first number of the oldest message that is kept
  /// @param next number that the next message gets
  /// @param batches from that on which has the message that was asked for. One without bodies
  ///   stands for numbers that a restore has skipped: only messages from its `first` on are missing
  record Messages(long born, long first, long next, List<TopicBatch> batches)
      implements TopicAnswer {
    public Messages {
      batches = List.copyOf(batches);
    }
  }

  /// @param number of the message, or of the next one that is published
  record Found(long number) implements TopicAnswer {}

  /// @param more whether there are further topics
  record Topics(List<Listed> topics, boolean more) implements TopicAnswer {
    public Topics {
      topics = List.copyOf(topics);
    }
  }

  /// A topic. Its numbers are as if no restore had skipped any before `topic.next()`, so that their
  /// differences count messages.
  record Listed(String name, TopicRecord topic, List<TopicSubscriber> subscribers) {
    public Listed {
      subscribers = List.copyOf(subscribers);
    }
  }
}
