package dev.dcore.node.client;

import dev.dcore.node.remote.Failover;
import dev.dcore.node.topics.remote.AgentTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A kept topic through the agents of a client, which it asks until one answers.
final class ClientTopic extends AgentTopic {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTopic.class);

  private final Failover agents;
  private final Duration timeout;

  /// @param timeout for an agent's answer
  ClientTopic(Failover agents, String topic, String subscriber, Duration time, Duration timeout) {
    super(topic, subscriber, 0, time);
    this.agents = agents;
    this.timeout = timeout;
  }

  @Override
  protected <T> T ask(Call<T> call) throws IOException {
    return agents.ask(true, timeout, call::ask);
  }

  @Override
  public Page<Message> read(long reader, long handled, BooleanSupplier lapsed)
      throws InterruptedException {
    return agents.retry(
        timeout,
        agent -> page(agent, reader, handled, lapsed.getAsBoolean() ? 0 : waitMillisMax()),
        e -> LOG.warn("A subscriber of \"{}\" tries again: {}", this, e.getMessage()));
  }
}
