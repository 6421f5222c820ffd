package dev.dcore.io.internal.loop;

import dev.dcore.kernel.transport.Address;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The sources of a node's *seeds*, the addresses through which it joins a cluster.
///
/// @param hosts addresses or host names, each with a port. A name stands for all its addresses, and
///   is resolved again while the node runs
/// @param files files with one `HOST:PORT` per line, which are reread while the node runs; `#`
///   starts a comment
/// @param names DNS names, each with a port. They are resolved again while the node runs, and each
///   resulting address is combined with that port to form a seed
public record SeedSources(List<Address> hosts, List<Path> files, List<Address> names) {
  public static final SeedSources NONE = new SeedSources(List.of(), List.of(), List.of());

  public SeedSources {
    hosts = List.copyOf(hosts);
    files = List.copyOf(files);
    names = List.copyOf(names);
  }

  /// Resolves a host and port to IP addresses. Blocks during a DNS lookup.
  public static List<Address> resolve(Address address) throws UnknownHostException {
    if (isLiteral(address)) {
      return List.of(address);
    }
    return resolve(address, InetAddress::getAllByName);
  }

  static List<Address> resolve(Address name, SeedWatch.Resolver resolver)
      throws UnknownHostException {
    List<Address> found = new ArrayList<>();
    for (InetAddress each : resolver.find(name.host())) {
      found.add(new Address(NetUtil.toAddressString(each), name.port()));
    }
    return found;
  }

  /// Returns the current seeds of all sources. Blocks while files are read and names are resolved.
  public List<Address> current() {
    List<Address> addresses = new ArrayList<>(literals());
    addresses.addAll(SeedWatch.poll(this, InetAddress::getAllByName).seeds());
    return addresses.stream().distinct().toList();
  }

  /// The hosts that are IP literals.
  List<Address> literals() {
    return hosts.stream().filter(SeedSources::isLiteral).toList();
  }

  /// The hosts and names that need a DNS lookup.
  List<Address> toResolve() {
    List<Address> addresses = new ArrayList<>(hosts);
    addresses.addAll(names);
    return addresses.stream().filter(each -> !isLiteral(each)).toList();
  }

  /// Whether the seeds can change, because they come from files or DNS.
  boolean isDynamic() {
    return !files.isEmpty() || !toResolve().isEmpty();
  }

  static boolean isLiteral(Address address) {
    return NetUtil.isValidIpV4Address(address.host()) || NetUtil.isValidIpV6Address(address.host());
  }
}
