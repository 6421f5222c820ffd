package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.KeptMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations for reading a durable topic. [LocalTopics] implements them on the node's own
/// replica. [AgentTopics] calls a remote agent, and long-polls it for messages.
///
/// A *subscriber* is a named position in a topic, saved in the store. Only the consumer that holds
/// the subscriber's lease may read from it, and that consumer is called its *reader*.
///
/// Implementations are thread-safe. They do not retry, but callers may safely do so. Calls fail
/// like those of a [StorePort].
public interface TopicPort {
  /// Timeout for a lease renewal. It is short, so that a hanging renewal leaves time for a retry
  /// and barely delays a shutdown.
  Duration RENEW_TIMEOUT = Duration.ofSeconds(5);

  /// The progress of a subscriber's reader.
  ///
  /// @param reader the reader's id from the last page, or 0 for a new reader
  /// @param handled the number of the last handled message of that page, or 0
  record Progress(String topic, String subscriber, long reader, long handled) {}

  /// The position of a consumer that reads without a subscriber.
  ///
  /// @param next the number of the next message, or null to start at the time `from`
  /// @param born the incarnation of the topic that `next` refers to, or 0 for any. Deleting and
  ///   recreating a topic starts a new incarnation, whose messages are numbered from 1 again. If
  ///   the incarnation has changed, the topic is read from its beginning.
  record Cursor(String topic, Instant from, @Nullable Long next, long born) {}

  /// A page of messages.
  ///
  /// @param reader the reader's id, or 0 if the caller does not hold a subscriber's lease
  /// @param confirmedNanos the send time, on the monotonic clock, of the last request that
  ///   confirmed the lease
  /// @param born the topic's incarnation, as reported by [#scan]. It is 0 if the topic does not
  ///   exist.
  /// @param afterRestore the number of the first message after the latest restore within this page,
  ///   or 0 if the page spans no restore. Restoring a backup leaves a gap in the message numbers.
  record Page(
      long reader, long confirmedNanos, long born, List<KeptMessage> messages, long afterRestore) {}

  /// Saves the progress, and waits for messages. A new reader waits only until it gets the lease.
  ///
  /// A positive `wait` also declares that this reader is idle. If the reader has lost its lease,
  /// the store then lets another reader start at once. That is unsafe in two cases, so pass zero:
  ///
  /// - A message handler may still be running.
  /// - The lease may have expired. Another reader may already be active, and a store that was
  ///   restored from a backup would have no record of it.
  ///
  /// @param lease how long the store waits for this reader's next call before it gives the
  ///   subscriber to another reader
  /// @param wait the maximum time to wait
  Page follow(Progress progress, Duration lease, Duration wait)
      throws DcoreException, InterruptedException;

  /// Saves the progress, and renews the lease.
  ///
  /// @return false if this reader has lost the subscriber
  boolean renew(Progress progress, Duration lease) throws DcoreException, InterruptedException;

  /// Saves the progress and releases the lease, so that another reader can take over at once.
  void release(Progress progress, Duration timeout) throws DcoreException, InterruptedException;

  /// Waits for messages without using a subscriber.
  ///
  /// @param wait the maximum wait; the call may return earlier
  Page scan(Cursor cursor, Duration wait) throws DcoreException, InterruptedException;

  /// Returns the longest wait for a page that still leaves most of the lease for handling the page.
  Duration waitMax(Duration lease);

  /// Returns the minimum interval at which a reader saves its progress while it works through a
  /// page.
  Duration savePeriod();
}
