package dev.dcore.node.admin;

import dev.dcore.node.Published;
import dev.dcore.node.Watch;
import dev.dcore.node.messaging.TopicBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Streams of a topic's messages, and the reliable ones among them that clients have yet to
/// confirm. Thread-safe.
final class ConfirmedMessages {
  /// Receipts are exact in JSON's numbers.
  private static final long RECEIPT_MAX = 1L << 53;

  private record Awaited(Stream stream, Runnable confirmation) {}

  /// By receipt. A sender has one at a time in each stream.
  private final Map<Long, Awaited> awaited = new ConcurrentHashMap<>();

  /// @param confirms whether the client does; else a message is confirmed when it was written
  Watch<JsonObject> stream(TopicBuffer<byte[]> watch, boolean confirms) {
    return new Stream(watch, confirms);
  }

  /// @return false when the receipt is unknown, or its stream has ended
  boolean confirm(long receipt) {
    Awaited found = awaited.remove(receipt);
    if (found != null) {
      found.confirmation().run();
    }
    return found != null;
  }

  private final class Stream implements Watch<JsonObject> {
    private final TopicBuffer<byte[]> watch;
    private final boolean confirms;
    private TopicBuffer.@Nullable Unconfirmed<byte[]> written;

    Stream(TopicBuffer<byte[]> watch, boolean confirms) {
      this.watch = watch;
      this.confirms = confirms;
    }

    @Override
    public @Nullable JsonObject poll(Duration timeout) throws InterruptedException {
      if (written != null) {
        written.confirm();
      }
      TopicBuffer.Unconfirmed<byte[]> next = watch.pollUnconfirmed(timeout);
      written = confirms ? null : next;
      if (next == null) {
        return null;
      }
      JsonObject json = json(next.published());
      Runnable confirmation = next.confirmation();
      if (confirms && confirmation != null) {
        long receipt = ThreadLocalRandom.current().nextLong(1, RECEIPT_MAX);
        awaited.put(receipt, new Awaited(this, confirmation));
        return json.with("receipt", receipt);
      }
      return json;
    }

    @Override
    public boolean isClosed() {
      return watch.isClosed();
    }

    @Override
    public void close() {
      awaited.values().removeIf(each -> each.stream().equals(this));
      watch.close();
    }
  }

  private static JsonObject json(Published<byte[]> published) {
    return new JsonObject()
        .with("type", "message")
        .with("from", published.from().name())
        .withBytes("body", "encoding", published.message())
        .with("lost", published.lost());
  }
}
