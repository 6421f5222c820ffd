package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.node.Backlog;
import dev.dcore.node.MessageWatch;
import dev.dcore.node.Published;
import dev.dcore.node.Subscription;
import dev.dcore.node.Topic;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Implements the public handle of a non-durable [Topic] on top of the [MessageBus].
public final class BusTopic<T> extends Topic<T> {
  private final MessageBus bus;
  private final String name;
  private final Class<T> type;

  BusTopic(MessageBus bus, String name, Class<T> type) {
    this.bus = bus;
    this.name = name;
    this.type = type;
  }

  @Override
  public CompletableFuture<Integer> publish(T message) {
    return encodeAndSend(message, body -> bus.publish(name, body));
  }

  @Override
  public CompletableFuture<Void> send(String member, T message) {
    return encodeAndSend(message, body -> bus.send(member, name, /* topic= */ true, body));
  }

  /// Encodes the message for the topic's type, and passes the bytes to `post`, which sends them
  /// unchanged. Returns a failed future if the message cannot be encoded.
  private <A> CompletableFuture<A> encodeAndSend(
      T message, Function<Object, CompletableFuture<A>> post) {
    try {
      return post.apply(
          type == byte[].class
              ? message
              : bus.payloads().encodeFor(message, type, Letter.BODY_BYTES_MAX));
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(name, e));
    }
  }

  @Override
  public Subscription subscribe(Backlog<T> backlog, Consumer<? super T> listener) {
    return WorkerGroup.open(() -> listen(backlog, listener));
  }

  private HandlerRun listen(Backlog<T> backlog, Consumer<? super T> listener) {
    OrderlyStop stop = bus.context().orderlyStop();
    stop.requireRunning();
    var dispatcher = new TopicListener<T>(stop, name, bus.watch(name, type, backlog), listener);
    return new HandlerRun(stop, dispatcher::close, dispatcher)
        .start("dcore-subscriber", dispatcher);
  }

  @Override
  public MessageWatch<T> watch(Backlog<T> backlog) {
    return new BufferedMessages<>(bus.watch(name, type, backlog));
  }

  /// Implements the public [MessageWatch] handle on top of a [TopicBuffer].
  public static final class BufferedMessages<T> extends MessageWatch<T> {
    private final TopicBuffer<T> buffer;

    BufferedMessages(TopicBuffer<T> buffer) {
      this.buffer = buffer;
    }

    @Override
    public @Nullable Published<T> poll(Duration timeout) throws InterruptedException {
      return buffer.poll(timeout);
    }

    @Override
    public boolean isClosed() {
      return buffer.isClosed();
    }

    @Override
    public void close() {
      buffer.close();
    }
  }
}
