package dev.dcore.sim.sockets;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// A simulated IP host, with its name, address, loopback interface and ports. Each machine that
/// runs a process is a separate host. The test's `main` and the nodes of a `LocalCluster` share one
/// host, as they do in a real JVM.
public final class Host {
  final String name;
  final InetAddress address;

  /// The machine's index in the network; [IpNetwork#OUTSIDE] for the shared host.
  final int machine;

  final TcpPorts tcpPorts = new TcpPorts();
  final List<UdpSocket> udpSockets = new ArrayList<>();

  /// Creates a host without any sockets.
  ///
  /// @param number the host's number, starting at 1. Host 1 gets the address 10.0.0.1, and each
  ///   block of 254 hosts uses the next /24 subnet
  Host(String name, int number, int machine) {
    this.name = name;
    this.address =
        address(name, (10 << 24) | (((number - 1) / 254) << 8) | ((number - 1) % 254 + 1));
    this.machine = machine;
  }

  static InetAddress address(String name, int bits) {
    byte[] bytes = {(byte) (bits >> 24), (byte) (bits >> 16), (byte) (bits >> 8), (byte) bits};
    try {
      return name.isEmpty()
          ? InetAddress.getByAddress(bytes)
          : InetAddress.getByAddress(name, bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the JDK rejected a valid IPv4 address", e);
    }
  }

  public InetAddress address() {
    return address;
  }

  /// Forgets the connections in TIME_WAIT.
  public void onPowerLoss() {
    tcpPorts.onPowerLoss();
  }

  /// Whether this is the host that the test shares with the nodes of a `LocalCluster`.
  boolean isShared() {
    return machine == IpNetwork.OUTSIDE;
  }

  boolean has(InetAddress candidate) {
    return candidate.isLoopbackAddress()
        || candidate.isAnyLocalAddress()
        || candidate.equals(address);
  }

  /// Returns the source address for packets to this peer.
  InetAddress sourceFor(InetAddress peer) {
    return peer.isLoopbackAddress() ? InetAddress.getLoopbackAddress() : address;
  }
}
