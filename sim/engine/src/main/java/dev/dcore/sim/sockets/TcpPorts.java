package dev.dcore.sim.sockets;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the use of one simulated host's TCP ports: bound sockets, connections, and TIME_WAIT.
final class TcpPorts {
  private static final long TIME_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

  /// This host's endpoints of the connections that are still open.
  final Set<TcpEnd> ends = new LinkedHashSet<>();

  /// The sockets that are bound to each port. A socket is represented by its accept queue.
  ///
  /// Several machines can share one host, so a closed socket stays here until the port is bound
  /// again, to identify the machine that owned the port. A client is refused if that machine is
  /// reachable, and times out otherwise.
  private final Map<Integer, List<Backlog>> sockets = new TreeMap<>();

  private final Map<Binding, Long> timeWaitEndNanos = new LinkedHashMap<>();

  private List<Backlog> at(int port) {
    return sockets.getOrDefault(port, List.of());
  }

  void add(Backlog socket) {
    List<Backlog> all = sockets.computeIfAbsent(socket.address.getPort(), _ -> new ArrayList<>());
    all.removeIf(each -> !each.isBound());
    all.add(socket);
  }

  boolean isTaken(Binding requested, long nowNanos) {
    timeWaitEndNanos.values().removeIf(end -> end <= nowNanos);
    return at(requested.address().getPort()).stream()
            .anyMatch(each -> each.conflictsWith(requested))
        || ends.stream().anyMatch(each -> each.conflictsWith(requested))
        || timeWaitEndNanos.keySet().stream()
            .anyMatch(each -> each.conflictsWith(requested, false));
  }

  /// Whether no conflicting socket is listening. `SO_REUSEADDR` lets several sockets bind a port,
  /// but only one may listen.
  boolean mayListen(Backlog socket) {
    return at(socket.address.getPort()).stream()
        .noneMatch(
            each -> !each.equals(socket) && each.listens() && each.conflictsWith(socket.binding()));
  }

  void beginTimeWait(Binding binding, long nowNanos) {
    timeWaitEndNanos.put(binding, nowNanos + TIME_WAIT_NANOS);
  }

  void onPowerLoss() {
    timeWaitEndNanos.clear();
  }

  boolean wasEverBound(int port) {
    return sockets.containsKey(port);
  }

  boolean hasListener(int port) {
    return at(port).stream().anyMatch(Backlog::listens);
  }

  /// Returns the listener that should accept this client. If there is none, returns the socket that
  /// last bound the port, or null.
  @Nullable Backlog find(InetSocketAddress target, InetSocketAddress client) {
    List<Backlog> all = at(target.getPort());
    if (all.size() <= 1) {
      return all.isEmpty() ? null : all.getFirst();
    }
    List<Backlog> matching = all.stream().filter(each -> each.listensAt(target)).toList();
    return matching.isEmpty()
        ? all.getLast()
        : Binding.receiver(matching, Backlog::binding, client);
  }
}
