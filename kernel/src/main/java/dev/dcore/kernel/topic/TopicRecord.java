package dev.dcore.kernel.topic;

import dev.dcore.kernel.annotations.Internal;

/// The stored metadata of a topic.
///
/// @param born the unique id of the log entry that created the topic
/// @param first the number of the oldest retained message; equal to `next` if there is none
/// @param next the number that the next published message gets
/// @param bytes the size of the retained messages in the store
/// @param oldestNanos when the oldest message was stored, in the replicated store's logical time
/// @param newestMillis the wall-clock time of the newest message
/// @param keepNanos how long messages are retained
/// @param keepBytes the maximum size of the retained messages
@Internal
public record TopicRecord(
    long born,
    long first,
    long next,
    long bytes,
    long oldestNanos,
    long newestMillis,
    long keepNanos,
    long keepBytes) {
  /// The default retention time: a week, which covers an outage over a long weekend.
  public static final long KEEP_NANOS = 7L * 24 * 3_600 * 1_000_000_000L;

  /// The default size limit. Several such topics fit in the smallest store.
  public static final long KEEP_BYTES = 16L << 20;

  /// Returns the record of a new, empty topic with the default retention.
  static TopicRecord createdAt(long position) {
    return new TopicRecord(position, 1, 1, 0, 0, 0, KEEP_NANOS, KEEP_BYTES);
  }

  /// Returns a copy that reflects a newly published batch of `size` bytes.
  TopicRecord withBatch(TopicBatch batch, long size) {
    return new TopicRecord(
        born,
        first,
        batch.next(),
        bytes + size,
        hasMessages() ? oldestNanos : batch.keptNanos(),
        batch.atMillis(),
        keepNanos,
        keepBytes);
  }

  /// Returns a copy that reflects the removal of the oldest batch of messages.
  ///
  /// @param size the size of that batch
  /// @param nextNanos when the following batch was stored
  TopicRecord withoutBatch(TopicBatch oldest, long size, long nextNanos) {
    return new TopicRecord(
        born, oldest.next(), next, bytes - size, nextNanos, newestMillis, keepNanos, keepBytes);
  }

  /// Returns a copy with a new retention time and size limit. Pass 0 for either one to leave it
  /// unchanged.
  TopicRecord withRetention(long nanos, long bytesMax) {
    return new TopicRecord(
        born,
        first,
        next,
        bytes,
        oldestNanos,
        newestMillis,
        nanos == 0 ? keepNanos : nanos,
        bytesMax == 0 ? keepBytes : bytesMax);
  }

  /// Returns a copy in which the oldest retained message has the given number.
  TopicRecord withFirst(long number) {
    return new TopicRecord(
        born, number, next, bytes, oldestNanos, newestMillis, keepNanos, keepBytes);
  }

  boolean hasMessages() {
    return first < next;
  }

  /// Whether the topic exceeds its retention, by age or by size.
  boolean exceedsRetention(long nowNanos) {
    return hasMessages() && (bytes > keepBytes || nowNanos - oldestNanos >= keepNanos);
  }
}
