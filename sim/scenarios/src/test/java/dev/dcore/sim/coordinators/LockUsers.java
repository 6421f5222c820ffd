package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.NodeFailed;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The workload of a [ContentionScenario]. Each thread repeatedly acquires the lock, holds it for a
/// while, and releases it. While faults are injected, an acquisition has a random timeout, and an
/// operator deletes the keys of waiting contenders. Afterwards no thread may starve.
final class LockUsers {
  private static final String NAME = "contested";
  private static final int THREADS = 2;
  private static final int CROWD_THREADS = 6;
  private static final int PERMITS = 2;
  private static final long THINK_MEAN_NANOS = Duration.ofMillis(200).toNanos();
  private static final long EVICT_MEAN_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long ACQUIRE_TIMEOUT_MEAN_NANOS = Duration.ofSeconds(4).toNanos();

  /// The time budget per contender in the final check that every contender acquires the lock. It
  /// comes on top of the time for leases to expire and for delayed messages to arrive.
  private static final long GRANT_NANOS = Duration.ofSeconds(10).toNanos();

  private enum LockKind {
    LOCK,
    READERS_AND_WRITERS,
    SEMAPHORE
  }

  private record Contender(Client client, Thread thread) {}

  private final int programs;
  private final int threads;

  /// The test harness: the key-value server, its clients and their fault injection.
  private final Site site;

  private final LockKind lockKind;
  private final long workNanos;
  private final LockChecker checker;
  private final List<Contender> contenders = new ArrayList<>();

  /// The contenders that have not acquired the lock since the faults ended.
  private final Set<Thread> starving = new LinkedHashSet<>();

  private boolean stopped;

  LockUsers(ContentionScenario.Settings settings) throws IOException {
    Choice random = World.current().simulation().choices("contention").choice("rules");
    this.programs = settings.programs();
    this.site = new Site(settings.faultNanos(), Duration.ofSeconds(random.between(2, 10)));
    this.threads = settings.crowded() ? CROWD_THREADS : THREADS;
    LockKind drawn = LockKind.values()[random.below(LockKind.values().length)];
    this.lockKind = settings.crowded() ? LockKind.SEMAPHORE : drawn;
    this.workNanos = site.leaseNanos / (settings.faultNanos() > 0 ? random.between(2, 20) : 1_000);
    this.checker = new LockChecker(site, lockKind == LockKind.SEMAPHORE ? PERMITS : 1);
  }

  void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    site.start(programs, this::launch);
    if (site.hasFaults()) {
      Choice victim = site.choices.choice("evicted");
      site.repeat("evict", EVICT_MEAN_NANOS, () -> evict(victim));
    }
    site.awaitFaultsEnd();
    contenders.removeIf(each -> each.client.hasCrashed());
    contenders.forEach(each -> starving.add(each.thread));
    int contenderCount = starving.size();
    site.await(
        Connection.LATE_NANOS + 2 * site.leaseNanos + contenderCount * GRANT_NANOS,
        () ->
            starving.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    starving.size()
                        + " of "
                        + contenderCount
                        + " contenders never acquired the lock"));
    figures.put("grants", checker.grants());
    figures.put(
        ContentionScenario.REQUESTS, site.server.requests() / Math.max(1, checker.grants()));
    stopped = true;
    contenders.forEach(each -> each.thread.interrupt());
    site.awaitLeases();
    checker.end();
  }

  private void evict(Choice victim) {
    List<KvItem> blocked = checker.blocked();
    if (!blocked.isEmpty()) {
      var _ = site.server.execute(KvOp.Delete.of(blocked.get(victim.below(blocked.size())).key()));
    }
  }

  private void launch(Client client) throws InterruptedException {
    LinearizableStore store =
        client.start(
            keys ->
                new LinearizableStore(keys, client.toString(), Duration.ofNanos(site.leaseNanos)),
            LinearizableStore::close);
    if (site.hasFaults()) {
      checker.followSessions(client, store);
    }
    for (int i = 0; i < threads; i++) {
      Choice random = client.choices.choice("contender " + i);
      contenders.add(new Contender(client, client.spawn(() -> contend(client, store, random))));
    }
  }

  private void contend(Client client, LinearizableStore store, Choice random)
      throws InterruptedException {
    while (!stopped) {
      Site.sleep(random.exponential(THINK_MEAN_NANOS));
      boolean reads = lockKind == LockKind.READERS_AND_WRITERS && random.chance(0.5);
      Lock lock =
          lockKind == LockKind.SEMAPHORE
              ? store.semaphore(NAME, PERMITS)
              : reads ? store.readLock(NAME) : store.lock(NAME);
      long timeoutNanos =
          site.hasFaults() ? random.exponential(ACQUIRE_TIMEOUT_MEAN_NANOS) : Long.MAX_VALUE;
      try (Grant grant = lock.acquire(Duration.ofNanos(timeoutNanos))) {
        checker.granted(client, grant, reads);
        starving.remove(Thread.currentThread());
        Site.sleep(random.exponential(workNanos));
      } catch (KvStoreFailed _) {
        // Retry in the next iteration.
      }
    }
  }
}
