package dev.dcore.sim.sockets;

import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A UDP socket. Its datagrams can be lost, duplicated and reordered. All hosts are on one link, so
/// a multicast reaches every socket that has joined its group.
final class UdpSocket extends SimSocket {
  private static final int DATAGRAM_BYTES_MAX = 65_507;

  /// Linux's default receive buffer. Each datagram uses [#OVERHEAD_BYTES] of it, plus its payload.
  private static final int BUFFER_BYTES = 212_992;

  private static final int OVERHEAD_BYTES = 768;

  record Datagram(InetSocketAddress from, byte[] bytes) {}

  private final IpNetwork network;

  /// The simulated process that this socket belongs to.
  private final Home home;

  private final Deque<Datagram> received = new ArrayDeque<>();
  private final List<InetAddress> groups = new ArrayList<>();
  private @Nullable InetSocketAddress address;
  private @Nullable InetSocketAddress peer;
  private int receivedBytes;
  private boolean unreachable;
  int multicastInterface;

  UdpSocket(SimTcp owner, Home home) {
    super(owner, new SocketOptions());
    this.network = owner.network();
    this.home = home;
  }

  @Override
  void bind(InetSocketAddress requested) throws IOException {
    owner.requireRunning();
    // Find a free address: one that conflicts with no other UDP socket on this host.
    List<UdpSocket> others = owner.host().udpSockets;
    address =
        network.findFreeAddress(
            owner.host(),
            requested,
            at ->
                others.stream()
                    .anyMatch(
                        other -> other.binding().conflictsWith(Binding.of(at, options), false)));
    others.add(this);
  }

  private Binding binding() {
    return Binding.of(address == null ? local() : address, options);
  }

  /// Sets the socket's peer. Nothing is sent, and any address is accepted, because programs often
  /// connect a UDP socket only to learn their own local address.
  @Override
  int connect(InetSocketAddress to) {
    peer = to;
    // As in the JDK's native connect, 1 means connected.
    return 1;
  }

  void disconnect() {
    peer = null;
  }

  void join(InetAddress group) {
    groups.add(group);
  }

  void leave(InetAddress group) {
    groups.remove(group);
  }

  @Override
  int write(byte[] bytes) throws IOException {
    if (peer == null) {
      throw new SocketException("Destination address required");
    }
    reportUnreachable();
    return send(bytes, peer);
  }

  int send(byte[] bytes, InetSocketAddress to) throws IOException {
    owner.requireRunning();
    if (bytes.length > DATAGRAM_BYTES_MAX) {
      throw new SocketException("Message too long");
    }
    Order.release(Order.NETWORK);
    Home.onEmitted("sends", bytes, 0, bytes.length);
    var datagram = new Datagram(sourceFor(to), bytes);
    Host host = network.route(owner.host(), to.getAddress());
    if (isMulticastOrBroadcast(to.getAddress())) {
      List.copyOf(network.hosts()).forEach(each -> send(datagram, each, to));
    } else if (host != null) {
      send(datagram, host, to);
    } else {
      SimTcp.onUnknownHost(home, "sends a datagram to " + to.getHostString());
      throw new SocketException("Network is unreachable");
    }
    return bytes.length;
  }

  private static boolean isMulticastOrBroadcast(InetAddress to) {
    // An address that ends in 255, which is -1 as a signed byte, counts as a broadcast.
    return to.isMulticastAddress() || to.getAddress()[to.getAddress().length - 1] == -1;
  }

  private InetSocketAddress sourceFor(InetSocketAddress to) {
    InetSocketAddress localAddress = address == null ? local() : address;
    return localAddress.getAddress().isAnyLocalAddress()
            || localAddress.getAddress().isMulticastAddress()
        ? new InetSocketAddress(owner.host().sourceFor(to.getAddress()), localAddress.getPort())
        : localAddress;
  }

