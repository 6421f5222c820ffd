package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.base.Choice;
import dev.dcore.node.NodeFailed;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The `main` of a [ContentionScenario]. Each thread of a program acquires something, holds it for
/// a while, lets go, and begins again. While faults last it gives up after a long wait.
final class LockUsers {
  private static final String NAME = "contested";
  private static final int THREADS = 2;
  private static final int PERMITS = 2;
  private static final long REST_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PATIENCE_NANOS = Duration.ofSeconds(4).toNanos();

  /// Time for each contender to get its turn, beside the time of leases and late messages.
  private static final long TURN_NANOS = Duration.ofSeconds(10).toNanos();

  private enum Contest {
    LOCK,
    READERS_AND_WRITERS,
    SEMAPHORE
  }

  private record Contender(Client client, Thread thread) {}

  private final int programs;
  private final Site site;
  private final Contest contest;
  private final long workNanos;
  private final TurnChecker checker;
  private final List<Contender> contenders = new ArrayList<>();

  /// Contenders that have to get their turn, now that there are no faults.
  private final Set<Thread> awaited = new LinkedHashSet<>();

  private boolean stopped;

  LockUsers(ContentionScenario.Settings settings) throws IOException {
    Choice draw = World.current().simulation().choices("contention").choice("rules");
    this.programs = settings.programs();
    this.site = new Site(settings.faultNanos(), Duration.ofSeconds(draw.between(2, 10)));
    this.contest = Contest.values()[draw.below(Contest.values().length)];
    this.workNanos = site.leaseNanos / (settings.faultNanos() > 0 ? draw.between(2, 20) : 1_000);
    this.checker = new TurnChecker(site, contest == Contest.SEMAPHORE ? PERMITS : 1);
  }

  void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    site.start(programs, this::launch);
    site.awaitCalm();
    contenders.removeIf(each -> each.client.hasCrashed());
    contenders.forEach(each -> awaited.add(each.thread));
    int all = awaited.size();
    site.await(
        Connection.LATE_NANOS + 2 * site.leaseNanos + all * TURN_NANOS,
        () -> awaited.isEmpty() ? "" : awaited.size() + " of " + all + " never get their turn");
    figures.put("grants", checker.grants());
    figures.put(
        ContentionScenario.REQUESTS, site.server.requests() / Math.max(1, checker.grants()));
    stopped = true;
    contenders.forEach(each -> each.thread.interrupt());
    site.awaitLeases();
    checker.end();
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
    for (int i = 0; i < THREADS; i++) {
      Choice draw = client.choices.choice("contender " + i);
      contenders.add(new Contender(client, client.spawn(() -> contend(client, store, draw))));
    }
  }

  private void contend(Client client, LinearizableStore store, Choice draw)
      throws InterruptedException {
    while (!stopped) {
      Site.sleep(draw.exponential(REST_NANOS));
      boolean reads = contest == Contest.READERS_AND_WRITERS && draw.chance(0.5);
      Lock lock =
          contest == Contest.SEMAPHORE
              ? store.semaphore(NAME, PERMITS)
              : reads ? store.readLock(NAME) : store.lock(NAME);
      long patience = site.hasFaults() ? draw.exponential(PATIENCE_NANOS) : Long.MAX_VALUE;
      try (Grant grant = lock.acquire(Duration.ofNanos(patience))) {
        checker.granted(client, grant, reads);
        awaited.remove(Thread.currentThread());
        Site.sleep(draw.exponential(workNanos));
      } catch (KvStoreFailed _) {
        // It tries again.
      }
    }
  }
}
