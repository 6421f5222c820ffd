package dev.dcore.sim.product;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.node.Dcore;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.overload.Slowness;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The final phase of a slow [ProductRun], in which slowness is the only fault. A client writes
/// large values as fast as it can, and then the leader crashes. A majority can write throughout, so
/// writes must succeed before and after the crash.
final class SlowFailover {
  /// The links of a majority must have a round trip well within the election timeout.
  private static final Duration MAJORITY_DELAY_MAX = Duration.ofMillis(100);

  /// What a failover may take on fast machines: a few elections, and a call that times out.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /// The disk operations and round trips that it may take in addition. Without a split vote, an
  /// election and a first write need about 20.
  private static final int STEPS_MAX = 60;

  /// A snapshot has chunks of 256 KiB. Staging one, reading it back and writing it to two
  /// checkpoints takes about eight operations, and this allows twice as many.
  private static final int CATCH_UP_BYTES_PER_STEP = 16 << 10;

  // The flood is three times what a node of a short run has for its log, unless the time runs out.
  private static final int VALUE_BYTES = 32 << 10;
  private static final int BATCH = 16;
  private static final int BATCHES = 48;
  private static final Duration FLOOD = Duration.ofSeconds(15);

  private static final byte[] KEY = "slow".getBytes(UTF_8);

  private final Deployment deployment;
  private final RunState runState;
  private final Slowness slowness;
  private final long catchUpSteps;
  private final Choices choices = World.current().simulation().choices("chaos").of("slow-failover");

  SlowFailover(Deployment deployment, RunState runState, Slowness slowness, MemoryBudget budget) {
    this.deployment = deployment;
    this.runState = runState;
    this.slowness = slowness;
    this.catchUpSteps = (budget.storeBytes() + budget.historyBytes()) / CATCH_UP_BYTES_PER_STEP;
  }

  /// @throws AssertionError if writes do not succeed in time
  void check() throws InterruptedException {
    Duration disks = Slowness.drawDisk(choices.choice("all-disks"), 0.5);
    Duration links = Slowness.drawLink(choices.choice("all-links"), 0.3);
    links = Collections.min(List.of(links, MAJORITY_DELAY_MAX));
    Duration leadersDisk = Slowness.drawDisk(choices.choice("disk"), 0.8);
    leadersDisk = Collections.max(List.of(leadersDisk, disks));
    Duration leadersLinks = Slowness.drawLink(choices.choice("links"), 0.3);

    String first = leader();
    runState.disturbFromNowOn();
    for (Incarnation each : deployment.incarnations()) {
      boolean leads = each.name.equals(first);
      SimProcess process = deployment.process(each.name);
      slowness.slowDisk(process, leads ? leadersDisk : disks, 0);
      slowness.slowLinks(process, leads ? Collections.max(List.of(leadersLinks, links)) : links, 0);
    }
    flood(others(first).getFirst());
    awaitWrites(others(first), limit(disks, links, STEPS_MAX), "on slow machines");

    // The first leader may have handed over, and must then catch up to form a majority.
    slowness.slowLinks(deployment.process(first), links, 0);
    String victim = leader();
    deployment.kill(victim);
    Duration limit =
        victim.equals(first)
            ? limit(disks, links, STEPS_MAX)
            : limit(leadersDisk, links, STEPS_MAX + catchUpSteps);
    awaitWrites(others(victim), limit, "after a crash of the leader on slow machines");

    slowness.end();
    deployment.start(victim);
  }

  /// Returns how soon writes must succeed, given the slowest disk and link of the majority.
  private static Duration limit(Duration disk, Duration link, long steps) {
    return PATIENCE.plus(disk.plus(link.multipliedBy(2)).multipliedBy(steps));
  }

  private List<String> others(String name) {
    return deployment.incarnations().stream()
        .map(each -> each.name)
        .filter(each -> !each.equals(name))
        .toList();
  }

  private String leader() throws InterruptedException {
    return Eventually.retry(
        "on slow machines",
        () -> {
          List<String> replicas = new ArrayList<>(deployment.replicas());
          replicas.addAll(deployment.embedded());
          for (String name : replicas) {
            var group = deployment.incarnation(name).node().group().orElseThrow();
            if (Dcore.await(group.status()).raft().role() == Role.LEADER) {
              return name;
            }
          }
          throw new IllegalStateException("no node leads");
        });
  }

  /// Writes may fail here, since the store may refuse what its disks cannot take.
  private void flood(String name) {
    long endNanos = Simulated.nanos() + FLOOD.toNanos();
    byte[] value = new byte[VALUE_BYTES];
    for (int i = 0; i < BATCHES && Simulated.nanos() < endNanos; i++) {
      Stream.generate(() -> put(name, value).handle((_, _) -> name))
          .limit(BATCH)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private void awaitWrites(List<String> names, Duration limit, String when)
      throws InterruptedException {
    for (String name : names) {
      Eventually.retry(
          limit,
          name + " cannot write within " + limit.toSeconds() + " s " + when,
          () -> Dcore.await(put(name, KEY).thenApply(_ -> name)));
    }
  }

  private CompletableFuture<?> put(String name, byte[] value) {
    return deployment.incarnation(name).node().keyValues().bytes().put(KEY, value);
  }
}
