package dev.dcore.node.internal.messaging;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.service.Service;
import dev.dcore.node.Codec;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Provides a node with messaging between members. This object must be created before the node's
/// event loop, because the loop runs the protocols that [#services] returns.
public final class MessagingFeature implements Feature, Served {
  private final MessageBus bus;

  public MessagingFeature(NodeContext context, Codec codec) {
    this.bus = new MessageBus(context, new Payloads(codec));
  }

  public Messages messages() {
    return bus;
  }

  public Payloads payloads() {
    return bus.payloads();
  }

  @Override
  public CompletableFuture<List<Occupancy>> occupancy() {
    return bus.context().ask(new Courier.Measure());
  }

  @Override
  public void serve(Server server) {
    new MessagingRoutes(bus).serve(server);
  }

  /// Returns the kernel protocols for plain and for reliable messages.
  public List<Service.Factory> services() {
    return List.of(
        host -> new Messenger(host, bus.inbound()),
        host -> new Courier(host, bus.channels()::receive, waitingBytesMax()));
  }

  /// The limit for pending reliable messages: an eighth of the heap, but at least enough for a few
  /// minutes of traffic.
  private static long waitingBytesMax() {
    return Math.max(32L << 20, Platform.current().memoryMax() / 8);
  }
}
