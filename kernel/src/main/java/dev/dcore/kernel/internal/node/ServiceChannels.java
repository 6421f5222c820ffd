package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.Envelope;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Receiver;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntBiFunction;

/// Connects the channels of a node's services to its [FrameRouter], directly or through
/// [Envelope]s.
final class ServiceChannels {
  private record Enveloped<M>(MessageTable<M> table, Carrier carrier, Receiver<M> receiver) {
    void receive(NodeId sender, Envelope envelope) throws MalformedFrame {
      receiver.receive(sender, envelope.open(table));
    }
  }

  private final FrameRouter router;
  private final List<MessageTable<?>> tables = new ArrayList<>();
  private final Map<Long, Enveloped<?>> enveloped = new TreeMap<>();
  private final Map<Carrier, FrameRouter.Family<Envelope>> envelopes = new EnumMap<>(Carrier.class);

  ServiceChannels(FrameRouter router) {
    this.router = router;
  }

  /// Opens a channel.
  ///
  /// @return the function that sends a message, with the result of [FrameRouter#send]
  /// @throws IllegalArgumentException if one of the codes is reserved
  <M> ToIntBiFunction<Address, M> open(
      MessageTable<M> table, Carrier carrier, Receiver<M> receiver) {
    for (int code = 0; code < Channel.CODE_MIN; code++) {
      if (table.knows(code)) {
        throw new IllegalArgumentException(
            "message code " + code + " is reserved for the node: a service's codes are 128 to 255");
      }
    }
    long id = Envelope.channelOf(table, tables);
    tables.add(table);
    if (id == Envelope.BARE) {
      FrameRouter.Family<M> family =
          route(table, carrier, (frame, _, message) -> receiver.receive(frame.sender(), message));
      return (to, message) -> router.send(to, family, message);
    }
    enveloped.put(id, new Enveloped<>(table, carrier, receiver));
    FrameRouter.Family<Envelope> family = envelopes.computeIfAbsent(carrier, this::routeEnvelopes);
    return (to, message) -> router.send(to, family, Envelope.of(id, table, message));
  }

  private FrameRouter.Family<Envelope> routeEnvelopes(Carrier carrier) {
    return route(
        carrier == Carrier.DATAGRAM ? Envelope.DATAGRAMS : Envelope.STREAMS,
        carrier,
        (frame, _, envelope) -> {
          Enveloped<?> channel = enveloped.get(envelope.channel());
          if (channel == null || channel.carrier != carrier) {
            throw new MalformedFrame("no service of this node has the message's channel");
          }
          channel.receive(frame.sender(), envelope);
        });
  }

  private <M> FrameRouter.Family<M> route(
      MessageTable<M> table, Carrier carrier, FrameRouter.Receiver<M> receiver) {
    FrameRouter.Family<M> family =
        new FrameRouter.Family<>(table, _ -> carrier == Carrier.DATAGRAM, _ -> true, receiver);
    router.add(family);
    return family;
  }
}
