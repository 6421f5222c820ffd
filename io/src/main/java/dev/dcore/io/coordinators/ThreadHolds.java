package dev.dcore.io.coordinators;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records which threads of a program hold which [FencedLock]s, and how many times. A lock that no
/// thread holds has no entry. A periodic *sweep* releases the locks of threads that ended without
/// unlocking. Thread-safe.
final class ThreadHolds {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadHolds.class);

  /// Interval between sweeps. It bounds how long a dead thread's lock stays held.
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  private record Key(Thread thread, String lock) {}

  private final SessionLoop loop;

  // Guarded by this. Ordered, so that a simulated run does not depend on the hashes of threads.
  private final Map<Key, Hold> holds = new LinkedHashMap<>();
  private boolean sweeping;

  ThreadHolds(SessionLoop loop) {
    this.loop = loop;
  }

  /// Counts how many times one thread holds the read lock and the write lock of the same name. Both
  /// are backed by a single *grant*, which represents ownership of the lock in the store. Only the
  /// owning thread calls these methods.
  static final class Hold {
    private final Key key;
    private final String name;
    private final SessionGrant grant;
    private int reads;
    private int writes;
    private boolean lossReported;

    private Hold(Key key, String name, SessionGrant grant) {
      this.key = key;
      this.name = name;
      this.grant = grant;
    }

    SessionGrant grant() {
      return grant;
    }

    /// Returns the hold count of the read lock if `shared` is true, and otherwise of the write
    /// lock.
    int count(boolean shared) {
      return shared ? reads : writes;
    }

    void add(boolean shared, int change) {
      if (shared) {
        reads = Math.addExact(reads, change);
      } else {
        writes = Math.addExact(writes, change);
      }
    }

    boolean isUnlocked() {
      return reads == 0 && writes == 0;
    }

    boolean isLost() {
      return grant.isLost();
    }

    /// Like [#isLost], but also records that the owning thread has been notified of the loss.
    boolean reportLoss() {
      boolean lost = isLost();
      lossReported = lost;
      return lost;
    }

    boolean isLossReported() {
      return lossReported;
    }
  }

  /// Returns the calling thread's hold on a lock.
  synchronized @Nullable Hold find(String lock) {
    return holds.get(new Key(Thread.currentThread(), lock));
  }

  /// Records that the calling thread has acquired a lock in the store. Both hold counts start at
  /// zero.
  ///
  /// @param name the lock's name, for log messages
  synchronized Hold begin(String lock, String name, SessionGrant grant) {
    Hold hold = new Hold(new Key(Thread.currentThread(), lock), name, grant);
    holds.put(hold.key, hold);
    if (!sweeping) {
      sweeping = true;
      loop.runAfter(SWEEP_INTERVAL, this::sweep);
    }
    return hold;
  }

  /// Forgets a hold. Its thread's writes are no longer a holder's.
  synchronized void remove(Hold hold) {
    hold.grant.holding().close();
    holds.remove(hold.key, hold);
  }

  synchronized int size() {
    return holds.size();
  }

  private synchronized void sweep() {
    for (Hold hold : List.copyOf(holds.values())) {
      Thread thread = hold.key.thread();
      if (!thread.isAlive()) {
        remove(hold);
        if (hold.grant.held()) {
          LOG.warn(
              "releasing the lock {} because {} ended without unlocking it", hold.name, thread);
        }
        hold.grant.forfeit("its thread has ended");
      }
    }
    sweeping = !holds.isEmpty();
    if (sweeping) {
      loop.runAfter(SWEEP_INTERVAL, this::sweep);
    }
  }
}
