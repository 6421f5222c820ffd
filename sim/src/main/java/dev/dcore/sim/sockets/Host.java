package dev.dcore.sim.sockets;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// A name, an address, a loopback interface and a range of ports. Each machine of a process has its
/// own. `main` and the nodes of a `LocalCluster` share one, as they do in a real JVM.
public final class Host {
  final String name;
  final InetAddress address;

  /// Its index in the network; [IpNetwork#OUTSIDE] for the shared one.
  final int machine;

  final TcpPorts tcpPorts = new TcpPorts();
  final List<UdpSocket> udpSockets = new ArrayList<>();

  /// @param number from 1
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
      throw new IllegalStateException("four bytes are an address", e);
    }
  }

  public InetAddress address() {
    return address;
  }

  /// Its system forgets the connections of earlier processes.
  public void onPowerLoss() {
    tcpPorts.onPowerLoss();
  }

  boolean isShared() {
    return machine == IpNetwork.OUTSIDE;
  }

  boolean has(InetAddress some) {
    return some.isLoopbackAddress() || some.isAnyLocalAddress() || some.equals(address);
  }

  /// The address from which it reaches that one.
  InetAddress sourceFor(InetAddress peer) {
    return peer.isLoopbackAddress() ? InetAddress.getLoopbackAddress() : address;
  }
}
