package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The sockets of one simulated process, from its start to its end.
public final class SimTcp {
  /// Provides the sockets of a process. Every simulated process (`Home`) implements this interface.
  public interface Owner {
    SimTcp sockets();
  }

  private final IpNetwork network;
  private final int machine;
  private final Host host;
  private final List<Backlog> ports = new ArrayList<>();
  private boolean ended;
  private boolean lostPower;
  @Nullable SSLContext defaultTls;

  /// The process's address cache, by host name.
  final Map<String, NameService.Answer> addressCache = new TreeMap<>();

  /// Creates the network stack of a process that is starting.
  ///
  /// @param machine the machine's index in the network, or [IpNetwork#OUTSIDE]
  public SimTcp(IpNetwork network, int machine) {
    this.network = network;
    this.machine = machine;
    this.host = network.hostOf(machine);
  }

  /// Returns the sockets of the calling thread's process.
  static SimTcp of(Carrier carrier) {
    return ((Owner) carrier.home()).sockets();
  }

  /// Reports an attempt to reach a host outside the simulation, which by default fails the run. See
  /// [Home#onOutsideCall].
  static void onUnknownHost(Home caller, String action) {
    caller.onOutsideCall(
        action, "which is not a machine of this run: add it with Simulated.machine");
  }

  /// Returns the source address for a connection to the peer. Within a `LocalCluster` all addresses
  /// are local, so the peer's own address is used.
  InetAddress sourceFor(InetSocketAddress peer) {
    return host.isShared() && host.equals(network.route(host, peer.getAddress()))
        ? peer.getAddress()
        : host.sourceFor(peer.getAddress());
  }

  /// Returns an address that can be bound. If port 0 is requested, options such as `SO_REUSEADDR`
  /// are ignored, so that the chosen port is entirely unused.
  InetSocketAddress findFreeAddress(InetSocketAddress requested, SocketOptions options)
      throws BindException {
    SocketOptions sharing = requested.getPort() == 0 ? new SocketOptions() : options;
    return network.findFreeAddress(
        host,
        requested,
        address -> host.tcpPorts.isTaken(Binding.of(address, sharing), network.queue().nowNanos()));
  }

  Backlog bind(InetSocketAddress requested, SocketOptions options) throws IOException {
    requireRunning();
    Order.acquire(Order.NETWORK);
    Backlog port = new Backlog(this, findFreeAddress(requested, options), options);
    host.tcpPorts.add(port);
    ports.add(port);
    return port;
  }

  /// Whether the host accepts connections on this port.
  public boolean listensAt(int port) {
    return host.tcpPorts.hasListener(port);
  }

  /// Called when the process ends. Closes its sockets, or drops them silently after a power loss.
  public void end() {
    ended = true;
    lostPower = !network.hasPower(machine);
    List<TcpEnd> ends = host.tcpPorts.ends.stream().filter(end -> end.owner.equals(this)).toList();
    Consumer<TcpEnd> close = host.isShared() ? TcpEnd::close : TcpEnd::closeOrAbort;
    ends.forEach(lostPower ? TcpEnd::dropSilently : close);
    List.copyOf(ports).forEach(Backlog::unbind);
    host.udpSockets.removeIf(socket -> socket.owner.equals(this));
  }

  void requireRunning() throws SocketException {
    if (ended) {
      throw new SocketException("the process has ended");
    }
  }

  IpNetwork network() {
    return network;
  }

  int machine() {
    return machine;
  }

  boolean hasEnded() {
    return ended;
  }

  boolean hasLostPower() {
    return lostPower;
  }

  Host host() {
    return host;
  }

  void onUnbound(Backlog port) {
    ports.remove(port);
  }
}
