package dev.dcore.sim.sockets;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The simulated DNS. It resolves the names of simulated hosts, both for the JDK and for libraries
/// that send DNS queries themselves. DNS faults apply only when a simulated process looks up a host
/// other than its own.
public final class NameService {
  static final int PORT = 53;

  /// The TTL of DNS answers, and the default TTL of the JDK's cache.
  static final int TTL_SECONDS = 30;

  /// A fault that fails or delays a machine's lookups until `endNanos`.
  public record Outage(boolean fails, long delayNanos, long endNanos) {}

  record Answer(InetAddress address, long atNanos) {}

  private static final Outage NONE = new Outage(false, 0, 0);

  private final IpNetwork network;
  private final Map<Integer, Outage> outages = new TreeMap<>();
  private final Waiters delayed = new Waiters();
  private IntConsumer beforeLookup = _ -> {};

  NameService(IpNetwork network) {
    this.network = network;
  }

  /// Sets a callback that runs just before a lookup, and may [#begin] an outage.
  ///
  /// @param action the callback, which receives the index of the machine that makes the lookup. It
  ///   is not called while that machine already has an outage
  public void beforeLookup(IntConsumer action) {
    beforeLookup = action;
  }

  public void begin(int machine, Outage outage) {
    outages.put(machine, outage);
  }

  /// Ends all outages.
  public void heal() {
    outages.clear();
    delayed.wake();
  }

  static String canonical(String hostName) {
    String name = hostName.toLowerCase(Locale.ROOT);
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  @Nullable InetAddress addressOf(String name) {
    for (Host host : network.hosts()) {
      if (host.name.equals(name)) {
        return host.address;
      }
    }
    return name.equals("localhost") ? InetAddress.getLoopbackAddress() : null;
  }

  private Outage outage(Host client, InetAddress address) {
    if (client.isShared() || client.has(address)) {
      return NONE;
    }
    if (outages.getOrDefault(client.machine, NONE).endNanos <= network.queue().nowNanos()) {
      outages.remove(client.machine);
      beforeLookup.accept(client.machine);
    }
    return outages.getOrDefault(client.machine, NONE);
  }

  /// Answers a lookup made through the JDK. A cached answer may be outdated, and any other may be
  /// delayed or failed by a DNS fault. Like `getaddrinfo`, this method blocks and ignores
  /// interrupts.
  ///
  /// @param address the name's current address
  InetAddress resolve(SimTcp process, String name, InetAddress address)
      throws UnknownHostException {
    Answer cached = process.addressCache.get(name);
    if (cached != null && network.queue().nowNanos() - cached.atNanos < cacheNanos()) {
      return cached.address;
    }
    Outage outage = outage(process.host(), address);
    if (outage.delayNanos > 0) {
      delayed.await(outage.delayNanos, false);
    }
    if (outage.fails) {
      throw new UnknownHostException(name + ": Temporary failure in name resolution");
    }
    process.addressCache.put(name, new Answer(address, network.queue().nowNanos()));
    return address;
  }

  private static long cacheNanos() {
    String configuredTtl = Security.getProperty("networkaddress.cache.ttl");
    int seconds =
        configuredTtl != null && configuredTtl.matches("-?\\d{1,9}")
            ? Integer.parseInt(configuredTtl)
            : Integer.getInteger("sun.net.inetaddr.ttl", TTL_SECONDS);
    return seconds < 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(seconds);
  }

  /// Answers a datagram, acting as the host's local name server. A query for an unknown name does
  /// not fail the run. Such queries are normal, because resolvers also try the name with each
  /// search domain appended.
  ///
  /// @return false if the datagram is not a DNS query
  boolean serve(Host client, byte[] datagram, Consumer<byte[]> reply) {
    DnsQuery query = DnsQuery.parse(datagram);
    if (query == null) {
      return false;
    }
    InetAddress address = addressOf(canonical(query.name()));
    if (address == null) {
      var text = new PacketText("a DNS query for " + query.name() + " (no such machine)", true);
      network.report(client.machine, client.machine, network.queue().nowNanos(), false, text);
      reply.accept(query.noSuchName());
    } else {
      Outage outage = outage(client, address);
      byte[] answer = outage.fails ? query.serverFailure() : query.answer(address);
      network.queue().in(outage.delayNanos, () -> reply.accept(answer));
    }
    return true;
  }
}
