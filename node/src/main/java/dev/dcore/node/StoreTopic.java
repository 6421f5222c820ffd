package dev.dcore.node;

import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.topics.TopicSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A kept topic in this node's store, as one subscription reads it.
final class StoreTopic implements TopicSource<KeptMessage> {
  /// A subscriber without messages writes nothing for so long.
  private static final Duration WAIT = Duration.ofHours(1);

  /// Messages that were handled for longer than this do not come again after a crash.
  private static final Duration SAVE_PERIOD = Duration.ofMillis(20);

  private final KeptTopic<?> topic;
  private final OrderlyStop stop;
  private final String subscriber;
  private final Instant from;

  /// Without a subscriber one reader lasts, since it notices when the topic is made anew.
  private @Nullable TopicReader nameless;

  /// @param subscriber empty for none
  /// @param from time of the first message, without a subscriber
  StoreTopic(KeptTopic<?> topic, OrderlyStop stop, String subscriber, Instant from) {
    this.topic = topic;
    this.stop = stop;
    this.subscriber = subscriber;
    this.from = from;
  }

  @Override
  public @Nullable Page<KeptMessage> read(long reader, long handled, BooleanSupplier lapsed)
      throws InterruptedException {
    return Insistence.insist(
        () -> {
          TopicReader its = subscriber.isEmpty() ? nameless(handled) : named(reader, handled);
          KeptPage page = its.read(lapsed.getAsBoolean() ? Duration.ZERO : WAIT);
          return new Page<>(page.reader(), its.savedNanos(), page.messages());
        });
  }

  private TopicReader named(long reader, long handled) {
    return topic.reader(subscriber, time(), reader, handled + 1);
  }

  private TopicReader nameless(long handled) {
    if (nameless == null) {
      nameless = topic.reader("", Duration.ZERO, 0, topic.find(from).join());
    }
    if (handled != 0) {
      nameless.handled(handled);
    }
    return nameless;
  }

  @Override
  public boolean renew(long reader, long handled) {
    try {
      var saved = named(reader, handled).save();
      return saved.orTimeout(RENEW_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join().reader()
          == reader;
    } catch (CompletionException e) {
      if (e.getCause() instanceof IllegalStateException why && !(why instanceof TooManyRequests)) {
        return false; // The node is stopped.
      }
      throw e;
    }
  }

  @Override
  public void release(long reader, long handled) {
    var _ =
        named(reader, handled)
            .end()
            .orTimeout(OrderlyStop.CLEANUP.toMillis(), TimeUnit.MILLISECONDS)
            .join();
  }

  @Override
  public long number(KeptMessage message) {
    return message.number();
  }

  @Override
  public Duration time() {
    return Insistence.TIME;
  }

  @Override
  public Duration savePeriod() {
    return SAVE_PERIOD;
  }

  @Override
  public boolean isStopping() {
    return stop.hasBegun();
  }

  @Override
  public String toString() {
    return topic.toString();
  }
}
