package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.kernel.errors.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/// A session with the servers, which is replaced when it has expired.
final class Connection implements AutoCloseable {
  /// The session owns no nodes. Its client leaves a server that is silent for two thirds of this.
  private static final int SESSION_MILLIS = 6_000;

  private final Ensemble ensemble;
  private final Listener listener;

  private final AtomicLong seen = new AtomicLong();

  // The fields below are guarded by this object.
  private @Nullable ZooKeeper client;
  private int sessions;
  private boolean met;
  private boolean connected;
  private boolean closed;

  /// @param changed takes the events of nodes that are watched
  /// @param returned runs when the servers are back, and changes may have been missed
  record Listener(Consumer<WatchedEvent> changed, Runnable returned) {}

  Connection(Ensemble ensemble, Listener listener) throws KvStoreFailed {
    this.ensemble = ensemble;
    this.listener = listener;
    open();
  }

  private synchronized void open() throws KvStoreFailed {
    int session = ++sessions;
    client = ensemble.open(SESSION_MILLIS, event -> onEvent(session, event));
  }

  private void onEvent(int session, WatchedEvent event) {
    boolean returned = event.getType() == EventType.None && onState(session, event);
    if (event.getPath() != null) {
      listener.changed().accept(event);
    } else if (returned) {
      listener.returned().run();
    }
  }

  /// @return whether the servers are back
  private synchronized boolean onState(int session, WatchedEvent event) {
    if (session != sessions || closed) {
      return false;
    }
    connected = false;
    switch (event.getState()) {
      case SyncConnected -> {
        ensemble.cleanUp();
        boolean back = met;
        met = true;
        connected = true;
        notifyAll();
        return back;
      }
      case Expired -> {
        try {
          open();
        } catch (KvStoreFailed e) {
          throw new IllegalStateException("servers that were known are known", e);
        }
      }
      default -> {}
    }
    return false;
  }

  /// Waits until a server is there.
  ///
  /// @throws KvStoreFailed when there is none in time
  /// @throws KeeperException.SessionExpiredException when there never will be
  synchronized ZooKeeper await(long untilNanos)
      throws KvStoreFailed, KeeperException.SessionExpiredException, InterruptedException {
    while (true) {
      if (closed) {
        throw new KeeperException.SessionExpiredException();
      }
      long left = untilNanos - System.nanoTime();
      if (left <= 0) {
        throw new KvStoreFailed(
            connected ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE,
            connected
                ? "ZooKeeper did not get it done in time"
                : "no ZooKeeper server answers at " + ensemble);
      }
      ZooKeeper current = client;
      if (connected && current != null) {
        return current;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  /// @return null unless a server is there now
  synchronized @Nullable ZooKeeper present() {
    return connected && !closed ? client : null;
  }

  /// Remembers a revision that the servers had: what they are asked later is never older.
  void see(long revision) {
    long _ = seen.accumulateAndGet(revision, Math::max);
  }

  long seen() {
    return seen.get();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /// Ends the session at the servers: at once, or when one of them is there again, if that is soon.
  @Override
  public void close() {
    ZooKeeper last;
    boolean reachable;
    synchronized (this) {
      last = closed ? null : client;
      closed = true;
      reachable = connected;
      notifyAll();
    }
    if (last != null) {
      ensemble.cleanUp(); // The program may exit before the client has ended.
      Thread end = Thread.ofVirtual().name("dcore-zookeeper").start(() -> end(last));
      if (reachable) {
        // ZooKeeper's client gives up when its connection times out.
        boolean _ =
            Uninterruptibly.await(
                () -> {
                  end.join();
                  return true;
                });
      }
    }
  }

  private void end(ZooKeeper client) {
    try {
      client.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      ensemble.cleanUp();
    }
  }
}
