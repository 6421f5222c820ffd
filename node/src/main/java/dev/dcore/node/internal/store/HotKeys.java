package dev.dcore.node.internal.store;

import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes this process's transactions take turns on contended keys, so that they do not keep
/// aborting each other. Each such key has a FIFO queue, and the transaction at its head holds the
/// key's *turn*. That transaction passes the key's latest value to the next one, which can then
/// skip the read and needs only one round trip. Thread-safe.
///
/// While commits on a key keep succeeding, a transaction passes its turn on as soon as its commit
/// is *sent*, with the value that the commit will leave. Many commits then share one sync of the
/// log. If one fails, so do those behind it. Each of them then becomes *careful*: it waits for the
/// commits in flight before it reads, and keeps its turn until it has committed.
///
/// Turns are only an optimization, because the store still validates every transaction. So a
/// transaction runs without them if a queue stalls, or if it is nested in a transaction that holds
/// turns.
public final class HotKeys {
  /// The most round trips in one *run* of commits on a key, after which this process pauses.
  /// Without the pause, a process with a higher latency to the leader would lose every race for
  /// that key.
  private static final int RUN_ROUNDS_MAX = 32;

  /// Limits a run and a pause, so that rivals get the key before their timeout on slow disks too.
  static final long RUN_NANOS_MAX = 1_000_000_000;

  /// The length of the pause, as a multiple of the commit latency. It leaves time for another
  /// process's retry, which takes two commit latencies.
  private static final int PAUSE_LATENCIES = 3;

  /// The most commits in flight on one key. One failure wastes them all.
  private static final int WINDOW_MAX = 256;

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

  /// Returns the length of the pause after a run.
  static long pauseNanos(long commitLatencyNanos) {
    return Math.min(PAUSE_LATENCIES * commitLatencyNanos, RUN_NANOS_MAX);
  }

  /// The transactions that want one key. The first has the turn.
  private final class KeyQueue {
    private final SequencedSet<CountDownLatch> turns = new LinkedHashSet<>();
    private long lastCommitNanos = scheduler.nanoTime();
    private long commitLatencyNanos;

    private int inFlight;

    /// Counts the answers that a careful transaction awaits.
    private CountDownLatch answers = new CountDownLatch(0);

    /// How many commits may be in flight ahead of one that passes its turn on early. Each success
    /// adds one, and a failure resets it.
    private int window;

    /// The consecutive failures of commits that kept their turn.
    private int failures;

    /// The successful round trips since the last pause.
    private int rounds;

    /// The transaction whose answer ends the current round trip.
    private @Nullable Turns roundEnder;

    /// A single entry with the key's value after the last commit that was sent, or an empty map if
    /// the value is unknown.
    private Map<String, Optional<KvItem>> latest = Map.of();

    /// False if [#latest] was passed on before the answer.
    private boolean isLatestSure;

    /// If the transaction at the head of this queue is waiting for another key, that key's queue;
    /// otherwise null.
    private @Nullable KeyQueue blockedOn;

    /// Returns how many round trips a run has at the current latency.
    long runRounds() {
      return Math.clamp(RUN_NANOS_MAX / Math.max(1, commitLatencyNanos), 2, RUN_ROUNDS_MAX);
    }

    boolean mustPause() {
      return rounds >= runRounds();
    }

    /// A process that keeps losing the key pauses between its retries, for as long as two runs
    /// take. Another that has waited longer thus goes first.
    boolean mustBackOff() {
      return failures > 1 && (long) failures * (PAUSE_LATENCIES + 1) < 2 * runRounds();
    }

    void passOn(String key, Map<String, Optional<KvItem>> values, boolean isSure) {
      Optional<KvItem> value = values.get(key);
      latest = value == null ? Map.of() : Map.of(key, value);
      isLatestSure = isSure;
    }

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

    /// The queues in which this transaction's commit is in flight.
    private final Map<String, KeyQueue> committing = new TreeMap<>();

    private boolean careful;

    /// Returns whether this transaction's values may stem from commits that are in flight.
    boolean isHasty() {
      return !careful && !places.isEmpty();
    }

    void becomeCareful() {
      careful = true;
    }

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
      if (!awaitAnswers(cachedValues)) {
        close();
        return false;
      }
      HELD.set(this);
      Duration pause = begin(cachedValues);
      if (pause.isPositive()) {
        scheduler.sleep(pause);
      }
      return true;
    }

