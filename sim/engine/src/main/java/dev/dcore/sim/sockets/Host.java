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
  InetAddress address;

  /// The machine's index in the network; [IpNetwork#OUTSIDE] for the shared host.
  final int machine;

  final TcpPorts tcpPorts = new TcpPorts();
  final List<UdpSocket> udpSockets = new ArrayList<>();

  /// Whether each restart gives the host a new address.
  private boolean moves;

  /// Whether a process has this host's address in its `/etc/hosts`.
  boolean isInHostsFile;

  /// Creates a host without any sockets.
  Host(String name, int number, int machine) {
    this.name = name;
    this.address = numbered(name, number);
    this.machine = machine;
  }

  /// Number 1 is the address 10.0.0.1, and each block of 254 numbers uses the next /24 subnet.
  static InetAddress numbered(String name, int number) {
    return address(name, (10 << 24) | (((number - 1) / 254) << 8) | ((number - 1) % 254 + 1));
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

  public void moveOnRestart() {
    if (isInHostsFile && !moves) {
      throw new IllegalStateException(
          "a process already has "
              + name
              + " in its /etc/hosts: call newAddressOnRestart as soon as the machine is created");
    }
    moves = true;
  }

  public boolean moves() {
    return moves;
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
