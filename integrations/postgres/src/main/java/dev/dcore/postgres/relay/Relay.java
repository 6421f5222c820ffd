package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Backend;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// The simulated process that stands in for a PostgreSQL server. Its single thread relays bytes
/// between simulated clients and real PostgreSQL backend processes. The sessions take turns, so
/// only one [Session] runs at a time. A runnable session gets its turn after a random delay, which
/// means that the simulation's seed decides every race between sessions.
///
/// TERM causes PostgreSQL's fast shutdown, as stopping its container or systemd unit does.
final class Relay {
  private static final int BACKLOG = 200;
  private static final int SIGTERM = 15;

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

  private final Semaphore stopped = new Semaphore(0);
  private volatile boolean stopping;

  Relay(Database database) throws IOException {
    this.database = database;
  }

  void run() throws IOException {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(this::onTerm, "fast shutdown"));
    } catch (IllegalStateException _) {
      return; // TERM has arrived already.
    }
    database.recover();
    ServerSocketChannel listener = ServerSocketChannel.open();
    listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    listener.bind(new InetSocketAddress(Database.PORT), BACKLOG);
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    while (!stopping) {
      step(listener, Long.MAX_VALUE);
    }
    sessions.values().forEach(each -> each.onSignal(SIGTERM));
    while (sessions.values().stream().anyMatch(Session::hasBackend)) {
      step(listener, Long.MAX_VALUE);
    }
    long endMicros = nowMicros() + database.drawTransitionNanos() / 1_000;
    while (nowMicros() < endMicros) {
      step(listener, endMicros);
    }
    database.shutDown();
    stopped.release();
  }

  private void onTerm() {
    stopping = true;
    selector.wakeup();
    stopped.acquireUninterruptibly();
  }

  /// Runs the next turn, or waits for it until the limit. It serves the sockets in both cases, or a
  /// busy backend could not be cancelled.
  private void step(ServerSocketChannel listener, long limitMicros) throws IOException {
    long nowMicros = nowMicros();
    Session next = null;
    for (Session each : sessions.values()) {
      each.schedule(nowMicros);
      next = next == null || each.dueMicros() < next.dueMicros() ? each : next;
    }
    if (next != null && next.dueMicros() <= nowMicros) {
      next.takeTurn();
      for (Session each : sessions.values()) {
        each.afterTurnOf(next);
      }
      selector.selectNow();
    } else {
      await(next == null ? limitMicros : Math.min(limitMicros, next.dueMicros()));
    }
    accept(listener);
    sessions.values().forEach(each -> each.client.transfer(selector.selectedKeys()));
    selector.selectedKeys().clear();
    sessions.values().removeIf(Session::hasEnded);
  }

  /// Returns why the server rejects new sessions, if it does.
  Optional<String> rejection() {
    if (stopping) {
      return Optional.of("the database system is shutting down");
    }
    return database.isStartingUp()
        ? Optional.of("the database system is starting up")
        : Optional.empty();
  }

  /// Lets the time of a backend's work pass. Nothing else runs meanwhile, so nobody sees a
  /// timestamp from the future.
  void spend(long micros) {
    long endNanos = System.nanoTime() + micros * 1_000;
    for (long left = micros * 1_000; left > 0; left = endNanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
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
      Session session = new Session(database, new Client(socket, selector), this);
      sessions.put(session.pid, session);
    }
  }

  @Nullable Session session(int pid) {
    return sessions.get(pid);
  }

  void deliver(Backend.Signal signal) {
    Session target = sessions.get(signal.pid());
    if (target != null) {
      target.onSignal(signal.number());
    }
  }

  long nowMicros() {
    return (System.nanoTime() - originNanos) / 1_000;
  }
}
