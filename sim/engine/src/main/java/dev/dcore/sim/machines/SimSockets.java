package dev.dcore.sim.machines;

import dev.dcore.io.internal.net.Encryption;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.net.Way;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.Endpoint;
import dev.dcore.sim.transport.SimNetwork;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects a node's transport to the [SimNetwork], in place of real sockets.
final class SimSockets implements NodeTransport, Endpoint {
  private final SimNetwork network;
  private final SimProcess process;
  private final Loop loop;
  private final Address local;
  private Address advertised;
  private Consumer<TransportEvent> sink = _ -> {};
  private @Nullable Transport port;
  private int waitingDatagrams;
  private boolean closed;

  SimSockets(SimNetwork network, SimProcess process, Loop loop, Address local) {
    this.network = network;
    this.process = process;
    this.loop = loop;
    this.local = local;
    this.advertised = local;
  }

  @Override
  public Address local() {
    return local;
  }

  /// Does nothing, because simulated streams are not encrypted.
  @Override
  public void protect(Encryption encryption) {}

  @Override
  public void open(Address advertisedAddress, Consumer<TransportEvent> events, Refusals refusals) {
    if (!closed) {
      advertised = advertisedAddress;
      sink = events;
      port = network.open(this);
    }
  }

  /// Closes the transport. Peers receive a connection reset, unless the machine has lost power.
  @Override
  public void close() {
    // A machine that has lost power cannot reach any machine, not even itself.
    boolean resetsPeers = port != null && network.passes(index(), index());
    closed = true;
    port = null;
    sink = _ -> {}; // The network remembers this endpoint, and must not keep the node in memory.
    if (resetsPeers) {
      network.reset(this);
    }
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    if (port != null) {
      port.sendDatagram(to, frame);
    }
  }

  /// Sends a frame on a stream. `ticket` is the sender's own id for the frame.
  @Override
  public void send(Way way, long ticket, byte[] frame) {
    if (port != null && way.data()) {
      port.sendData(way.to(), ticket, frame);
    } else if (port != null) {
      port.sendStream(way.to(), ticket, frame);
    }
  }

  /// Reports that the node has processed received bytes, which frees space in the peer's flow
  /// control window.
  @Override
  public void consumed(long inboundStream, int bytes) {
    if (port != null) {
      port.consumed(inboundStream, bytes);
    }
  }

  @Override
  public Address address() {
    return advertised;
  }

  @Override
  public String label() {
    return process.name() + ":" + advertised.port();
  }

  @Override
  public int index() {
    return process.index();
  }

  @Override
  public boolean alive() {
    return !closed;
  }

  @Override
  public void receive(TransportEvent event) {
    int datagrams = event instanceof TransportEvent.DatagramReceived ? 1 : 0;
    if (waitingDatagrams + datagrams > SimNetwork.WAITING_DATAGRAMS_MAX) {
      return;
    }
    waitingDatagrams += datagrams;
    network.onReceived(index(), event);
    loop.later(
        () -> {
          waitingDatagrams -= datagrams;
          if (!closed) {
            sink.accept(event);
          }
        });
  }
}
