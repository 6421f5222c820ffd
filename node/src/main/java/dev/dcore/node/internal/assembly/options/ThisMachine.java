package dev.dcore.node.internal.assembly.options;

import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Derives a member's default address and name from the machine that it runs on, so that all
/// instances of an application can use identical configuration properties.
final class ThisMachine {
  /// Maximum number of loopback ports to try. A developer is unlikely to run more instances than
  /// this on one machine.
  static final int LOOPBACK_PORTS_MAX = 16;

  private static final int PORT_MAX = 65_535;

  /// Length to which the host name is truncated. It leaves room for a port suffix within the 64
  /// characters of a member's name.
  private static final int HOST_NAME_LENGTH_MAX = 54;

  /// The machine's routing table.
  @FunctionalInterface
  interface Routes {
    /// Returns the address from which this machine reaches the peer.
    InetAddress sourceFor(InetSocketAddress peer) throws IOException;
  }

  private ThisMachine() {}

  /// Returns the addresses to try to bind, in order. If the seeds are on loopback, all instances
  /// share this host, so several ports are returned. Otherwise the result is a single address.
  static List<String> listenAddresses(List<Address> seeds, Routes routes) {
    List<InetSocketAddress> peers = resolve(seeds);
    try {
      if (peers.isEmpty()) {
        // No seed resolves yet, so use this host's own address. A container's service name may
        // resolve only once its instances are running.
        return List.of(text(InetAddress.getLocalHost(), seeds.getFirst().port()));
      }
      InetSocketAddress first = peers.getFirst();
      if (first.getAddress().isLoopbackAddress()) {
        return loopback(seeds, first);
      }
      for (InetSocketAddress peer : peers) {
        // If this machine is itself a seed, listen on that seed's address and port.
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
        // Skip this seed for now. The running node will try to resolve it again.
      }
    }
    return peers;
  }

  private static String text(InetAddress host, int port) {
    return new Address(host.getHostAddress(), port).toString();
  }

  /// Implements [Routes] by connecting a datagram socket, which selects a source address without
  /// sending anything.
  static InetAddress sourceFor(InetSocketAddress peer) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(peer);
      return socket.getLocalAddress();
    }
  }

  /// Returns the host name without its domain. A new member is named after it.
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
