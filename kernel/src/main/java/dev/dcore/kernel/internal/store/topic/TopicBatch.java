package dev.dcore.kernel.internal.store.topic;

import java.util.List;

/// Messages that were published to a topic together.
///
/// @param first the number of the first message. The others are numbered consecutively
/// @param atMillis the publisher's wall-clock time, in milliseconds since the epoch. It is never
///   earlier than the previous batch's time
/// @param keptNanos when the batch was stored, in the logical time of the replicated log. The
///   retention period starts then
public record TopicBatch(long first, long atMillis, long keptNanos, List<byte[]> bodies) {
  public TopicBatch {
    bodies = List.copyOf(bodies);
  }

  /// Returns the number that follows the batch's last message.
  public long next() {
    return first + bodies.size();
  }
}
