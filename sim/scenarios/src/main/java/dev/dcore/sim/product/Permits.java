package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A workload that checks a semaphore and a read-write lock. A semaphore must never have more
/// holders than permits, and a writer must exclude readers. Each acquisition (*grant*) must get a
/// unique fencing token that is higher than all tokens granted before the request was made. Holders
/// that waited concurrently may learn of their grants in any order.
final class Permits implements FeatureWorkload {
  private static final int PERMITS = 2;
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(250);

  /// The read-write lock is checked as if it were a semaphore with this many permits, which is more
  /// than the number of nodes. A reader takes one permit, and a writer takes all. The number that a
  /// holder takes is its *weight*.
  private static final int READERS_MAX = 100;

  /// The interval in which a holder is known to have held its grant. Its bounds are values of
  /// `logicalTime`, which increases whenever any holder acts.
  private static final class Span {
    final Incarnation holder;
    final int weight;
    final long first;
    long last;

    Span(Incarnation holder, int weight, long first) {
      this.holder = holder;
      this.weight = weight;
      this.first = first;
    }
  }

  /// A semaphore or a read-write lock.
  ///
  /// @param capacity the largest allowed sum of the holders' weights
  /// @param tokens the fencing tokens of all grants so far, with their holders
  private record LockHistory(
      String name, int capacity, List<Span> spans, NavigableMap<Long, Incarnation> tokens) {
    LockHistory(String name, int capacity) {
      this(name, capacity, new ArrayList<>(), new TreeMap<>());
    }
  }

  private final LockHistory semaphore = new LockHistory("the semaphore", PERMITS);
  private final LockHistory readWriteLock = new LockHistory("the read-write lock", READERS_MAX);

  /// Used only to decide whether a node may legitimately still act on a grant that it has lost, for
  /// example because its machine was suspended.
  private final ExclusionChecker staleHolderPolicy;

  private long logicalTime;

  Permits(RunState runState) {
    staleHolderPolicy =
        new ExclusionChecker(
            runState, "a permit", ExclusionChecker.Guard.POLLS, LinearizableStore.LEASE);
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat(
        "get a permit",
        1_000,
        () -> hold(load, load.node().locks().semaphore("permits", PERMITS), semaphore, 1));
    load.repeat(
        "get the read-write lock",
        2_000,
        () ->
            load.random.chance(0.3)
                ? hold(load, load.node().locks().lock("table"), readWriteLock, READERS_MAX)
                : hold(load, load.node().locks().readLock("table"), readWriteLock, 1));
    return () -> {};
  }

  private boolean hold(Load load, Lock lock, LockHistory history, int weight)
      throws DcoreException, InterruptedException {
    Map.Entry<Long, Incarnation> highestEarlier = history.tokens.lastEntry();
    try (Grant grant = lock.acquire(WAIT)) {
      checkToken(history, load.incarnation, grant.fencingToken(), highestEarlier);
      Span span = new Span(load.incarnation, weight, ++logicalTime);
      history.spans.add(span);
      for (Duration left = Locks.randomHoldTime(load); grant.held(); left = left.minus(STEP)) {
        if (staleHolderPolicy.isExcused(load.incarnation)) {
          break;
        }
        span.last = ++logicalTime;
        checkOverlaps(history, span);
        if (!left.isPositive()) {
          return true;
        }
        Thread.sleep(STEP);
      }
      return false;
    }
  }

  /// Checks that a new grant's token is unique, and higher than the earlier ones.
  ///
  /// @param highestEarlier the highest token that had been granted when this request was made, with
  ///   its holder; null if there was none
  private static void checkToken(
      LockHistory history,
      Incarnation holder,
      long token,
      Map.@Nullable Entry<Long, Incarnation> highestEarlier) {
    if (highestEarlier != null) {
      check(
          token > highestEarlier.getKey(),
          "%s gets %s with token %d after %s had it with token %d",
          holder,
          history.name,
          token,
          highestEarlier.getValue(),
          highestEarlier.getKey());
    }
    Incarnation other = history.tokens.put(token, holder);
    if (other != null) {
      check(false, "%s and %s have the same token for %s", holder, other, history.name);
    }
  }

  /// Checks that the total weight of concurrent holders never exceeded the capacity during a span
  /// that has just been extended. The total can only rise when some span starts, so it is enough to
  /// check those times.
  private static void checkOverlaps(LockHistory history, Span extendedSpan) {
    List<Span> overlapping =
        history.spans.stream().filter(each -> each.last > extendedSpan.first).toList();
    for (Span candidate : overlapping) {
      List<Span> concurrent =
          overlapping.stream()
              .filter(each -> each.first <= candidate.first && candidate.first < each.last)
              .toList();
      check(
          concurrent.stream().mapToInt(each -> each.weight).sum() <= history.capacity,
          "%s hold %s at the same time",
          concurrent.stream().map(each -> each.holder).toList(),
          history.name);
    }
  }
}
