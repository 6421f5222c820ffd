package dev.dcore.node.properties;

import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Derives a member's default address and name, so that all instances can share their properties.
final class ThisMachine {
  /// More instances than a developer runs on one machine.
  static final int LOOPBACK_PORTS_MAX = 16;

  private static final int PORT_MAX = 65_535;

  /// A member's name has at most 64 characters, including a suffix.
  private static final int HOST_NAME_LENGTH_MAX = 54;

  /// The machine's routing table.
  @FunctionalInterface
  interface Routes {
    /// Returns the address from which this machine reaches the peer.
    InetAddress sourceFor(InetSocketAddress peer) throws IOException;
  }

  private ThisMachine() {}

  /// Returns the addresses to try, in order. Only on loopback are there several, because there all
  /// instances share one host.
  static List<String> listenAddresses(List<Address> seeds, Routes routes) {
    List<InetSocketAddress> peers = resolve(seeds);
    try {
      if (peers.isEmpty()) {
        // A container's service name may resolve only once its instances are running.
        return List.of(text(InetAddress.getLocalHost(), seeds.getFirst().port()));
      }
      InetSocketAddress first = peers.getFirst();
      if (first.getAddress().isLoopbackAddress()) {
        return loopback(seeds, first);
      }
      for (InetSocketAddress peer : peers) {
        if (routes.sourceFor(peer).equals(peer.getAddress())) {
          return List.of(text(peer.getAddress(), peer.getPort()));
        }
      }
      return List.of(text(routes.sourceFor(first), first.getPort()));
    } catch (IOException e) {
      throw new Misconfigured(
          "This machine has no address that reaches dcore.seeds (" + e.getMessage() + ")",
          "correct dcore.seeds, or set dcore.bind",
          e);
    }
  }

  private static List<String> loopback(List<Address> seeds, InetSocketAddress first) {
    IntStream following = IntStream.rangeClosed(first.getPort(), PORT_MAX);
    return IntStream.concat(seeds.stream().mapToInt(Address::port), following)
        .distinct()
        .limit(LOOPBACK_PORTS_MAX)
        .mapToObj(port -> text(first.getAddress(), port))
        .toList();
  }

  private static List<InetSocketAddress> resolve(List<Address> seeds) {
    List<InetSocketAddress> peers = new ArrayList<>();
    for (Address seed : seeds) {
      try {
        for (InetAddress each : InetAddress.getAllByName(seed.host())) {
          peers.add(new InetSocketAddress(each, seed.port()));
        }
      } catch (UnknownHostException _) {
        // The node resolves the name again while it runs.
      }
    }
    return peers;
  }

  private static String text(InetAddress host, int port) {
    return new Address(host.getHostAddress(), port).toString();
  }

  /// The real [Routes]. Connecting a datagram socket sends nothing.
  static InetAddress sourceFor(InetSocketAddress peer) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(peer);
      return socket.getLocalAddress();
    }
  }

  /// Returns the host's name without its domain. Unlike an address, it survives the restart of a
  /// container that has a volume.
  static String hostName() {
    try {
      String name = InetAddress.getLocalHost().getHostName().replaceFirst("\\..*", "");
      return name.substring(0, Math.min(name.length(), HOST_NAME_LENGTH_MAX));
    } catch (UnknownHostException e) {
      throw new Misconfigured(
          "The name of this machine is unknown (" + e.getMessage() + ")", "set dcore.name", e);
    }
  }
}
