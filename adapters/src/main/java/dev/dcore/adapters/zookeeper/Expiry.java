package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.retry.Backoff;
import dev.dcore.io.retry.Uninterruptibly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Ends the leases that nobody keeps alive. Every connected program does this for all leases, and
/// the first one wins.
///
/// A timer starts when this program has read a version of a lease, which is after that version was
/// written. The lease ends only if it still has that version. So it never ends early, whatever
/// events are late or lost, and no two clocks are compared.
final class Expiry implements AutoCloseable {
  private static final int TOGETHER = 256;

  /// Leases that are being ended at a time.
  private static final int ENDING_MAX = 32;

  /// Keep-alives of this time are read together.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /// After an outage holders have their lease's time to keep it alive, up to this.
  private static final long GRACE_NANOS_MAX = 30_000_000_000L;

  /// The time of the leases of locks. [#close] waits for no longer ones.
  private static final long ABANDONED_NANOS_MAX = 10_000_000_000L;

  private record Timer(String path, int version, long ttlNanos, long dueNanos) {
    Timer dueAt(long nanos) {
      return new Timer(path, version, ttlNanos, nanos);
    }
  }

  private final Space space;
  private final Leases leases;
  private final Supplier<Call> calls;
  private final Semaphore ending = new Semaphore(ENDING_MAX);
  private final long startNanos = System.nanoTime();
  private final Thread thread = Thread.ofVirtual().name("dcore-leases").unstarted(this::run);

