package dev.dcore.node.store;

import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.context.Scheduler;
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

/// Lets one program's transactions take turns on the keys where they conflict, in the order of
/// arrival. Each passes on what the key holds, so the next one needs a single command. Thread-safe.
///
/// Turns only save work: the store still checks each transaction. So a transaction runs without its
/// turns when their queue stalls, and when it is nested in one that has turns.
public final class HotKeys {
  /// After this many commits in a row on one key, the program pauses. Otherwise a program that is
  /// farther from the leader would lose every race for that key.
  private static final int COMMITS_IN_A_ROW_MAX = 32;

  /// The pause lasts this many of its own commits: a retry of the other program takes two.
  private static final int PAUSE_COMMITS = 3;

  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /// The turns that this thread has, in any store.
  private static final ThreadLocal<Turns> HELD = new ThreadLocal<>();

  private final Scheduler scheduler;
  private final Duration stall;
  private final Map<String, Line> lines = new HashMap<>();

  /// @param stall time without a commit on a key after which its queue is not waited for
  public HotKeys(Scheduler scheduler, Duration stall) {
    this.scheduler = scheduler;
    this.stall = stall;
  }

  /// The transactions that want one key. The first has the turn.
  private final class Line {
    private final SequencedSet<CountDownLatch> turns = new LinkedHashSet<>();
    private long answeredNanos = scheduler.nanoTime();
    private long commitNanos;
    private int commits;

    /// What the key held at the last answer, if that is known.
    private Map<String, Optional<KvItem>> latest = Map.of();

    /// The queue in which the transaction that has this turn waits for another key.
    private @Nullable Line awaited;

    long progressNanos() {
      return awaited == null ? answeredNanos : Math.max(answeredNanos, awaited.progressNanos());
    }
  }

  private record Place(Line line, CountDownLatch turn) {}

  /// Those of these keys for which transactions queue.
  public synchronized Collection<String> among(Collection<String> keys) {
    return keys.stream().filter(lines::containsKey).toList();
  }

  /// The turns of one transaction. For one thread.
  public final class Turns implements AutoCloseable {
    private final SortedMap<String, Place> places = new TreeMap<>();

    public boolean covers(Collection<String> keys) {
      return places.keySet().containsAll(keys);
    }

    /// Gives up all turns, and waits for these. Their order prevents deadlocks.
    ///
    /// @param known what keys hold; it is replaced by what others pass on, if there was a wait
    /// @return false, with no turn, when a queue has stalled, or an outer transaction of this
    ///   thread has turns: it might wait for those, or for a thread that does
    public boolean await(SortedSet<String> keys, Map<String, Optional<KvItem>> known)
        throws InterruptedException {
      close();
      if (HELD.get() != null) {
        return false;
      }
      for (String key : keys) {
        Place place = join(key);
        if (place.turn.getCount() > 0) {
          known.clear();
          if (!await(place)) {
            close();
            return false;
          }
        }
      }
      HELD.set(this);
      Duration pause = begin(known);
      if (pause.isPositive()) {
        scheduler.sleep(pause);
      }
      return true;
    }

    private Place join(String key) {
      synchronized (HotKeys.this) {
        Line line = lines.computeIfAbsent(key, _ -> new Line());
        Place place = new Place(line, new CountDownLatch(line.turns.isEmpty() ? 0 : 1));
        line.turns.add(place.turn);
        places.values().forEach(held -> held.line.awaited = line);
        places.put(key, place);
        return place;
      }
    }

    private boolean await(Place place) throws InterruptedException {
      while (true) {
        long left;
        synchronized (HotKeys.this) {
          left = place.line.progressNanos() + stall.toNanos() - scheduler.nanoTime();
        }
        boolean came = place.turn.await(left, TimeUnit.NANOSECONDS);
        if (came || left <= 0) {
          return came;
        }
      }
    }

    /// @return the pause that is due
    private Duration begin(Map<String, Optional<KvItem>> known) {
      long pauseNanos = 0;
      synchronized (HotKeys.this) {
        for (Place place : places.values()) {
          Line line = place.line;
          line.answeredNanos = line.progressNanos();
          line.awaited = null;
          known.putAll(line.latest);
          if (line.commits >= COMMITS_IN_A_ROW_MAX) {
            line.commits = 0;
            pauseNanos = Math.min(PAUSE_COMMITS * line.commitNanos, PAUSE_MAX.toNanos());
          }
        }
      }
      return Duration.ofNanos(pauseNanos);
    }

    /// Reports a commit to the queues of its keys.
    ///
    /// @param known what the keys hold after it
    /// @param nanos how long it took
    public void committed(Map<String, Optional<KvItem>> known, long nanos) {
      synchronized (HotKeys.this) {
        places.forEach(
            (key, place) -> {
              place.line.answeredNanos = scheduler.nanoTime();
              place.line.commitNanos = nanos;
              place.line.commits++;
              place.line.latest = known.containsKey(key) ? Map.of(key, known.get(key)) : Map.of();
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
              if (place.line.turns.getFirst().equals(place.turn)) {
                place.line.awaited = null;
              }
              place.line.turns.remove(place.turn);
              if (place.line.turns.isEmpty()) {
                lines.remove(key);
              } else {
                place.line.turns.getFirst().countDown();
              }
            });
      }
      places.clear();
      HELD.remove();
    }
  }
}
