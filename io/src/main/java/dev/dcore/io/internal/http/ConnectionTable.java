package dev.dcore.io.internal.http;

import dev.dcore.io.internal.net.HandshakePace;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The open connections of one port. Confined to the port's event loop.
///
/// A connection is *idle* while closing it would harm nobody: the admin API's between two requests,
/// and etcd's until its client has authenticated. When connections or memory run out, the oldest
/// idle ones are closed, so short-lived or silent clients never lock others out.
///
/// A health probe cannot be told from other requests before its TLS handshake, so a few handshakes
/// from the hosts that have sent probes go first.
public final class ConnectionTable<C extends ClientConnection> {
  /// Enough for a supervisor and some load balancers.
  private static final int PROBERS_MAX = 8;

  /// A supervisor may run three kinds of probes at once.
  private static final int PREFERRED_HANDSHAKES_MAX = 3;

  private final int connectionsMax;
  private final int withoutMemoryMax;
  private final Set<C> connections = new LinkedHashSet<>();

  /// Oldest first.
  private final Set<C> idle = new LinkedHashSet<>();

  /// The hosts that have sent a probe, the latest last, and their preferred handshakes in progress.
  private final LinkedHashMap<@Nullable InetAddress, int[]> probers = new LinkedHashMap<>();

  private @Nullable HandshakePace pace;

  /// Creates an empty table.
  ///
  /// @param withoutMemoryMax how many new connections may wait for their first request while memory
  ///   is exhausted. Without this allowance, each would evict the previous one, which may be a
  ///   health probe, and no client would receive an error message
  public ConnectionTable(int connectionsMax, int withoutMemoryMax) {
    this.connectionsMax = connectionsMax;
    this.withoutMemoryMax = withoutMemoryMax;
  }

  /// Adds a connection that has just been accepted, after making room for it. It starts out idle.
  public void admit(C connection) {
    while (isFull() && evictOldest(_ -> true)) {
      // One eviction may not be enough. Rejected connections count until they close, so the count
      // can be above the limit.
    }
    while (!connection.memory().tryOpen()
        && evictOldest(each -> each.isUsed() || idle.size() >= withoutMemoryMax)) {
      // Keep evicting until there is memory for the new connection. Not every eviction frees any.
    }
    boolean withinLimit = !isFull();
    connections.add(connection);
    idle.add(connection);
    connection.begin(withinLimit); // Accept it even without memory: it may be a health probe.
  }

  private boolean isFull() {
    return connections.size() >= connectionsMax;
  }

  /// Closes the oldest eligible idle connection.
  ///
  /// @return false if there is none
  public boolean evictOldest(Predicate<C> eligible) {
    for (Iterator<C> each = idle.iterator(); each.hasNext(); ) {
      C oldest = each.next();
      if (eligible.test(oldest)) {
        each.remove();
        connections.remove(oldest);
        // Netty reports the close only later. Until then, the memory would still look taken, and
        // further connections would be evicted.
        oldest.memory().close();
        oldest.onEvicted();
        oldest.close();
        return true;
      }
    }
    return false;
  }

  /// Makes a connection the newest idle one.
  public void onIdle(C connection) {
    idle.remove(connection);
    idle.add(connection);
  }

  public void onBusy(C connection) {
    idle.remove(connection);
  }

  public void onClosed(C connection) {
    connection.memory().close();
    connection.cancelTimeout();
    connections.remove(connection);
    idle.remove(connection);
  }

  public int busyCount() {
    return connections.size() - idle.size();
  }

  public boolean anyMatch(Predicate<C> test) {
    return connections.stream().anyMatch(test);
  }

  /// Returns a copy, so that the caller may close connections while it iterates.
  public List<C> all() {
    return List.copyOf(connections);
  }

  /// Records that a connection has sent a health probe.
  public void onProbe(C connection) {
    InetAddress host = connection.client();
    probers.putLast(host, probers.getOrDefault(host, new int[1]));
    if (probers.size() > PROBERS_MAX) {
      probers.pollFirstEntry();
    }
  }

  /// Returns the handler that goes in front of a connection's TLS handler, and paces its handshake.
  public ChannelHandler pace(C connection, SslHandler tls) {
    if (pace == null) {
      pace = HandshakePace.ofClients(connection.channel().eventLoop());
    }
    int[] preferred = probers.get(connection.client());
    if (preferred == null || preferred[0] >= PREFERRED_HANDSHAKES_MAX) {
      return pace.until(tls.handshakeFuture());
    }
    preferred[0]++;
    return pace.firstUntil(tls.handshakeFuture().addListener(_ -> preferred[0]--));
  }
}
