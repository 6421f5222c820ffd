package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Backend;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;

/// The simulated process that stands in for a PostgreSQL server. Its single thread relays bytes
/// between simulated clients and real PostgreSQL backend processes. The sessions take turns, so
/// only one [Session] runs at a time. A runnable session gets its turn after a random delay, which
/// means that the simulation's seed decides every race between sessions.
final class Relay {
  private static final int BACKLOG = 200;

  // TCP keepalive settings that detect a dead client in 30 seconds. With Linux's defaults, a client
  // that has lost power would keep its locks for two hours.
  private static final int KEEPALIVE_IDLE_SECONDS = 15;
  private static final int KEEPALIVE_INTERVAL_SECONDS = 5;
  private static final int KEEPALIVE_PROBES = 3;

  private final Database database;
  private final Selector selector = Selector.open();

  /// Maps each backend's simulated process id to its session.
  private final Map<Integer, Session> sessions = new TreeMap<>();

  /// The zero point of the backends' monotonic clock. It lies one second before this relay was
  /// created, because PostgreSQL treats a time of 0 as unset.
  private final long originNanos = System.nanoTime() - 1_000_000_000;

  Relay(Database database) throws IOException {
    this.database = database;
  }

  void run() throws IOException {
    Instant now = Instant.now();
    var _ =
        database.realServer.call(
            () -> {
              database.cluster().restart(now);
              return true;
            });
    ServerSocketChannel listener = ServerSocketChannel.open();
    listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    listener.bind(new InetSocketAddress(Database.PORT), BACKLOG);
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    while (true) {
      Session next = null;
      for (Session each : sessions.values()) {
        each.schedule(nowMicros());
        next = next == null || each.dueMicros() < next.dueMicros() ? each : next;
      }
      if (next != null && next.dueMicros() <= nowMicros()) {
        next.takeTurn(nowMicros());
      } else {
        await(next == null ? Long.MAX_VALUE : next.dueMicros());
        accept(listener);
        sessions.values().forEach(each -> each.client.transfer(selector.selectedKeys()));
        selector.selectedKeys().clear();
      }
      sessions.values().removeIf(Session::hasEnded);
    }
  }

  private void await(long dueMicros) throws IOException {
    long micros = dueMicros - nowMicros();
    if (micros >= 1_000) {
      selector.select(dueMicros == Long.MAX_VALUE ? 0 : micros / 1_000);
    } else {
      LockSupport.parkNanos(micros * 1_000);
      selector.selectNow();
    }
  }

  private void accept(ServerSocketChannel listener) throws IOException {
    for (SocketChannel socket = listener.accept(); socket != null; socket = listener.accept()) {
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_INTERVAL_SECONDS);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
      socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      Session session = new Session(database, new Client(socket, selector), this::deliver);
      sessions.put(session.pid, session);
    }
  }

  private void deliver(Backend.Signal signal) {
    Session target = sessions.get(signal.pid());
    if (target != null) {
      target.onSignal(signal.number());
    }
  }

  private long nowMicros() {
    return (System.nanoTime() - originNanos) / 1_000;
  }
}