    /// Lets the commits in flight end, if this transaction is careful or must pause.
    private boolean awaitAnswers(Map<String, Optional<KvItem>> cachedValues)
        throws InterruptedException {
      List<Place> answers = new ArrayList<>();
      synchronized (HotKeys.this) {
        careful |= places.values().stream().anyMatch(it -> it.queue.mustPause());
        if (!careful) {
          return true;
        }
        for (Place place : places.values()) {
          KeyQueue queue = place.queue;
          queue.answers = new CountDownLatch(queue.inFlight);
          answers.add(new Place(queue, queue.answers));
          queue.latest = queue.isLatestSure ? queue.latest : Map.of();
        }
      }
      cachedValues.clear();
      for (Place each : answers) {
        if (!await(each)) {
          return false;
        }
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
          if (careful && queue.mustPause()) {
            queue.rounds = 0;
            pauseNanos = pauseNanos(queue.commitLatencyNanos);
          }
        }
      }
      return Duration.ofNanos(pauseNanos);
    }

    /// Waits before a retry with the same turns, if other processes should go first.
    public void backOff() throws InterruptedException {
      long nanos = 0;
      synchronized (HotKeys.this) {
        for (Place place : places.values()) {
          nanos = place.queue.mustBackOff() ? pauseNanos(place.queue.commitLatencyNanos) : nanos;
        }
      }
      if (nanos > 0) {
        scheduler.sleep(Duration.ofNanos(nanos));
      }
    }

    /// Records that the commit was sent, and passes the turns on if the queues allow it.
    ///
    /// @param expected returns the value that a key has if the commit succeeds, or null if the next
    ///   transaction must wait for the answer
    public void sent(Function<String, @Nullable Optional<KvItem>> expected) {
      if (places.isEmpty() || !committing.isEmpty()) {
        return;
      }
      Map<String, Optional<KvItem>> values = new TreeMap<>();
      synchronized (HotKeys.this) {
        places.forEach(
            (key, place) -> {
              KeyQueue queue = place.queue;
              Optional<KvItem> value = expected.apply(key);
              if (value != null && queue.inFlight < queue.window) {
                values.put(key, value);
              }
              queue.inFlight++;
              queue.roundEnder = Objects.requireNonNullElse(queue.roundEnder, this);
              committing.put(key, queue);
            });
        if (!careful && values.size() == places.size()) {
          places.forEach((key, place) -> place.queue.passOn(key, values, false));
          close();
        }
      }
    }

    /// Records the store's decision. If this transaction still holds its turns, the next one gets
    /// the values.
    ///
    /// @param cachedValues the values of the keys after the commit
    /// @param nanos the commit latency
    public void answered(
        boolean succeeded, Map<String, Optional<KvItem>> cachedValues, long nanos) {
      if (committing.isEmpty()) {
        return;
      }
      synchronized (HotKeys.this) {
        for (KeyQueue queue : committing.values()) {
          queue.lastCommitNanos = scheduler.nanoTime();
          queue.commitLatencyNanos = nanos;
        }
        endCommit(succeeded, cachedValues);
      }
    }

    /// Ends a commit that got no decision. That is no progress, so the queues may stall.
    public void unanswered() {
      if (!committing.isEmpty()) {
        synchronized (HotKeys.this) {
          endCommit(false, Map.of());
        }
      }
    }

    private void endCommit(boolean succeeded, Map<String, Optional<KvItem>> values) {
      careful |= !succeeded;
      places.forEach(
          (key, place) -> {
            place.queue.passOn(key, values, true);
            place.queue.failures = succeeded ? 0 : place.queue.failures + 1;
          });
      committing.forEach(
          (key, queue) -> {
            queue.window = succeeded ? Math.min(queue.window + 1, WINDOW_MAX) : 0;
            queue.answers.countDown();
            if (equals(queue.roundEnder)) {
              queue.roundEnder = null;
              queue.rounds += succeeded ? 1 : 0;
            }
            if (--queue.inFlight == 0 && queue.turns.isEmpty()) {
              queues.remove(key);
            }
          });
      committing.clear();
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
              if (!place.queue.turns.isEmpty()) {
                place.queue.turns.getFirst().countDown();
              } else if (place.queue.inFlight == 0) {
                queues.remove(key);
              }
            });
      }
      places.clear();
      HELD.remove();
    }
  }
}
