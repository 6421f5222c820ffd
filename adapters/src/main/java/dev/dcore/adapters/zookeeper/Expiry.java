package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.store.Lease;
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

/// Expires the leases that are no longer renewed. A lease is a persistent znode that each renewal
/// rewrites ([Leases]). ZooKeeper never expires such a znode, so every connected client keeps a
/// timer for every lease, and the first timer to fire deletes the lease. Clients also store the age
/// of a long lease from time to time, so that it ends even if no client outlives it.
///
/// Invariant: a lease never expires early. A timer starts when this client reads the lease's znode,
/// which is after the renewal that wrote it. The deletion succeeds only if the znode's version is
/// unchanged, so it fails if the lease has been renewed again. This holds even if watch events are
/// late or lost, and it does not require synchronized clocks.
final class Expiry implements AutoCloseable {
  /// Leases read per request.
  private static final int BATCH = 256;

  /// Maximum number of leases being expired concurrently.
  private static final int EXPIRING_MAX = 32;

  /// The pause between iterations of the expiry loop. It lets renewals accumulate, so that one
  /// request can read many leases.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /// The maximum grace period after an outage. Holders could not renew their leases during the
  /// outage, so each gets another full TTL to do so, up to this limit.
  private static final long GRACE_NANOS_MAX = 30_000_000_000L;

  /// A lease with a longer TTL is never treated as abandoned (see `abandoned` below). This bounds
  /// how long [#close] waits. The value is the default TTL of a lock.
  private static final long ABANDONED_NANOS_MAX = 10_000_000_000L;

  /// Expires the lease or stores its age at `dueNanos`, if its znode still has this version.
  ///
  /// @param renewedNanos the latest time at which the lease may have been renewed
  private record Timer(String path, int version, long ttlNanos, long renewedNanos, long dueNanos) {
    Timer dueAt(long nanos) {
      return new Timer(path, version, ttlNanos, renewedNanos, nanos);
    }
  }

  private final Space space;
  private final Leases leases;
  private final Supplier<Call> calls;
  private final Semaphore expiring = new Semaphore(EXPIRING_MAX);
  private final long startNanos = System.nanoTime();
  private final Thread thread = Thread.ofVirtual().name("dcore-leases").unstarted(this::run);

