package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.Published;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.MessagingApi.Message;
import dev.dcore.node.internal.messaging.MessagingApi.Notice;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Streams a topic's messages to clients of the admin API. Messages from a reliable inbox must be
/// confirmed. Each is streamed with a random id, its *receipt*, and is tracked here until the
/// client sends that receipt back. Thread-safe.
final class ConfirmedMessages {
  /// The upper bound for receipts, chosen so that JSON numbers represent them exactly.
  private static final long RECEIPT_MAX = 1L << 53;

  private record PendingConfirmation(Stream stream, Runnable confirmation) {}

  /// The unconfirmed messages, by receipt. Each stream has at most one per sender.
  private final Map<Long, PendingConfirmation> unconfirmed = new ConcurrentHashMap<>();

  private final Scheduler scheduler;

  ConfirmedMessages(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Opens a stream of the topic's messages for one client.
  ///
  /// @param clientConfirms whether the client confirms messages. If not, each counts as confirmed
  ///   once it has been written to the stream
  Watch<Notice> stream(String topic, TopicBuffer<byte[]> watch, boolean clientConfirms) {
    return new Stream(topic, watch, clientConfirms);
  }

  /// Confirms the message with this receipt.
  ///
  /// @return false if the receipt is unknown, the message's stream has ended, or the caller may not
  ///   read the topic
  boolean confirm(long receipt) {
    PendingConfirmation pending = unconfirmed.get(receipt);
    if (pending == null
        || !Pass.current().mayRead(Kind.TOPICS, pending.stream().topic)
        || !unconfirmed.remove(receipt, pending)) {
      return false;
    }
    pending.confirmation().run();
    return true;
  }

  private final class Stream implements Watch<Notice> {
    private final String topic;
    private final TopicBuffer<byte[]> watch;
    private final boolean clientConfirms;
    private TopicBuffer.@Nullable Unconfirmed<byte[]> confirmOnNextPoll;

    Stream(String topic, TopicBuffer<byte[]> watch, boolean clientConfirms) {
      this.topic = topic;
      this.watch = watch;
      this.clientConfirms = clientConfirms;
    }

    @Override
    public @Nullable Notice poll(Duration timeout) throws InterruptedException {
      if (confirmOnNextPoll != null) {
        confirmOnNextPoll.confirm();
      }
      TopicBuffer.Unconfirmed<byte[]> next = watch.pollUnconfirmed(timeout);
      confirmOnNextPoll = clientConfirms ? null : next;
      if (next == null) {
        return null;
      }
      Runnable confirmation = next.confirmation();
      Long receipt = null;
      if (clientConfirms && confirmation != null) {
        receipt = scheduler.random().nextLong(1, RECEIPT_MAX);
        unconfirmed.put(receipt, new PendingConfirmation(this, confirmation));
      }
      Published<byte[]> published = next.published();
      Message message = new Message(published.from().name(), published.message(), published.lost());
      return new Notice("message", null, message, receipt);
    }

    @Override
    public boolean isClosed() {
      return watch.isClosed();
    }

    @Override
    public void close() {
      unconfirmed.values().removeIf(each -> each.stream().equals(this));
      watch.close();
    }
  }
}
