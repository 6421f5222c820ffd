package dev.dcore.node.internal.base;

import dev.dcore.io.internal.platform.Platform;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A client's pool of idle HTTP connections to agents (servers). Thread-safe.
///
/// Reusing a dead connection is worse than failing to open a new one. If a write gets no response,
/// the caller cannot tell whether it took effect, whereas a write that fails to connect certainly
/// had no effect. A connection is therefore reused only if the agent has just responded on it and
/// has not closed it since. No request is ever resent.
public final class Connections implements AutoCloseable {
  /// A connection that has been idle for less than this is reused without a test, which keeps
  /// back-to-back calls fast. After a longer pause, a probe request is sent first, because the
  /// agent's machine may have failed silently.
  private static final long FRESH_NANOS = Duration.ofMillis(250).toNanos();

  /// The idle timeout, and the interval between sweeps. Even a client that is never closed holds an
  /// idle connection for at most twice this time.
  private static final Duration IDLE_MAX = Duration.ofSeconds(10);

  /// The size of the pool: a small fraction of the connections that an agent accepts.
  private static final int POOLED_MAX = 128;

  private static final ScopedValue<Connections> IN_USE = ScopedValue.newInstance();

  /// An idle connection.
  ///
  /// @param agent the pool key, which identifies the agent and how its identity was verified
  private record Pooled(Object agent, Socket socket, long sinceNanos) {}

  private final LongSupplier nanoTime;
  private final Function<Duration, Executor> delayedExecutor;
  private final String probe;

  /// The idle connections, most recently used first.
  private final Deque<Pooled> pool = new ArrayDeque<>();

  private boolean sweeping;
  private boolean closed;

  /// @param delayedExecutor returns an executor that runs its tasks after the given delay
  /// @param probe the target of a cheap `GET` request, for testing an idle connection
  public Connections(
      LongSupplier nanoTime, Function<Duration, Executor> delayedExecutor, String probe) {
    this.nanoTime = nanoTime;
    this.delayedExecutor = delayedExecutor;
    this.probe = probe;
  }

  /// Runs `requests` with this pool bound to the calling thread, so that its HTTP requests reuse
  /// pooled connections. Streaming requests still open their own. An interrupt aborts a request in
  /// flight.
  public <T> T use(ScopedValue.CallableOp<T, IOException> requests) throws IOException {
    return ScopedValue.where(IN_USE, this).call(requests);
  }

  /// Returns the calling thread's pool. Returns null outside [#use], or if the thread is
  /// interrupted. An interrupted thread may still need to send cleanup requests. It must use an
  /// unpooled socket for them, because pooled sockets are interruptible and would be closed
  /// immediately.
  public static @Nullable Connections inUse() {
    return IN_USE.isBound() && !Thread.currentThread().isInterrupted() ? IN_USE.get() : null;
  }

  /// Creates an unconnected socket that can be pooled.
  public static Socket newSocket() throws IOException {
    return Platform.current().tcp().reusableSocket();
  }

  public String probe() {
    return probe;
  }

  /// Removes an open connection to the agent from the pool, or returns null if there is none.
  ///
  /// @param respondsToProbe sends the [#probe] on an idle connection, and returns whether the agent
  ///   responded
  public @Nullable Socket take(Object agent, Predicate<Socket> respondsToProbe) {
    Pooled next = poll(agent);
    // Discard connections that are not quiet, that is, that have input waiting. An idle socket
    // becomes readable only if the agent is closing the connection.
    while (next != null && !Platform.current().tcp().isQuiet(next.socket)) {
      close(next);
      next = poll(agent);
    }
    if (next == null) {
      return null;
    }
    if (idleNanos(next) < FRESH_NANOS || respondsToProbe.test(next.socket)) {
      return next.socket;
    }
    close(next);
    return null;
  }

  private synchronized @Nullable Pooled poll(Object agent) {
    for (Iterator<Pooled> each = pool.iterator(); each.hasNext(); ) {
      Pooled next = each.next();
      if (next.agent.equals(agent)) {
        each.remove();
        return next;
      }
    }
    return null;
  }

  /// Returns a connection to the pool.
  ///
  /// @return false if the pool is full or closed; the caller must then close the socket
  public synchronized boolean keep(Object agent, Socket socket) {
    if (closed || pool.size() == POOLED_MAX) {
      return false;
    }
    pool.addFirst(new Pooled(agent, socket, nanoTime.getAsLong()));
    if (!sweeping) {
      sweeping = true;
      delayedExecutor.apply(IDLE_MAX).execute(this::sweep);
    }
    return true;
  }

  private synchronized void sweep() {
    while (!pool.isEmpty() && idleNanos(pool.getLast()) >= IDLE_MAX.toNanos()) {
      close(pool.removeLast());
    }
    sweeping = !pool.isEmpty();
    if (sweeping) {
      delayedExecutor.apply(IDLE_MAX).execute(this::sweep);
    }
  }

  /// Closes the idle connections, and stops pooling.
  @Override
  public synchronized void close() {
    closed = true;
    pool.forEach(Connections::close);
    pool.clear();
  }

  private long idleNanos(Pooled connection) {
    return nanoTime.getAsLong() - connection.sinceNanos;
  }

  private static void close(Pooled connection) {
    try {
      connection.socket.close();
    } catch (IOException _) {
      // The socket is being discarded anyway.
    }
  }
}
