package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.node.ReliableHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A node's reliable channels. A [Channel] exists only while it has a handler or handles messages,
/// so that a name that is no longer used takes no memory here. Thread-safe.
final class Channels {
  private final MessageBus bus;
  private final ReliableSends sends;
  private final Map<String, Channel> inUse = new HashMap<>();

  Channels(MessageBus bus) {
    this.bus = bus;
    this.sends = new ReliableSends(bus);
  }

  <M> Subscription on(String name, String kind, Class<M> type, ReliableHandler<? super M> handler) {
    Letter.requireName(kind);
    return WorkerGroup.open(() -> acquire(name).register(kind, type, handler));
  }

  CompletableFuture<Long> send(
      String name, String member, String kind, Object message, Duration timeout) {
    byte[] body;
    try {
      Letter.requireName(kind);
      body = bus.payloads().encode(message, Courier.BODY_BYTES_MAX);
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(kind, e));
    }
    return sends.send(name, member, MessageBus.nanos(timeout), new Item(0, kind, body));
  }

  /// Starts to handle a batch of messages. Called on the event loop.
  void receive(Courier.Arrival arrival) {
    ArrivalWork work = new ArrivalWork(bus, acquire(arrival.channel()), arrival);
    bus.scheduler()
        .execute(
            () -> {
              try {
                work.run();
              } finally {
                release(arrival.channel());
              }
            });
  }

  private synchronized Channel acquire(String name) {
    Channel channel =
        inUse.computeIfAbsent(
            name, _ -> new Channel(bus.context().orderlyStop(), () -> release(name)));
    channel.users++;
    return channel;
  }

  private synchronized void release(String name) {
    inUse.computeIfPresent(name, (_, channel) -> --channel.users == 0 ? null : channel);
  }
}
