package dev.dcore.node.messaging;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.delivery.Item;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.ReliableHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.context.HandlerRun;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// The state that all handles of one reliable channel share: its handlers and its outgoing
/// messages. Thread-safe.
public final class Channel {
  /// The registration of one handler.
  final class Registration<M> {
    final Class<M> type;
    final ReliableHandler<? super M> handler;

    /// Tracks the handler's calls in progress, so that closing it can wait for them.
    final HandlerRun run;

    private Registration(String kind, Class<M> type, ReliableHandler<? super M> handler) {
      this.type = type;
      this.handler = handler;
      Subscription remove = () -> handlers.remove(kind, this);
      this.run = new HandlerRun(bus.context().orderlyStop(), remove::close, remove);
    }
  }

  final Map<String, Registration<?>> handlers = new ConcurrentHashMap<>();

  /// Guards the values that handlers store in the channel. A handler holds it from its first access
  /// until its writes are saved. It is a semaphore rather than a lock, because it may be acquired
  /// and released on different threads.
  final Semaphore stateLock = new Semaphore(1, true);

  private final MessageBus bus;
  private final ReliableSends sends;

  Channel(MessageBus bus, String name) {
    this.bus = bus;
    this.sends = new ReliableSends(bus, name);
  }

  public <M> Subscription on(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    Letter.requireName(kind);
    return WorkerGroup.open(() -> register(kind, type, handler));
  }

  private <M> HandlerRun register(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    var registration = new Registration<M>(kind, type, handler);
    if (handlers.putIfAbsent(kind, registration) != null) {
      throw new IllegalArgumentException("a handler for \"" + kind + "\" is already registered");
    }
    return registration.run;
  }

  public CompletableFuture<Long> send(
      String member, String kind, Object message, Duration timeout) {
    byte[] body;
    try {
      Letter.requireName(kind);
      body = bus.payloads().encode(message, Courier.BODY_BYTES_MAX);
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(kind, e));
    }
    return sends.send(member, MessageBus.nanos(timeout), new Item(0, kind, body));
  }
}
