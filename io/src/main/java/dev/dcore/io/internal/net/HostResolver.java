package dev.dcore.io.internal.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Resolves and caches host names without blocking the event loop. An IP literal is parsed at once,
/// and a name goes to the system's resolver on a separate thread. Confined to the loop.
final class HostResolver {
  /// The size of the cache, which evicts the least recently used host.
  private static final int HOSTS_MAX = 4_096;

  /// Maximum number of concurrent lookups. Beyond that, a new name is reported as unknown.
  private static final int LOOKUPS_MAX = 32;

  /// How long an address is cached. The old address stays in use while it is refreshed.
  private static final Duration TTL = Duration.ofSeconds(30);

  /// How long a failed lookup is cached.
  private static final Duration NEGATIVE_TTL = Duration.ofSeconds(1);

  private static final class Host {
    private final List<Consumer<@Nullable InetAddress>> waiting = new ArrayList<>();
    private @Nullable InetAddress address;
    private boolean literal;
    private boolean lookedUp;
    private long lastLookupNanos;
    private boolean lookingUp;

    private boolean isFresh() {
      Duration ttl = address == null ? NEGATIVE_TTL : TTL;
      return literal || (lookedUp && System.nanoTime() - lastLookupNanos < ttl.toNanos());
    }
  }

  private final LoopThread thread;
  private final LinkedHashMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);
  private int lookups;

  HostResolver(LoopThread thread) {
    this.thread = thread;
  }

  /// Returns the cached address, or starts a lookup and returns null.
  @Nullable InetAddress known(String host) {
    return host(host).address;
  }

  /// Resolves a host name asynchronously.
  ///
  /// @param callback a function that receives the address, or null if the name is unknown. It is
  ///   called immediately if the result is cached, and otherwise after the lookup
  void resolve(String host, Consumer<@Nullable InetAddress> callback) {
    Host entry = host(host);
    if (entry.address != null || !entry.lookingUp) {
      callback.accept(entry.address);
    } else {
      entry.waiting.add(callback);
    }
  }

  /// Returns a host's cache entry, and starts a lookup if it is new or stale.
  private Host host(String host) {
    Host entry = hosts.get(host);
    if (entry == null) {
      entry = new Host();
      entry.address = literal(host);
      entry.literal = entry.address != null;
      hosts.put(host, entry);
      evictIfFull();
    }
    if (!entry.isFresh() && !entry.lookingUp) {
      lookUp(host, entry);
    }
    return entry;
  }

  /// Parses an IP literal, or returns null if the host is not one. Also returns null if an IPv6
  /// literal is scoped to a network interface that does not exist. Such a literal is then looked up
  /// like a name, so it resolves once the interface appears.
  static @Nullable InetAddress literal(String host) {
    if (!NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host)) {
      return null;
    }
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void lookUp(String host, Host entry) {
    if (lookups >= LOOKUPS_MAX) {
      return;
    }
    lookups++;
    entry.lookingUp = true;
    Thread.ofPlatform().daemon().name("dcore-lookup").start(() -> runBlockingLookup(host, entry));
  }

  private void runBlockingLookup(String host, Host entry) {
    InetAddress found = find(host);
    // Hand the result back to the event loop.
    thread.later(() -> onLookupDone(entry, found));
  }

  private static @Nullable InetAddress find(String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException | IllegalArgumentException e) {
      return null;
    }
  }

  private void onLookupDone(Host entry, @Nullable InetAddress found) {
    lookups--;
    entry.lookingUp = false;
    if (found != null) {
      entry.address = found;
    }
    entry.lookedUp = true;
    entry.lastLookupNanos = System.nanoTime();
    List<Consumer<@Nullable InetAddress>> waiting = List.copyOf(entry.waiting);
    entry.waiting.clear();
    waiting.forEach(callback -> callback.accept(entry.address));
  }

  private void evictIfFull() {
    if (hosts.size() > HOSTS_MAX) {
      hosts.pollFirstEntry();
    }
  }
}
