package dev.dcore.node.admin;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Connections to agents that a busy client keeps for its next requests. Thread-safe. It need not
/// be closed: an idle connection is closed within half a second.
///
/// A write that gets no answer has an unknown outcome, while one that cannot connect has certainly
/// not happened. So a connection is reused only if it has just answered and the agent has not
/// closed it since, and no request is sent a second time.
public final class AdminConnections implements AutoCloseable {
  /// Long enough for calls in a loop. After a longer pause the agent's machine may be gone without
  /// a sign, which a new connection finds out before anything is sent.
  private static final Duration IDLE_MAX = Duration.ofMillis(250);

  /// A small part of the connections that an agent takes.
  private static final int KEPT_MAX = 128;

  private static final ScopedValue<AdminConnections> IN_USE = ScopedValue.newInstance();

  private record Kept(AdminClient agent, Socket socket, long sinceNanos) {
    /// Whether it leads to that agent, and was checked as that client would check it.
    boolean serves(AdminClient client) {
      return agent.address().equals(client.address())
          && Objects.equals(agent.trust(), client.trust())
          && Objects.equals(agent.home(), client.home());
    }
  }

  private final Duration idleMax;

  /// The most recently used one comes first.
  private final Deque<Kept> kept = new ArrayDeque<>();

  private boolean sweeping;
  private boolean closed;

  public AdminConnections() {
    this(IDLE_MAX);
  }

  AdminConnections(Duration idleMax) {
    this.idleMax = idleMax;
  }

  /// Runs requests of [AdminClient]s on these connections. Streams have connections of their own.
  /// An interrupt ends a request in flight.
  public <T> T use(ScopedValue.CallableOp<T, IOException> requests) throws IOException {
    return ScopedValue.where(IN_USE, this).call(requests);
  }

  /// Null outside [#use]. Also for a thread that cleans up after an interrupt, which would close a
  /// channel at once.
  static @Nullable AdminConnections inUse() {
    return IN_USE.isBound() && !Thread.currentThread().isInterrupted() ? IN_USE.get() : null;
  }

  /// A socket that can be kept: only a channel can tell without blocking that its peer has closed.
  static Socket newSocket() throws IOException {
    return SocketChannel.open().socket();
  }

  /// An open connection to that agent, or null.
  @Nullable Socket take(AdminClient agent) {
    for (Kept next = poll(agent); next != null; next = poll(agent)) {
      if (!isStale(next) && isOpen(next.socket.getChannel())) {
        return next.socket;
      }
      close(next);
    }
    return null;
  }

  private synchronized @Nullable Kept poll(AdminClient agent) {
    for (Iterator<Kept> each = kept.iterator(); each.hasNext(); ) {
      Kept next = each.next();
      if (next.serves(agent)) {
        each.remove();
        return next;
      }
    }
    return null;
  }

  /// An agent sends nothing between two answers, except to close the connection.
  private static boolean isOpen(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      boolean silent = channel.read(ByteBuffer.allocate(1)) == 0;
      channel.configureBlocking(true);
      return silent;
    } catch (IOException _) {
      return false;
    }
  }

  /// @return false when there is no room, and the caller closes it
  synchronized boolean keep(AdminClient agent, Socket socket) {
    if (closed || kept.size() == KEPT_MAX) {
      return false;
    }
    kept.addFirst(new Kept(agent, socket, System.nanoTime()));
    if (!sweeping) {
      sweeping = true;
      Thread.ofVirtual().name("dcore-connections").start(this::sweep);
    }
    return true;
  }

  private void sweep() {
    boolean more = true;
    while (more) {
      LockSupport.parkNanos(idleMax.toNanos());
      List<Kept> stale = new ArrayList<>();
      synchronized (this) {
        while (!kept.isEmpty() && isStale(kept.getLast())) {
          stale.add(kept.removeLast());
        }
        more = !kept.isEmpty();
        sweeping = more;
      }
      stale.forEach(AdminConnections::close);
    }
  }

  /// Closes the idle connections, and keeps no more.
  @Override
  public synchronized void close() {
    closed = true;
    kept.forEach(AdminConnections::close);
    kept.clear();
  }

  private boolean isStale(Kept connection) {
    return System.nanoTime() - connection.sinceNanos >= idleMax.toNanos();
  }

  private static void close(Kept connection) {
    try {
      connection.socket.close();
    } catch (IOException _) {
      // It is not used any more.
    }
  }
}
