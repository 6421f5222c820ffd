package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.ReliableHandler;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Implements the public [ReliableChannel] API, whose messages are delivered even if both ends
/// crash. It delegates to the node's [Channels], and adds a delivery timeout.
public final class DurableChannel extends ReliableChannel {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofDays(1);

  private final MessageBus bus;
  private final String name;
  private final Duration timeout;

  DurableChannel(MessageBus bus, String name) {
    this(bus, name, DEFAULT_TIMEOUT);
  }

  private DurableChannel(MessageBus bus, String name, Duration timeout) {
    Letter.requireName(name);
    this.bus = bus;
    this.name = name;
    this.timeout = timeout;
  }

  @Override
  public ReliableChannel within(Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("the timeout must be positive");
    }
    return new DurableChannel(bus, name, time);
  }

  @Override
  public <M> Subscription on(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    return bus.channels().on(name, kind, type, handler);
  }

  @Override
  public CompletableFuture<Long> send(String member, String kind, Object message) {
    return bus.channels().send(name, member, kind, message, timeout);
  }

  @Override
  public CompletableFuture<Void> handled(long number) {
    // The answer is an empty string if the receiver has handled the message, and otherwise the
    // reason for the failure.
    return bus.context()
        .ask(new Courier.Await(number))
        .thenCompose(
            reason ->
                reason.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(
                        new MessageFailed(ErrorCode.INDETERMINATE, reason)));
  }

  @Override
  public CompletableFuture<String> explain(long number) {
    return bus.context().ask(new Courier.Explain(number));
  }

  @Override
  public <V> CompletableFuture<Optional<V>> get(String key, Class<V> type) {
    return bus.context()
        .ask(Courier.Read.ofKey(name, key.getBytes(StandardCharsets.UTF_8)))
        .thenApply(found -> found.stream().findFirst().map(each -> value(key, each, type)));
  }

  private <V> V value(String key, Entry found, Class<V> type) {
    try {
      return bus.payloads().decode(found.value(), type);
    } catch (IOException e) {
      throw new IllegalArgumentException("the value of \"" + key + "\" cannot be decoded: " + e, e);
    }
  }

  /// Implements the public [DeadLetters] API. A dead letter is a reliable message that this node
  /// has stopped trying to deliver, but still keeps on disk.
  public static final class StoredDeadLetters extends DeadLetters {
    private final MessageBus bus;

    StoredDeadLetters(MessageBus bus) {
      this.bus = bus;
    }

    @Override
    public CompletableFuture<List<DeadLetter>> list(long after, int limit) {
      return bus.context().ask(new Courier.ListDead(after, limit));
    }

    @Override
    public CompletableFuture<Long> retry(long number) {
      return bus.write(new Courier.Revive(number, true));
    }

    @Override
    public CompletableFuture<Boolean> delete(long number) {
      // With `false`, Revive deletes the message instead of retrying it. It returns 0 if there is
      // no such message.
      return bus.write(new Courier.Revive(number, false)).thenApply(deleted -> deleted > 0);
    }
  }
}
