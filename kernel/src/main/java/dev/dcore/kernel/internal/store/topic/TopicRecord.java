package dev.dcore.kernel.internal.store.topic;

/// The stored metadata of a topic.
///
/// @param born the unique id of the log entry that created the topic
/// @param first the number of the oldest retained message; equal to `next` if there is none
/// @param next the number that the next published message gets
/// @param bytes the size of the retained messages in the store
/// @param oldestNanos when the oldest message was stored, in the replicated store's logical time
/// @param newestMillis the wall-clock time of the newest message
/// @param laggard the slowest subscriber, if the topic exceeds its retention because that
///   subscriber has not handled the oldest message; otherwise empty
public record TopicRecord(
    long born,
    long first,
    long next,
    long bytes,
    long oldestNanos,
    long newestMillis,
    Retention retention,
    String laggard) {
  /// The limits on the age and the total size of a topic's messages. A limit that the topic's owner
  /// has set removes any message. A default limit removes only what every subscriber has handled.
  ///
  /// Before command version 8, the store did not record who chose a limit. A limit that differs
  /// from the default is therefore the owner's even without its flag.
  ///
  /// @param nanosSet whether the owner has set `nanos`
  /// @param bytesSet whether the owner has set `bytes`
  public record Retention(long nanos, long bytes, boolean nanosSet, boolean bytesSet) {
    /// A week, and a size of which several fit in the smallest store.
    static final Retention DEFAULT =
        new Retention(7L * 24 * 3_600 * 1_000_000_000L, 16L << 20, false, false);

    /// Returns a copy with the limits of a command.
    ///
    /// @param flags whether to record that the owner has set them
    Retention with(TopicCommand.Keep keep, boolean flags) {
      return new Retention(
          keep.nanos() == 0 ? nanos : keep.nanos(),
          keep.bytes() == 0 ? bytes : keep.bytes(),
          nanosSet || (flags && keep.nanos() != 0),
          bytesSet || (flags && keep.bytes() != 0));
    }

    /// Returns a copy with 0 in place of each default limit.
    Retention ownersOnly() {
      return new Retention(
          dropsUnreadByAge() ? nanos : 0, dropsUnreadBySize() ? bytes : 0, nanosSet, bytesSet);
    }

    boolean dropsUnreadByAge() {
      return nanosSet || nanos != DEFAULT.nanos;
    }

    boolean dropsUnreadBySize() {
      return bytesSet || bytes != DEFAULT.bytes;
    }
  }

  /// Returns the record of a new, empty topic with the default retention.
  static TopicRecord createdAt(long position) {
    return new TopicRecord(position, 1, 1, 0, 0, 0, Retention.DEFAULT, "");
  }

  /// Returns a copy that reflects a newly published batch of `size` bytes.
  TopicRecord withBatch(TopicBatch batch, long size) {
    long oldest = hasMessages() ? oldestNanos : batch.keptNanos();
    return new TopicRecord(
        born, first, batch.next(), bytes + size, oldest, batch.atMillis(), retention, laggard);
  }

  /// Returns a copy that reflects the removal of the oldest batch of messages.
  ///
  /// @param size the size of that batch
  /// @param nextNanos when the following batch was stored
  TopicRecord withoutBatch(TopicBatch oldest, long size, long nextNanos) {
    return new TopicRecord(
        born, oldest.next(), next, bytes - size, nextNanos, newestMillis, retention, laggard);
  }

  TopicRecord withRetention(Retention limits) {
    return new TopicRecord(born, first, next, bytes, oldestNanos, newestMillis, limits, laggard);
  }

  TopicRecord withLaggard(String name) {
    return new TopicRecord(born, first, next, bytes, oldestNanos, newestMillis, retention, name);
  }

  /// Returns a copy in which the oldest retained message has the given number.
  TopicRecord withFirst(long number) {
    return new TopicRecord(
        born, number, next, bytes, oldestNanos, newestMillis, retention, laggard);
  }

  boolean hasMessages() {
    return first < next;
  }

  /// Whether the topic exceeds its retention, by age or by size.
  boolean exceedsRetention(long nowNanos) {
    return isTooOld(nowNanos) || isTooLarge();
  }

  /// Whether the topic exceeds a limit that its owner has set.
  boolean exceedsOwnersLimit(long nowNanos) {
    return (retention.dropsUnreadByAge() && isTooOld(nowNanos))
        || (retention.dropsUnreadBySize() && isTooLarge());
  }

  /// Whether a trim would remove messages, or find a laggard.
  boolean needsTrim(long nowNanos) {
    return laggard.isEmpty() ? exceedsRetention(nowNanos) : exceedsOwnersLimit(nowNanos);
  }

  private boolean isTooOld(long nowNanos) {
    return hasMessages() && nowNanos - oldestNanos >= retention.nanos();
  }

  boolean isTooLarge() {
    return hasMessages() && bytes > retention.bytes();
  }
}
