package dev.dcore.node.internal.store;

import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Makes this process's transactions take turns on contended keys, so that they do not keep
/// aborting each other. Each such key has a FIFO queue, and the transaction at its head holds the
/// key's *turn*. That transaction passes the key's latest value to the next one, which can then
/// skip the read and needs only one round trip. Thread-safe.
///
/// Turns are only an optimization, because the store still validates every transaction. So a
/// transaction runs without them if a queue stalls, or if it is nested in a transaction that holds
/// turns.
public final class HotKeys {
  /// The maximum number of consecutive commits on one key before this process pauses. Without the
  /// pause, a process with a higher latency to the leader would lose every race for that key.
  private static final int COMMITS_IN_A_ROW_MAX = 32;

  /// The length of that pause, as a multiple of the commit latency. It leaves time for another
  /// process's retry, which takes two commit latencies.
  private static final int PAUSE_LATENCIES = 3;

  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /// The turns that this thread's transaction holds, in any store. Used to detect nested
  /// transactions.
  private static final ThreadLocal<Turns> HELD = new ThreadLocal<>();

  private final Scheduler scheduler;
  private final Duration stallTimeout;
  private final Map<String, KeyQueue> queues = new HashMap<>();

  /// Creates an instance with no queues.
  ///
  /// @param stallTimeout how long a key may go without a commit before transactions stop waiting in
  ///   its queue
  public HotKeys(Scheduler scheduler, Duration stallTimeout) {
    this.scheduler = scheduler;
    this.stallTimeout = stallTimeout;
  }

  /// The transactions that want one key. The first has the turn.
  private final class KeyQueue {
    private final SequencedSet<CountDownLatch> turns = new LinkedHashSet<>();
    private long lastCommitNanos = scheduler.nanoTime();
    private long commitLatencyNanos;

    /// The commits since the last pause.
    private int commits;

    /// A single entry with the key's value after the last commit, or an empty map if the value is
    /// unknown.
    private Map<String, Optional<KvItem>> latest = Map.of();

    /// If the transaction at the head of this queue is waiting for another key, that key's queue;
    /// otherwise null.
    private @Nullable KeyQueue blockedOn;

    /// Returns the time of the last commit in this queue or in any queue that it is blocked on.
    long lastProgressNanos() {
      return blockedOn == null
          ? lastCommitNanos
          : Math.max(lastCommitNanos, blockedOn.lastProgressNanos());
    }
  }

  /// A transaction's place in a queue. The latch opens when the transaction reaches the head.
  private record Place(KeyQueue queue, CountDownLatch turn) {}

  /// Returns the subset of `keys` that are contended. A key is contended while it has a queue.
  public synchronized Collection<String> among(Collection<String> keys) {
    return keys.stream().filter(queues::containsKey).toList();
  }

  /// The turns of one transaction. Confined to one thread.
  public final class Turns implements AutoCloseable {
    private final SortedMap<String, Place> places = new TreeMap<>();

    /// Returns whether this transaction holds the turn on every given key.
    public boolean covers(Collection<String> keys) {
      return places.keySet().containsAll(keys);
    }

    /// Releases any turns that this transaction holds, and then waits for its turn on each given
    /// key. Keys are acquired in sorted order to prevent deadlocks.
    ///
    /// @param cachedValues the transaction's cache of values. After a wait it is stale, so it is
    ///   cleared and refilled with the values that earlier transactions passed on
    /// @return false if no turns were acquired. That happens if a queue has stalled, or if an outer
    ///   transaction on this thread holds turns, in which case waiting could deadlock
    public boolean await(SortedSet<String> keys, Map<String, Optional<KvItem>> cachedValues)
        throws InterruptedException {
      close();
      if (HELD.get() != null) {
        return false;
      }
      for (String key : keys) {
        Place place = join(key);
        if (place.turn.getCount() > 0) {
          cachedValues.clear();
          if (!await(place)) {
            close();
            return false;
          }
        }
      }
      HELD.set(this);
      Duration pause = begin(cachedValues);
      if (pause.isPositive()) {
        scheduler.sleep(pause);
      }
      return true;
    }

    private Place join(String key) {
      synchronized (HotKeys.this) {
        KeyQueue queue = queues.computeIfAbsent(key, _ -> new KeyQueue());
        Place place = new Place(queue, new CountDownLatch(queue.turns.isEmpty() ? 0 : 1));
        queue.turns.add(place.turn);
        places.values().forEach(held -> held.queue.blockedOn = queue);
        places.put(key, place);
        return place;
      }
    }

    private boolean await(Place place) throws InterruptedException {
      while (true) {
        long remainingNanos;
        synchronized (HotKeys.this) {
          remainingNanos =
              place.queue.lastProgressNanos() + stallTimeout.toNanos() - scheduler.nanoTime();
        }
        boolean granted = place.turn.await(remainingNanos, TimeUnit.NANOSECONDS);
        if (granted || remainingNanos <= 0) {
          return granted;
        }
      }
    }

    /// Starts using the acquired turns, and copies the values that earlier transactions passed on
    /// into `cachedValues`.
    ///
    /// @return how long to pause first, to give other processes a chance; usually zero
    private Duration begin(Map<String, Optional<KvItem>> cachedValues) {
      long pauseNanos = 0;
      synchronized (HotKeys.this) {
        for (Place place : places.values()) {
          KeyQueue queue = place.queue;
          queue.lastCommitNanos = queue.lastProgressNanos();
          queue.blockedOn = null;
          cachedValues.putAll(queue.latest);
          if (queue.commits >= COMMITS_IN_A_ROW_MAX) {
            queue.commits = 0;
            pauseNanos = Math.min(PAUSE_LATENCIES * queue.commitLatencyNanos, PAUSE_MAX.toNanos());
          }
        }
      }
      return Duration.ofNanos(pauseNanos);
    }

    /// Records a commit in each queue in which this transaction holds the turn.
    ///
    /// @param cachedValues the values of the keys after the commit
    /// @param nanos the commit latency
    public void committed(Map<String, Optional<KvItem>> cachedValues, long nanos) {
      synchronized (HotKeys.this) {
        places.forEach(
            (key, place) -> {
              place.queue.lastCommitNanos = scheduler.nanoTime();
              place.queue.commitLatencyNanos = nanos;
              place.queue.commits++;
              place.queue.latest =
                  cachedValues.containsKey(key) ? Map.of(key, cachedValues.get(key)) : Map.of();
            });
      }
    }

    @Override
    public void close() {
      if (places.isEmpty()) {
        return;
      }
      synchronized (HotKeys.this) {
        places.forEach(
            (key, place) -> {
              if (place.queue.turns.getFirst().equals(place.turn)) {
                place.queue.blockedOn = null;
              }
              place.queue.turns.remove(place.turn);
              if (place.queue.turns.isEmpty()) {
                queues.remove(key);
              } else {
                place.queue.turns.getFirst().countDown();
              }
            });
      }
      places.clear();
      HELD.remove();
    }
  }
}
