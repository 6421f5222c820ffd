package dev.dcore.kernel.internal.store.topic;

/// The read-only queries of the [TopicMachine].
public sealed interface TopicQuestion {
  /// Reads messages in order, as many as fit in one answer.
  ///
  /// @param from the number of the first message
  record Messages(String topic, long from) implements TopicQuestion {}

  /// Finds the first message that was published at or after the given time.
  ///
  /// @param atMillis the wall-clock time, in milliseconds since 1970
  record Find(String topic, long atMillis) implements TopicQuestion {}

  /// Lists the topics by name, with their subscribers.
  ///
  /// @param after the last name of the previous page; empty for the first page
  record Topics(String after) implements TopicQuestion {}
}
