package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.loop.SeedSources;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.security.ThisMachine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Computes defaults for the agent options that differ between machines. This lets all machines
/// share one configuration file.
final class MachineDefaults {
  private MachineDefaults() {}

  /// Returns the default agent name: the name in the agent's certificate, or else the host name.
  /// The certificate takes priority because a recreated container keeps its volume but gets a new
  /// host name.
  static String name(Path directory) throws CommandFailed {
    Path credentials = directory.resolve(Credentials.DIRECTORY);
    if (Credentials.areIn(credentials)) {
      try {
        // A certificate without a cluster label does not provide a default name.
        Peer certified = Credentials.load(credentials).node();
        if (!certified.cluster().isEmpty()) {
          return certified.name();
        }
      } catch (IOException e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      }
    }
    return ThisMachine.name()
        .orElseThrow(() -> CommandFailed.usage("this machine has no host name: add --name"));
  }

  /// Returns the default address to advertise, which is the seed that refers to this agent. Seeds
  /// are matched by IP address first, and then by host name. The fallback is needed because many
  /// systems resolve their own name to a loopback address.
  ///
  /// @param port the port that the agent binds
  /// @return the matching seed, or empty unless exactly one seed matches
  static Optional<String> advertise(List<String> seeds, int port) {
    return byAddress(seeds, port, ThisMachine.addresses())
        .or(() -> ThisMachine.name().flatMap(name -> byName(seeds, port, name)));
  }

  /// Returns the seed with this host name and port, if there is exactly one.
  ///
  /// @param name the host name of this machine; a seed also matches if it appends a domain
  static Optional<String> byName(List<String> seeds, int port, String name) {
    String hostPrefix = name.toLowerCase(Locale.ROOT) + ".";
    return uniqueMatch(
        seeds.stream()
            .map(Address::parse)
            .filter(each -> each.port() == port && !hostPrefix.equals("localhost."))
            .filter(each -> (each.host().toLowerCase(Locale.ROOT) + ".").startsWith(hostPrefix)));
  }

  /// Returns the seed address that belongs to this machine and has this port, if there is exactly
  /// one.
  ///
  /// @param local the addresses of this machine
  static Optional<String> byAddress(List<String> seeds, int port, List<InetAddress> local) {
    List<Address> resolved = new ArrayList<>();
    for (String seed : seeds) {
      try {
        resolved.addAll(SeedSources.resolve(Address.parse(seed)));
      } catch (UnknownHostException _) {
        // Skip this seed. Its machine may not have been created yet.
      }
    }
    return uniqueMatch(
        resolved.stream().filter(each -> each.port() == port && local.contains(literal(each))));
  }

  private static Optional<String> uniqueMatch(Stream<Address> candidates) {
    List<Address> matches = candidates.distinct().toList();
    return matches.size() == 1 ? Optional.of(matches.getFirst().toString()) : Optional.empty();
  }

  private static InetAddress literal(Address address) {
    return InetAddress.ofLiteral(address.host());
  }
}
