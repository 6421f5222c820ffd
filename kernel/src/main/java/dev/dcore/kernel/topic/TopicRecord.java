package dev.dcore.kernel.topic;

import dev.dcore.kernel.annotations.Internal;

/// A topic without its messages.
///
/// @param born the unique id of the entry that created it
/// @param first number of the oldest message that is kept; that of the next one when there is none
/// @param next number that the next message gets
/// @param bytes that its messages take of the store
/// @param oldestNanos time of the log at which the oldest message was kept
/// @param newestMillis time of the newest message, by the wall clock
/// @param keepNanos how long messages are kept
/// @param keepBytes how many bytes they may take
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
  /// A week: subscribers come back after a long weekend.
  public static final long KEEP_NANOS = 7L * 24 * 3_600 * 1_000_000_000L;

  /// Some topics fit the smallest store.
  public static final long KEEP_BYTES = 16L << 20;

  static TopicRecord bornAt(long position) {
    return new TopicRecord(position, 1, 1, 0, 0, 0, KEEP_NANOS, KEEP_BYTES);
  }

  TopicRecord with(TopicBatch batch, long size) {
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

  /// Without its oldest messages.
  ///
  /// @param size of those
  /// @param nextNanos when the first one after them was kept
  TopicRecord without(TopicBatch oldest, long size, long nextNanos) {
    return new TopicRecord(
        born, oldest.next(), next, bytes - size, nextNanos, newestMillis, keepNanos, keepBytes);
  }

  /// @param nanos 0 leaves it as it is
  /// @param most bytes, likewise
  TopicRecord keeping(long nanos, long most) {
    return new TopicRecord(
        born,
        first,
        next,
        bytes,
        oldestNanos,
        newestMillis,
        nanos == 0 ? keepNanos : nanos,
        most == 0 ? keepBytes : most);
  }

  TopicRecord from(long number) {
    return new TopicRecord(
        born, number, next, bytes, oldestNanos, newestMillis, keepNanos, keepBytes);
  }

  boolean hasMessages() {
    return first < next;
  }

  /// Whether the oldest messages are to be removed.
  boolean isOver(long nowNanos) {
    return hasMessages() && (bytes > keepBytes || nowNanos - oldestNanos >= keepNanos);
  }
}
