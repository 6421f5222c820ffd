package dev.dcore.node.topics;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A kept topic as one [TopicFollower] reaches it: in its node's store, or through agents. Its text
/// is the topic's name.
///
/// In each call `reader` is what the last page called this reader, or 0, and `handled` is the
/// number of the last message of that page that was handled, or 0.
///
/// @param <M> a message
public interface TopicSource<M> {
  /// A renewal that hangs must leave time for another one, and must not delay a stop for long.
  Duration RENEW_TIMEOUT = Duration.ofSeconds(5);

  /// @param reader 0 without a subscriber, and while this reader does not have the subscriber
  /// @param askedNanos `System.nanoTime()` before the store last confirmed this reader
  record Page<M>(long reader, long askedNanos, List<M> messages) {}

  /// Saves the progress, and waits for messages. It retries by itself. No handler runs meanwhile.
  ///
  /// @param lapsed whether the lease may be over. An attempt then does not wait: one that waits
  ///   lets a successor begin at once if this reader is dismissed, and after a restore the store
  ///   cannot know that another reader had replaced this one
  /// @return null when there will be no more
  @Nullable Page<M> read(long reader, long handled, BooleanSupplier lapsed)
      throws InterruptedException;

  /// Saves the progress, and keeps other readers away for another [#time]. Called concurrently with
  /// the other methods.
  ///
  /// @return false when this reader has lost its place
  boolean renew(long reader, long handled) throws IOException, InterruptedException;

  /// Saves the progress, and lets another reader continue at once.
  void release(long reader, long handled) throws IOException, InterruptedException;

  long number(M message);

  /// After this time without a call, the store gives the subscriber to another reader.
  Duration time();

  /// The least time between two saves of the progress within a page.
  Duration savePeriod();

  /// Whether no further handler may begin.
  default boolean isStopping() {
    return false;
  }
}
