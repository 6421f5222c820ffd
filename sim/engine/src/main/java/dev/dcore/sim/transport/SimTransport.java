package dev.dcore.sim.transport;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.transport.Address;
import java.util.LinkedHashMap;
import java.util.Map;

/// A node's [Transport] on the [SimNetwork]. A new instance is created each time the node's process
/// starts.
final class SimTransport implements Transport {
  /// Independent random streams that decide the loss, duplication, reordering and jitter of this
  /// node's outgoing traffic.
  record Draws(Choice loss, Choice duplication, Choice reordering, Choice jitter) {}

  private final SimNetwork network;
  private final Endpoint self;
  private final Hosts.Host host;
  private final Draws draws;
  private final Map<Address, SimStream> outgoing = new LinkedHashMap<>();

  /// The separate streams that [#sendData] uses.
  private final Map<Address, SimStream> data = new LinkedHashMap<>();

  SimTransport(SimNetwork network, Endpoint self, Hosts.Host host, Choices choices) {
    this.network = network;
    this.host = host;
    this.self = self;
    this.draws =
        new Draws(
            choices.choice("datagram-lost"),
            choices.choice("datagram-duplicated"),
            choices.choice("datagram-held-back"),
            choices.choice("jitter"));
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    network.datagram(self, host, to, frame, draws);
  }

  @Override
  public void sendStream(Address to, long ticket, byte[] frame) {
    stream(outgoing, to).send(ticket, frame);
  }

  @Override
  public void sendData(Address to, long ticket, byte[] frame) {
    stream(data, to).send(ticket, frame);
  }

  private SimStream stream(Map<Address, SimStream> streams, Address to) {
    SimStream open = streams.get(to);
    if (open == null) {
      open = new SimStream(network, self, to, draws, closed -> streams.remove(to, closed));
      streams.put(to, open);
    }
    return open;
  }

  @Override
  public void consumed(long inboundStream, int bytes) {
    SimStream stream = network.stream(inboundStream);
    if (stream != null) {
      stream.consumed(bytes);
    }
  }
}
