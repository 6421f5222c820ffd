package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.errors.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/// A connection to ZooKeeper that opens a new session whenever its session expires. Thread-safe.
///
/// The session owns no ephemeral znodes, so only its watches are lost when it expires. The listener
/// is notified of every reconnection, so that it can set the watches again.
final class Connection implements AutoCloseable {
  /// The session timeout. The client switches servers after two thirds of this time without a
  /// response.
  private static final int SESSION_MILLIS = 6_000;

  private final Ensemble ensemble;
  private final Listener listener;

  /// The highest zxid (ZooKeeper transaction id) returned by this connection's writes.
  private final AtomicLong highestZxid = new AtomicLong();

  // The client of the current session. This field and those below are guarded by `this`.
  private @Nullable ZooKeeper client;

  /// The sequence number of the current session. It is used to ignore state changes of earlier
  /// sessions.
  private int currentSession;

  /// Whether any session has ever connected.
  private boolean everConnected;

  private boolean connected;
  private boolean closed;

  /// The callbacks of a connection.
  ///
  /// @param changed called with each event on a watched znode
  /// @param reconnected called after a reconnection, because events may have been missed in the
  ///   meantime
  record Listener(Consumer<WatchedEvent> changed, Runnable reconnected) {}

  Connection(Ensemble ensemble, Listener listener) throws KvStoreFailed {
    this.ensemble = ensemble;
    this.listener = listener;
    open();
  }

  private synchronized void open() throws KvStoreFailed {
    int session = ++currentSession;
    client = ensemble.open(SESSION_MILLIS, event -> onEvent(session, event));
  }

  private void onEvent(int session, WatchedEvent event) {
    boolean reconnected = event.getType() == EventType.None && onState(session, event);
    if (event.getPath() != null) {
      listener.changed().accept(event);
    } else if (reconnected) {
      listener.reconnected().run();
    }
  }

  /// Handles a change in the session's state, and returns whether the change is a reconnection.
  private synchronized boolean onState(int session, WatchedEvent event) {
    if (session != currentSession || closed) {
      return false;
    }
    connected = false;
    switch (event.getState()) {
      case SyncConnected -> {
        ensemble.cleanUp();
        boolean reconnected = everConnected;
        everConnected = true;
        connected = true;
        notifyAll();
        return reconnected;
      }
      case Expired -> {
        try {
          open();
        } catch (KvStoreFailed e) {
          throw new IllegalStateException("cannot replace the expired ZooKeeper session", e);
        }
      }
      default -> {}
    }
    return false;
  }

  /// Waits until the session is connected.
  ///
  /// @throws KvStoreFailed if the deadline passes
  /// @throws KeeperException.SessionExpiredException if this connection is closed
  synchronized ZooKeeper await(long untilNanos)
      throws KvStoreFailed, KeeperException.SessionExpiredException, InterruptedException {
    while (true) {
      if (closed) {
        throw new KeeperException.SessionExpiredException();
      }
      long remainingNanos = untilNanos - System.nanoTime();
      if (remainingNanos <= 0) {
        throw new KvStoreFailed(
            connected ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE,
            connected
                ? "ZooKeeper did not complete the request in time"
                : "no ZooKeeper server answers at " + ensemble);
      }
      ZooKeeper current = client;
      if (connected && current != null) {
        return current;
      }
      TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
    }
  }

  /// Returns the client, or null if it is not connected right now.
  synchronized @Nullable ZooKeeper clientIfConnected() {
    return connected && !closed ? client : null;
  }

  /// Records a zxid that the servers have reached.
  void observe(long revision) {
    long _ = highestZxid.accumulateAndGet(revision, Math::max);
  }

  /// Returns the highest zxid that has been passed to `observe`.
  long seen() {
    return highestZxid.get();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /// Closes the session, and deletes the temporary key store file that TLS may have left. Waits for
  /// the session to end only if a server is connected.
  @Override
  public void close() {
    ZooKeeper clientToClose;
    boolean reachable;
    synchronized (this) {
      clientToClose = closed ? null : client;
      closed = true;
      reachable = connected;
      notifyAll();
    }
    if (clientToClose != null) {
      ensemble.cleanUp(); // The program may exit before the client has ended.
      Thread closer =
          Thread.ofVirtual().name("dcore-zookeeper").start(() -> closeClient(clientToClose));
      if (reachable) {
        // This wait is bounded, because ZooKeeper's client gives up when its connection times out.
        boolean _ =
            Uninterruptibly.await(
                () -> {
                  closer.join();
                  return true;
                });
      }
    }
  }

  private void closeClient(ZooKeeper client) {
    try {
      client.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      ensemble.cleanUp();
    }
  }
}