  private void send(Datagram datagram, Host host, InetSocketAddress to) {
    int from = owner.machine();
    long sentNanos = network.queue().nowNanos();
    var text =
        PacketText.of("datagram of " + datagram.bytes.length + " bytes, port " + to.getPort());
    if (network.isFormer(to.getAddress())
        || !network.passes(from, host.machine, false)
        || network.loses(from, host.machine)
        || network.overflows(from)) {
      network.report(from, host.machine, sentNanos, true, text);
      return;
    }
    for (int copies = network.duplicates() ? 2 : 1; copies > 0; copies--) {
      Runnable arrive =
          () -> {
            if (deliver(datagram, host, to)) {
              network.report(from, host.machine, sentNanos, false, text);
            }
          };
      long delay = network.delayNanos(from, host.machine, datagram.bytes.length);
      network.queue().in(delay + network.reorderNanos(), arrive);
    }
  }

  private boolean deliver(Datagram datagram, Host host, InetSocketAddress to) {
    List<UdpSocket> receivers =
        host.udpSockets.stream().filter(each -> each.accepts(datagram, to, this)).toList();
    if (receivers.isEmpty() && host.equals(owner.host()) && askNameServer(datagram, to)) {
      return true;
    }
    if (receivers.isEmpty() && to.equals(peer) && network.hasPower(host.machine)) {
      unreachable = !isMulticastOrBroadcast(to.getAddress());
      onChange();
    }
    (isMulticastOrBroadcast(to.getAddress()) || receivers.isEmpty()
            ? receivers
            : List.of(Binding.receiver(receivers, UdpSocket::binding, datagram.from)))
        .forEach(each -> each.onDatagram(datagram));
    return !receivers.isEmpty();
  }

  /// Passes a DNS query to the host's built-in name server, and returns whether it was accepted.
  /// Called only if no program's socket receives the datagram.
  private boolean askNameServer(Datagram query, InetSocketAddress server) {
    return server.getPort() == NameService.PORT
        && network.names().serve(owner.host(), query.bytes, reply -> onAnswer(server, reply));
  }

  private void onAnswer(InetSocketAddress server, byte[] reply) {
    if (owner.host().udpSockets.contains(this)) {
      onDatagram(new Datagram(server, reply));
    }
  }

  private boolean accepts(Datagram datagram, InetSocketAddress to, UdpSocket sender) {
    InetSocketAddress localAddress = address;
    if (localAddress == null
        || localAddress.getPort() != to.getPort()
        || (peer != null && !peer.equals(datagram.from))) {
      return false;
    }
    if (to.getAddress().isMulticastAddress()) {
      return groups.contains(to.getAddress())
          && (!owner.host().equals(sender.owner.host())
              || sender.options.isOn("IP_MULTICAST_LOOP"));
    }
    return localAddress.getAddress().isAnyLocalAddress() || localAddress.equals(to);
  }

  private void onDatagram(Datagram datagram) {
    if (receivedBytes < options.bufferBytes("SO_RCVBUF", BUFFER_BYTES)) {
      receivedBytes += datagram.bytes.length + OVERHEAD_BYTES;
      network.onReceived(owner.machine(), datagram.bytes.length);
      received.add(datagram);
      onChange();
    }
  }

  /// Returns the next datagram, or null if none has arrived.
  @Nullable Datagram receive() throws PortUnreachableException {
    reportUnreachable();
    Order.acquire(Order.NETWORK);
    Datagram next = received.poll();
    receivedBytes -= next == null ? 0 : next.bytes.length + OVERHEAD_BYTES;
    return next;
  }

  private void reportUnreachable() throws PortUnreachableException {
    if (unreachable) {
      unreachable = false;
      throw new PortUnreachableException();
    }
  }

  @Override
  byte @Nullable [] read(int maxBytes) throws IOException {
    Datagram next = receive();
    return next == null ? null : Arrays.copyOf(next.bytes, Math.min(maxBytes, next.bytes.length));
  }

  @Override
  int ready() {
    return OP_WRITE | (received.isEmpty() && !unreachable ? 0 : OP_READ);
  }

  @Override
  @Nullable InetSocketAddress bound() {
    return address == null || peer == null ? address : sourceFor(peer);
  }

  @Override
  void close() {
    owner.host().udpSockets.remove(this);
    received.clear();
  }
}
