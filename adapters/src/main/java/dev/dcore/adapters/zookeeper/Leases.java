package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.Lease;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Leases of this program, each a session of its own, which owns its keys.
///
/// ZooKeeper's client keeps a session alive for as long as the program runs. So this ends those
/// that the program has not kept alive in time.
final class Leases implements AutoCloseable {
  /// Each takes a connection and two threads. Servers may take fewer connections from one machine:
  /// 60, unless their `maxClientCnxns` says otherwise.
  private static final int LEASES_MAX = 256;

  /// Of all paths of a lease. The end of a session is one record with all of them, and a server
  /// that finds one of a mebibyte in its log does not start again (ZOOKEEPER-4306).
  private static final int PATH_BYTES_MAX = 512 << 10;

  private static final int SESSION_MILLIS_MAX = 24 * 3_600_000;

  private final Ensemble ensemble;
  private final Map<Long, Held> leases = new ConcurrentSkipListMap<>();

  /// A lease, and the session that owns its keys.
  static final class Held {
    final Connection session;
    private final long id;
    private final long ttlNanos;
    private final long granted;
    private long endNanos;
    private boolean ended;

    private final ReentrantLock admitting = new ReentrantLock();

    /// At least those of its keys: it does not hear of deletions. Guarded by [#admitting].
    private long pathBytes;

    /// Those of them that are on their way to the servers.
    private final AtomicLong comingBytes = new AtomicLong();

    /// The key that it was made for, once that is written.
    private volatile @Nullable String madeFor;

    Held(Connection session, long id, long ttlNanos, long granted, long fromNanos) {
      this.session = session;
      this.id = id;
      this.ttlNanos = ttlNanos;
      this.granted = granted;
      this.endNanos = fromNanos + ttlNanos;
    }

    /// @return whether it had not ended
    private synchronized boolean extend(long fromNanos) {
      endNanos = Math.max(endNanos, fromNanos + ttlNanos);
      return !ended && !session.isOver();
    }