  // The timers by the path of their lease. Once `thread` has started, no other thread uses this
  // field or the next.
  private final Map<String, Timer> timers = new HashMap<>();
  private final TreeSet<Timer> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparing(Timer::path));

  // The paths of leases that have changed since they were last read. This field and those below it
  // are guarded by `this`.
  private final Set<String> changed = new LinkedHashSet<>();

  /// Whether events may have been missed, so that all leases must be read again.
  private boolean eventsMissed;

  /// The *abandoned* leases: those that were already overdue when this client first read them. Maps
  /// each path to the time by which this client should have expired the lease.
  private final Map<String, Long> abandoned = new HashMap<>();

  /// The abandoned leases that have kept this client waiting for a lock. [#close] waits for them to
  /// expire.
  private final Set<String> blocking = new HashSet<>();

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

  /// Handles a watch event for any znode.
  void onChange(String path) {
    if (path.startsWith(space.leases() + "/")) {
      synchronized (this) {
        if (changed.size() < Call.CHILDREN_MAX) {
          changed.add(path);
        } else {
          eventsMissed = true;
        }
        notifyAll();
      }
    }
  }

  synchronized void onEventsMissed() {
    eventsMissed = true;
    notifyAll();
  }

  /// Records that a key with this lease may be ahead of this client in a lock's queue.
  synchronized void onBlockedBy(long lease) {
    String path = space.leaseNode(lease);
    if (abandoned.containsKey(path)) {
      blocking.add(path);
    }
  }

  /// Stops treating a lease as abandoned, because it has ended or was renewed.
  private synchronized void clearAbandoned(String path) {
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
          onEventsMissed();
          Thread.sleep(backoff.next());
        }
      }
    } catch (InterruptedException | IllegalStateException _) {
      // The store is closed.
    }
  }

  private void step() throws KvStoreFailed, InterruptedException {
    List<String> paths;
    boolean rereadAll;
    synchronized (this) {
      while (!eventsMissed && changed.isEmpty() && untilDueNanos() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, untilDueNanos());
      }
      paths = List.copyOf(changed);
      rereadAll = eventsMissed;
      changed.clear();
      eventsMissed = false;
    }
    if (rereadAll) {
      readAll();
      for (Timer timer : List.copyOf(byDeadline)) {
        long grace = Math.min(timer.ttlNanos, GRACE_NANOS_MAX);
        schedule(timer.dueAt(Math.max(timer.dueNanos, now() + grace)));
      }
    } else {
      read(paths);
      expireDue();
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
    for (List<String> leasePaths : Call.batches(paths, BATCH)) {
      List<String> batch = new ArrayList<>(leasePaths);
      batch.add(space.clock());
      List<@Nullable Znode> nodes = calls.get().nodes(batch);
      for (int i = 0; i < batch.size() - 1; i++) {
        onRead(batch.get(i), nodes.get(i), nodes.getLast());
      }
    }
  }

  private void onRead(String path, @Nullable Znode lease, @Nullable Znode clock) {
    Timer existing = timers.get(path);
    long ttl = lease == null ? 0 : Leases.ttlNanos(lease);
    if (lease == null || ttl <= 0) {
      remove(path);
      clearAbandoned(path);
    } else if (existing == null || existing.version != lease.stat().getVersion()) {
      long age = Math.clamp(Leases.ageNanos(lease), 0, ttl);
      long interval = Lease.checkpointIntervalNanos(ttl);
      long now = now();
      long due = now + Math.min(ttl - age, interval - age % interval);
      schedule(new Timer(path, lease.stat().getVersion(), ttl, now - age, due));
      clearAbandoned(path);
      if (clock != null && isAbandoned(lease.stat(), ttl, clock.stat())) {
        synchronized (this) {
          abandoned.put(path, due + RETRY.toNanos());
        }
      }
    }
  }

  /// Returns whether the lease is so old that any running client would already have expired it. The
  /// age comes from the servers' wall clock, which may jump. The result may therefore be used to
  /// decide whether to wait for a lease, but never to expire it.
  ///
  /// @param clock the stat of a frequently written znode. Its `mtime` approximates the current time
  ///   on the servers
  private static boolean isAbandoned(Stat lease, long ttlNanos, Stat clock) {
    long ageNanos = TimeUnit.MILLISECONDS.toNanos(clock.getMtime() - lease.getMtime());
    return ttlNanos <= ABANDONED_NANOS_MAX && ageNanos > ttlNanos + RETRY.toNanos();
  }

  private void schedule(Timer timer) {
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

  private void expireDue() throws KvStoreFailed, InterruptedException {
    List<Timer> due =
        byDeadline.stream().limit(BATCH).takeWhile(timer -> timer.dueNanos <= now()).toList();
    // Read the leases again, because another client may have expired them. During an outage this
    // read blocks.
    read(due.stream().map(Timer::path).toList());
    synchronized (this) {
      if (eventsMissed) {
        return;
      }
    }
    for (Timer timer : due) {
      if (timer.equals(timers.get(timer.path))) {
        expiring.acquire();
        schedule(timer.dueAt(now() + RETRY.toNanos()));
        Thread.startVirtualThread(() -> onDue(timer));
      }
    }
  }

  private void onDue(Timer timer) {
    try {
      long age = now() - timer.renewedNanos;
      if (age < timer.ttlNanos) {
        leases.checkpoint(timer.path, timer.version, age, calls.get());
      } else {
        leases.expire(timer.path, timer.version, calls.get());
      }
    } catch (KvStoreFailed | IllegalStateException _) {
      // The timer was rescheduled, so the write will be retried.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      expiring.release();
    }
  }

  /// Waits for the leases in `blocking` to expire, and then stops.
  ///
  /// A client must run for a full TTL before it can expire a lease. Without this wait, short-lived
  /// clients would all exit too early, and a crashed client's lock might never be released.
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
