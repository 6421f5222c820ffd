package dev.dcore.node.messaging;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.delivery.Item;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.ReliableHandler;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// The handlers and the sends of one reliable channel, which all its handles share. Thread-safe.
public final class Channel {
  record Handling<M>(Class<M> type, ReliableHandler<? super M> handler) {}

  final Map<String, Handling<?>> handlers = new ConcurrentHashMap<>();

  /// Held from the first read of a value until what the handler has written is saved. It belongs to
  /// no thread, since a handler may use several.
  final Semaphore values = new Semaphore(1, true);

  private final Payloads payloads;
  private final ReliableSends sends;

  Channel(MessageBus bus, String name) {
    this.payloads = bus.payloads();
    this.sends = new ReliableSends(bus, name);
  }

  public <M> Subscription on(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    Letter.requireName(kind);
    Handling<M> handling = new Handling<>(type, handler);
    if (handlers.putIfAbsent(kind, handling) != null) {
      throw new IllegalArgumentException("there is a handler for \"" + kind + "\" already");
    }
    return () -> handlers.remove(kind, handling);
  }

  public CompletableFuture<Long> send(
      String member, String kind, Object message, Duration timeout) {
    byte[] body;
    try {
      Letter.requireName(kind);
      body = payloads.encode(message, Courier.BODY_BYTES_MAX);
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(kind, e));
    }
    return sends.send(member, MessageBus.nanos(timeout), new Item(0, kind, body));
  }
}
