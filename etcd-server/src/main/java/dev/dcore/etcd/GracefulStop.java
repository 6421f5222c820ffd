package dev.dcore.etcd;

import dev.dcore.node.etcd.EtcdService;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/// Drains a [Port] that has stopped accepting connections, so that its clients move to other
/// members before the node stops. Confined to the port's event loop.
///
/// Rejecting a call would make it fail for good, because etcd's Go client never retries a write
/// that a server may have received, whatever the error. Instead, clients are [asked to
/// reconnect][Connection#retire], and every call that still arrives is served. The only calls that
/// are cut short are those that could last forever: streams, and waits for locks and elections.
final class GracefulStop implements Runnable {
  /// The grace period for short waits and streams to finish. The port also stays open this long
  /// after the last call. That gives HTTP/1.1 clients time to receive `Connection: close`, and all
  /// clients time to disconnect.
  private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private final Port port;
  private final EtcdService service;
  private final Collection<Connection> connections;
  private final Collection<Call> calls;
  private final long startNanos = System.nanoTime();
  private long lastBusyNanos = startNanos;

  /// Prepares to drain the port. `connections` and `calls` must be the port's own sets, not copies,
  /// so that each round sees the current state.
  GracefulStop(
      Port port, EtcdService service, Collection<Connection> connections, Collection<Call> calls) {
    this.port = port;
    this.service = service;
    this.connections = connections;
    this.calls = calls;
  }

  /// Runs one round of draining, and reschedules itself until the port can stop.
  @Override
  public void run() {
    long now = System.nanoTime();
    boolean graceExpired = now - startNanos >= GRACE_NANOS;
    // Send the HTTP/2 GOAWAY before ending any streams, so that a client does not reopen its stream
    // on the same connection.
    List.copyOf(connections).forEach(Connection::retire);
    List.copyOf(calls).forEach(each -> each.onStopping(graceExpired));
    if (graceExpired) {
      service.endWaits();
    }
    // The port is busy while a call is running or has unsent responses, or while a client has not
    // yet confirmed the GOAWAY.
    if (!calls.stream().allMatch(Call::isSettled)
        || connections.stream().anyMatch(Connection::awaitsConfirmation)) {
      lastBusyNanos = now;
    }
    if (connections.isEmpty() || now - lastBusyNanos >= GRACE_NANOS) {
      port.stop();
    } else {
      var _ = port.schedule(POLL_NANOS, this);
    }
  }
}
