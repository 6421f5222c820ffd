package dev.dcore.node.agent;

import dev.dcore.io.internal.dns.DnsZone;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Node;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// The DNS zone that an agent serves:
///
/// ```text
/// NAME.service.dcore        the healthy instances of a service, in random order
/// TAG.NAME.service.dcore    only the instances with that tag
/// _NAME._tcp.service.dcore  the service in the notation of RFC 2782; also with `_udp`
/// NAME.node.dcore           a member
/// 7f000001.addr.dcore       an address, in hexadecimal digits, for the targets of SRV records
/// ```
///
/// If a name has subdomains but no records of its own, the answer is empty instead of `NXDOMAIN`.
/// Resolvers would conclude from `NXDOMAIN` that the subdomains do not exist either (RFC 8020).
final class ClusterZone implements DnsZone {
  private static final List<String> KINDS = List.of("service", "node", "addr", "ns");
  private static final List<String> PROTOCOLS = List.of("_tcp", "_udp");
  private static final Optional<List<Entry>> NO_RECORDS = Optional.of(List.of());

  /// How long a query waits for its service to be read. Resolvers give up after 5 seconds, and
  /// should receive `SERVFAIL` before then.
  private static final long OPEN_TIMEOUT_SECONDS = 3;

  private final Node node;

  ClusterZone(Node node) {
    this.node = node;
  }

  @Override
  public String domain() {
    return "dcore";
  }

  @Override
  public Optional<List<Entry>> find(String name) {
    if (name.isEmpty() || KINDS.contains(name)) {
      return NO_RECORDS;
    }
    int dot = name.lastIndexOf('.');
    String rest = name.substring(0, Math.max(0, dot));
    return switch (name.substring(dot + 1)) {
      case "service" -> service(rest);
      case "node" -> member(rest);
      case "addr" -> address(rest);
      default -> Optional.empty();
    };
  }

  private Optional<List<Entry>> service(String name) {
    if (name.startsWith("_")) {
      return findRfc2782Name(name);
    }
    int dot = name.lastIndexOf('.');
    return service(name.substring(dot + 1), name.substring(0, Math.max(0, dot)));
  }

  private Optional<List<Entry>> findRfc2782Name(String name) {
    int dot = name.indexOf('.');
    if (!PROTOCOLS.contains(name.substring(dot + 1))) {
      return Optional.empty();
    }
    return dot < 0 ? NO_RECORDS : service(name.substring(1, dot), "");
  }

  /// Returns the records of a service's healthy instances.
  ///
  /// @param tag the tag that the instances must have, or an empty string to accept all instances
  private Optional<List<Entry>> service(String service, String tag) {
    List<Instance> instances = instances(service);
    List<Instance> matching =
        new ArrayList<>(
            instances.stream().filter(each -> tag.isEmpty() || each.tags().contains(tag)).toList());
    if (matching.isEmpty()) {
      return emptyIfParent(tag, instances.stream().flatMap(each -> each.tags().stream()));
    }
    matching.removeIf(each -> !each.healthy());
    Collections.shuffle(matching);
    List<Entry> entries = new ArrayList<>();
    for (Instance each : matching) {
      InetAddress address = InetAddress.ofLiteral(each.address().host());
      String target = HexFormat.of().formatHex(address.getAddress()) + ".addr";
      entries.add(new Entry.Host(address));
      entries.add(new Entry.Server(each.address().port(), target, address));
      each.tags().forEach(text -> entries.add(new Entry.Text(text)));
    }
    return Optional.of(entries.stream().distinct().toList());
  }

  private List<Instance> instances(String service) {
    try {
      String name = Registration.service(service);
      FutureTask<List<Instance>> lookup = new FutureTask<>(() -> node.services().instances(name));
      Thread.ofVirtual().name("dcore-dns-catalogue").start(lookup);
      return lookup.get(OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (IllegalArgumentException _) {
      return List.of(); // No service can have this name.
    }
  }

  private Optional<List<Entry>> member(String name) {
    List<Member> present =
        node.members().stream().filter(each -> each.state().participates()).toList();
    for (Member each : present) {
      if (each.name().equalsIgnoreCase(name)) {
        try {
          return Optional.of(List.of(new Entry.Host(InetAddress.getByName(each.address().host()))));
        } catch (UnknownHostException _) {
          return NO_RECORDS;
        }
      }
    }
    return emptyIfParent(name, present.stream().map(Member::name));
  }

  /// Returns an empty list of records if any of `others` is a subdomain of `name`. Otherwise
  /// returns an empty `Optional`, which means that the name does not exist.
  private static Optional<List<Entry>> emptyIfParent(String name, Stream<String> others) {
    return others.anyMatch(each -> each.toLowerCase(Locale.ROOT).endsWith("." + name))
        ? NO_RECORDS
        : Optional.empty();
  }

  private static Optional<List<Entry>> address(String digits) {
    try {
      return Optional.of(
          List.of(new Entry.Host(InetAddress.getByAddress(HexFormat.of().parseHex(digits)))));
    } catch (IllegalArgumentException | UnknownHostException _) {
      return Optional.empty();
    }
  }
}
