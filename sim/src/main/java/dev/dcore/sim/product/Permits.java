package dev.dcore.sim.product;

import static dev.dcore.sim.product.Workload.check;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A semaphore never has more holders than permits, and a writer holds its lock without readers.
final class Permits implements Workload {
  private static final int PERMITS = 2;
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(250);

  /// More than there are nodes.
  private static final int READERS_MAX = 100;

  /// From the first to the latest step of one holder, counted in steps of all.
  private static final class Span {
    final Life holder;
    final int weight;
    final long first;
    long last;

    Span(Life holder, int weight, long first) {
      this.holder = holder;
      this.weight = weight;
      this.first = first;
    }
  }

  /// @param capacity the largest sum of the holders' weights
  private record Shared(String what, int capacity, List<Span> spans) {}

  private final Shared semaphore = new Shared("the semaphore", PERMITS, new ArrayList<>());
  private final Shared table = new Shared("the read-write lock", READERS_MAX, new ArrayList<>());
  private final Turns excuses;
  private long steps;

  Permits(Course course) {
    excuses = new Turns(course, "a permit", Turns.Guard.ASKS, LinearizableStore.LEASE);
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
            load.draw.chance(0.3)
                ? hold(load, load.node().locks().lock("table"), table, READERS_MAX)
                : hold(load, load.node().locks().readLock("table"), table, 1));
    return () -> {};
  }

  private boolean hold(Load load, Lock lock, Shared shared, int weight)
      throws DcoreException, InterruptedException {
    try (Grant grant = lock.acquire(WAIT)) {
      Span span = new Span(load.life, weight, ++steps);
      shared.spans.add(span);
      for (Duration left = Locks.time(load); grant.held(); left = left.minus(STEP)) {
        if (excuses.isExcused(load.life)) {
          break;
        }
        span.last = ++steps;
        checkOverlaps(shared, span);
        if (!left.isPositive()) {
          return true;
        }
        Thread.sleep(STEP);
      }
      return false;
    }
  }

  private static void checkOverlaps(Shared shared, Span longer) {
    List<Span> near = shared.spans.stream().filter(each -> each.last > longer.first).toList();
    for (Span begun : near) {
      List<Span> beside =
          near.stream()
              .filter(each -> each.first <= begun.first && begun.first < each.last)
              .toList();
      check(
          beside.stream().mapToInt(each -> each.weight).sum() <= shared.capacity,
          "%s hold %s at the same time",
          beside.stream().map(each -> each.holder).toList(),
          shared.what);
    }
  }

  @Override
  public String pending(List<Life> lives) {
    return "";
  }
}
