package dev.dcore.node.topics;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.KeptMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What readers do with durable topics: in the node's own replica ([LocalTopics]), or at an agent
/// of any release ([AgentTopics]), which waits on their behalf. Each call is one attempt, is safe
/// to repeat, and throws what the futures of a [StorePort] fail with. Thread-safe.
public interface TopicPort {
  /// A renewal that hangs must leave time for another one, and must not delay a stop for long.
  Duration RENEW_TIMEOUT = Duration.ofSeconds(5);

  /// The progress of a subscriber's reader.
  ///
  /// @param reader what the last page called this reader, or 0
  /// @param handled the number of the last message of that page that was handled, or 0
  record Progress(String topic, String subscriber, long reader, long handled) {}

  /// The position of a reader without a subscriber.
  ///
  /// @param next the number of the first message; null for the first one since `from`
  /// @param born the topic that `next` counts in, or 0 for any. A topic that was deleted and
  ///   created again counts from 1, and is read from its beginning
  record Cursor(String topic, Instant from, @Nullable Long next, long born) {}

  /// @param reader 0 without a subscriber, and while this reader does not have the subscriber
  /// @param confirmedNanos on the monotonic clock, before the store last confirmed this reader
  /// @param born identifies the topic of a [#scan]; 0 when there is none, and at release 0.2
  /// @param afterRestore the number of the last message here that follows numbers which a restore
  ///   has skipped, or 0
  record Page(
      long reader, long confirmedNanos, long born, List<KeptMessage> messages, long afterRestore) {}

  /// Saves the progress, and waits for messages. A new reader only waits until no other one reads.
  ///
  /// @param lease after this time without a call, the store gives the subscriber to another reader
  /// @param wait may end early. Zero while a handler may run, and when the lease may be over: a
  ///   call that waits lets a successor begin at once if this reader is dismissed, and after a
  ///   restore the store cannot know that another reader had replaced this one
  Page follow(Progress progress, Duration lease, Duration wait)
      throws DcoreException, InterruptedException;

  /// Saves the progress, and keeps other readers away for another lease.
  ///
  /// @return false when this reader has lost its place
  boolean renew(Progress progress, Duration lease) throws DcoreException, InterruptedException;

  /// Saves the progress, and lets another reader continue at once.
  void release(Progress progress, Duration timeout) throws DcoreException, InterruptedException;

  /// Waits for messages, for no subscriber.
  ///
  /// @param wait may end early
  Page scan(Cursor cursor, Duration wait) throws DcoreException, InterruptedException;

  /// The longest wait for a page that leaves most of the lease for handling it.
  Duration waitMax(Duration lease);

  /// The least time between two saves of the progress within a page.
  Duration savePeriod();
}