    /// Waits until its time is over.
    private synchronized void awaitEnd() throws InterruptedException {
      while (!ended && !session.isOver()) {
        long left = endNanos - System.nanoTime();
        if (left <= 0) {
          ended = true;
          return;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    }

    private synchronized void end() {
      ended = true;
      notifyAll();
    }
  }

  Leases(Ensemble ensemble) {
    this.ensemble = ensemble;
  }

  /// The servers give a session a time within their own bounds. They count it from when the leader
  /// heard of the session last: up to half a tick before a write that proves that it lasts. Two
  /// ticks are the shortest time of a session, so a lease lasts for three quarters of its time.
  ///
  /// @param exact whether it ends after its own time, although the program does not keep it alive
  KvAnswer grant(long ttlNanos, boolean exact, Call call)
      throws KvStoreFailed, InterruptedException {
    if (leases.size() >= LEASES_MAX) {
      throw new KvStoreFailed(
          "this program has " + LEASES_MAX + " leases, the most that it can have in ZooKeeper",
          false);
    }
    long begun = System.nanoTime();
    long wanted = TimeUnit.NANOSECONDS.toMillis(ttlNanos);
    int timeout = (int) Math.min(wanted + wanted / 3 + 1, SESSION_MILLIS_MAX);
    Connection session = new Connection(ensemble, timeout, null);
    boolean granted = false;
    try {
      long now = call.now();
      Call.Session opened = open(session, call);
      long ttl = exact ? ttlNanos : TimeUnit.MILLISECONDS.toNanos(opened.timeoutMillis()) / 4 * 3;
      long id = Space.lease(opened.id());
      Held held = new Held(session, id, ttl, now, begun);
      leases.put(id, held);
      var _ = Thread.ofVirtual().name("dcore-lease").start(() -> endInTime(held));
      granted = true;
      return new KvAnswer.Granted(now, id, ttl);
    } finally {
      if (!granted) {
        session.close();
      }
    }
  }

  /// After the servers have answered another connection.
  private Call.Session open(Connection session, Call call)
      throws KvStoreFailed, InterruptedException {
    try {
      return call.open(session);
    } catch (KvStoreFailed e) {
      throw new KvStoreFailed(
          "ZooKeeper takes no connection for another lease, beside "
              + leases.size()
              + " of this program: look at its maxClientCnxns ("
              + e.getMessage()
              + ")",
          false);
    }
  }

  private void endInTime(Held held) {
    try {
      held.awaitEnd();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    leases.remove(held.id);
    held.session.close();
  }

  /// A lease that lasts, as far as is known.
  @Nullable Held find(long lease) {
    Held held = leases.get(lease);
    return held == null || held.session.isOver() ? null : held;
  }

  KvAnswer keepAlive(long lease, Call call) throws KvStoreFailed, InterruptedException {
    long begun = System.nanoTime();
    Held held = find(lease);
    return held != null && call.isAlive(held.session) && held.extend(begun)
        ? new KvAnswer.Granted(call.seen(), lease, held.ttlNanos)
        : new KvAnswer.Failed(call.seen(), KvFailure.NO_SUCH_LEASE, lease);
  }

  /// Deletes keys of a lease. Fewer than asked for were the last ones, and the lease has ended.
  KvAnswer end(long lease, int keysMax, Call call) throws KvStoreFailed, InterruptedException {
    Held held = find(lease);
    List<String> keys = held == null ? null : call.owned(held.session);
    if (held == null || keys == null) {
      return new KvAnswer.Failed(call.seen(), KvFailure.NO_SUCH_LEASE, lease);
    }
    List<String> part = keys.subList(0, Math.min(keys.size(), keysMax));
    call.delete(part);
    if (part.size() < keysMax) {
      held.end();
      held.session.close(); // Also ends keys that were put in the meantime.
    }
    return new KvAnswer.Revoked(call.seen(), part.size());
  }

  /// Counts keys that a lease is about to get. Unless they are refused, [#arrived] follows.
  ///
  /// @return why it cannot have them, or null
  @Nullable KvAnswer admit(Held held, List<String> paths, Call call)
      throws KvStoreFailed, InterruptedException {
    long more = bytes(paths);
    held.admitting.lockInterruptibly();
    try {
      if (held.pathBytes + more > PATH_BYTES_MAX) {
        long coming = held.comingBytes.get();
        List<String> keys = Objects.requireNonNullElse(call.owned(held.session), List.of());
        held.pathBytes = coming + bytes(keys);
        if (more > 0 && held.pathBytes + more > PATH_BYTES_MAX) {
          return new KvAnswer.Failed(call.seen(), KvFailure.LEASE_FULL, keys.size());
        }
      }
      held.pathBytes += more;
      held.comingBytes.addAndGet(more);
      return null;
    } finally {
      held.admitting.unlock();
    }
  }

  /// The servers have these keys now, or have refused them.
  void arrived(Held held, List<String> paths) {
    held.comingBytes.addAndGet(-bytes(paths));
  }

  private static long bytes(List<String> paths) {
    return paths.stream()
        .mapToLong(path -> Integer.BYTES + (long) path.getBytes(StandardCharsets.UTF_8).length)
        .sum();
  }

  /// A key was put with a lease of its own: those that it had before take connections in vain.
  void replace(long lease, String path, Call call) throws InterruptedException {
    for (Held held : leases.values()) {
      try {
        if (held.id == lease) {
          held.madeFor = path;
        } else if (path.equals(held.madeFor) && List.of().equals(call.owned(held.session))) {
          held.end();
        }
      } catch (KvStoreFailed _) {
        // It ends in its time.
      }
    }
  }

  /// Ends a lease that was not needed.
  void forget(long lease) {
    Held held = leases.get(lease);
    if (held != null) {
      held.end();
    }
  }

  KvAnswer list(long after, int limit, Call call) throws KvStoreFailed, InterruptedException {
    List<Lease> found = new ArrayList<>();
    for (Held held : leases.values()) {
      List<String> keys =
          held.id <= after || found.size() == limit || held.session.isOver()
              ? null
              : call.owned(held.session);
      if (keys != null) {
        found.add(new Lease(held.id, held.ttlNanos, held.granted, keys.size()));
      }
    }
    return new KvAnswer.Leases(call.now(), found);
  }

  /// Ends all of them, at the servers too if these can be reached.
  @Override
  public void close() {
    List<Thread> ends = new ArrayList<>();
    for (Held held : leases.values()) {
      held.end();
      ends.add(Thread.ofVirtual().start(held.session::close));
    }
    try {
      for (Thread end : ends) {
        end.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
