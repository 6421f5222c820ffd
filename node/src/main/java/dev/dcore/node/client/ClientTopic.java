package dev.dcore.node.client;

import dev.dcore.node.topics.remote.AgentTopic;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A kept topic through the agents of a client, which it asks until one answers.
final class ClientTopic extends AgentTopic {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTopic.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final DcoreClient client;
  private final Duration timeout;

  /// @param timeout for an agent's answer
  ClientTopic(
      DcoreClient client, String topic, String subscriber, Duration time, Duration timeout) {
    super(topic, subscriber, 0, time);
    this.client = client;
    this.timeout = timeout;
  }

  @Override
  protected <T> T ask(Call<T> call) throws ClientFailed {
    return client.ask(true, timeout, call::ask);
  }

  @Override
  public Page<Message> read(long reader, long handled, BooleanSupplier lapsed)
      throws InterruptedException {
    for (boolean first = true; ; first = false) {
      try {
        return ask(
            agent -> page(agent, reader, handled, lapsed.getAsBoolean() ? 0 : waitMillisMax()));
      } catch (ClientFailed e) {
        if (first && !Thread.currentThread().isInterrupted()) {
          LOG.warn("A subscriber of \"{}\" tries again: {}", this, e.getMessage());
        }
        Thread.sleep(PAUSE);
      }
    }
  }
}