  // The fields below are confined to the thread, once it runs.
  private final Map<String, Timer> timers = new HashMap<>();
  private final TreeSet<Timer> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparing(Timer::path));

  // The fields below are guarded by this object.
  private final Set<String> changed = new LinkedHashSet<>();
  private boolean missed;

  /// Leases that were overdue when they were read, and the time by which they have ended.
  private final Map<String, Long> abandoned = new HashMap<>();

  /// Those of them that [#close] waits for.
  private final Set<String> blocking = new HashSet<>();

  /// @param calls gives a new call
  Expiry(Space space, Leases leases, Supplier<Call> calls) {
    this.space = space;
    this.leases = leases;
    this.calls = calls;
  }

  /// Reads all leases, and starts their timers.
  void start() throws KvStoreFailed, InterruptedException {
    readAll();
    thread.start();
  }

  /// Takes a node that was created, changed or deleted.
  void onChange(String path) {
    if (path.startsWith(space.leases() + "/")) {
      synchronized (this) {
        if (changed.size() < Call.CHILDREN_MAX) {
          changed.add(path);
        } else {
          missed = true;
        }
        notifyAll();
      }
    }
  }

  /// Changes may have been missed.
  synchronized void onReturn() {
    missed = true;
    notifyAll();
  }

  /// Takes the lease of a key that may be ahead of this program in a queue of contenders.
  synchronized void onBlockedBy(long lease) {
    String path = space.leaseNode(lease);
    if (abandoned.containsKey(path)) {
      blocking.add(path);
    }
  }

  /// Takes a lease that has ended, or was kept alive.
  private synchronized void onSettled(String path) {
    abandoned.remove(path);
    if (blocking.remove(path)) {
      notifyAll();
    }
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  private void run() {
    Backoff backoff = new Backoff(RETRY.dividedBy(4), RETRY);
    try {
      while (true) {
        try {
          step();
          backoff.reset();
          Thread.sleep(PAUSE);
        } catch (KvStoreFailed _) {
          onReturn();
          Thread.sleep(backoff.next());
        }
      }
    } catch (InterruptedException | IllegalStateException _) {
      // The store is closed.
    }
  }

  private void step() throws KvStoreFailed, InterruptedException {
    List<String> paths;
    boolean returned;
    synchronized (this) {
      while (!missed && changed.isEmpty() && untilDueNanos() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, untilDueNanos());
      }
      paths = List.copyOf(changed);
      returned = missed;
      changed.clear();
      missed = false;
    }
    if (returned) {
      readAll();
      for (Timer timer : List.copyOf(byDeadline)) {
        long grace = Math.min(timer.ttlNanos, GRACE_NANOS_MAX);
        set(timer.dueAt(Math.max(timer.dueNanos, now() + grace)));
      }
    } else {
      read(paths);
      endDue();
    }
  }

  private long untilDueNanos() {
    return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().dueNanos - now();
  }

  private void readAll() throws KvStoreFailed, InterruptedException {
    Call call = calls.get();
    call.watch(space.leases());
    Set<String> paths = new LinkedHashSet<>(timers.keySet());
    paths.addAll(call.children(space.leases()));
    read(List.copyOf(paths));
  }

  private void read(List<String> paths) throws KvStoreFailed, InterruptedException {
    for (int at = 0; at < paths.size(); at += TOGETHER) {
      List<String> part = new ArrayList<>(paths.subList(at, Math.min(paths.size(), at + TOGETHER)));
      part.add(space.clock());
      List<@Nullable Node> nodes = calls.get().nodes(part);
      for (int i = 0; i < part.size() - 1; i++) {
        onRead(part.get(i), nodes.get(i), nodes.getLast());
      }
    }
  }

  private void onRead(String path, @Nullable Node lease, @Nullable Node clock) {
    Timer known = timers.get(path);
    long ttl = lease == null ? 0 : Leases.ttlNanos(lease);
    if (lease == null || ttl <= 0) {
      remove(path);
      onSettled(path);
    } else if (known == null || known.version != lease.stat().getVersion()) {
      long now = now();
      long due = now + Math.min(ttl, Long.MAX_VALUE - now); // A key's time has no limit.
      set(new Timer(path, lease.stat().getVersion(), ttl, due));
      onSettled(path);
      if (clock != null && isAbandoned(lease.stat(), ttl, clock.stat())) {
        synchronized (this) {
          abandoned.put(path, due + RETRY.toNanos());
        }
      }
    }
  }

  /// Whether a running program would have ended it by now. The servers' wall clock may jump, so
  /// this is a reason to wait for a lease, and none to end it.
  private static boolean isAbandoned(Stat lease, long ttlNanos, Stat clock) {
    long ageNanos = TimeUnit.MILLISECONDS.toNanos(clock.getMtime() - lease.getMtime());
    return ttlNanos <= ABANDONED_NANOS_MAX && ageNanos > ttlNanos + RETRY.toNanos();
  }

  private void set(Timer timer) {
    remove(timer.path);
    timers.put(timer.path, timer);
    byDeadline.add(timer);
  }

  private void remove(String path) {
    Timer timer = timers.remove(path);
    if (timer != null) {
      byDeadline.remove(timer);
    }
  }

  private void endDue() throws KvStoreFailed, InterruptedException {
    List<Timer> due =
        byDeadline.stream().limit(TOGETHER).takeWhile(timer -> timer.dueNanos <= now()).toList();
    // Another program may have ended them. And this read waits until an outage is over.
    read(due.stream().map(Timer::path).toList());
    synchronized (this) {
      if (missed) {
        return;
      }
    }
    for (Timer timer : due) {
      if (timer.equals(timers.get(timer.path))) {
        ending.acquire();
        set(timer.dueAt(now() + RETRY.toNanos()));
        Thread.startVirtualThread(() -> end(timer));
      }
    }
  }

  private void end(Timer timer) {
    try {
      leases.expire(timer.path, timer.version, calls.get());
    } catch (KvStoreFailed | IllegalStateException _) {
      // Its timer retries.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      ending.release();
    }
  }

  /// Waits for abandoned leases that have kept this program from a lock. Else programs that each
  /// run for a moment, with no other one connected, would never free the lock of one that crashed.
  @Override
  public void close() {
    boolean _ = Uninterruptibly.await(this::awaitBlocking);
    thread.interrupt();
  }

  private synchronized boolean awaitBlocking() throws InterruptedException {
    long until =
        blocking.stream().mapToLong(path -> abandoned.getOrDefault(path, 0L)).max().orElse(0);
    while (!blocking.isEmpty() && thread.isAlive() && now() < until) {
      TimeUnit.NANOSECONDS.timedWait(this, until - now());
    }
    return blocking.isEmpty();
  }
}
