package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks a schedule whose task sometimes fails. A tick starts at most once, runs do not overlap,
/// and no run commits after a later one. After the faults, ticks must run again.
final class Ticks implements FeatureWorkload {
  private static final String CRON = "*/3 * * * * *";

  /// A tick is claimed at most this long before it starts.
  private static final long CLAIM_NANOS = Duration.ofMinutes(1).toNanos();

  private final RunState runState;
  private final ExclusionChecker exclusion;
  private final Map<Instant, Long> startedNanos = new TreeMap<>();
  private boolean recovered;

  Ticks(RunState runState) {
    this.runState = runState;
    this.exclusion =
        new ExclusionChecker(
            runState, "the schedule", ExclusionChecker.Guard.INTERRUPTED, LinearizableStore.LEASE);
  }

  @Override
  public ApplicationRun start(Load load) {
    // Like the locks, the schedule ends with the last round. On the disks of SlowFailover, which
    // can
    // be slower than a lease, the retries of any election's candidates starve other writes.
    return Consumers.keep(
        load,
        "replace its schedule",
        _ ->
            runState.stage() == RunState.Stage.LAST_ROUND
                ? () -> {}
                : load.node().schedule("ticks", CRON, ZoneOffset.UTC, tick -> run(load, tick)));
  }

  private void run(Load load, Instant tick)
      throws DcoreException, IOException, InterruptedException {
    boolean afterFaults = !load.isFaultStage();
    Long earlier = startedNanos.put(tick, Simulated.nanos());
    check(
        earlier == null || runState.mayBeUndone(earlier - CLAIM_NANOS, earlier),
        "%s repeats the tick %s",
        load.incarnation,
        tick);
    Duration time = load.chooseSlowWork() ? load.millis(8_000, 14_000) : load.millis(0, 2_000);
    try {
      exclusion.begin(load.incarnation).work(time, load::isFaultStage);
    } catch (InterruptedException e) {
      if (load.node().phase() != Phase.UP) {
        throw e;
      }
      // Carry on as a careless task would, whose write only the store can refuse.
      Thread.sleep(load.millis(0, 15_000));
    }
    if (load.sometimes(0.2)) {
      throw new IOException("the tick fails on purpose");
    }
    Instant replaced =
        load.node()
            .keyValues()
            .transact(
                keys -> {
                  Instant last = keys.get("tick").map(Instant::parse).orElse(tick);
                  keys.put("tick", tick.toString());
                  return last;
                });
    check(!replaced.isAfter(tick), "the tick %s commits after %s", tick, replaced);
    recovered |= afterFaults;
    runState.count("run a tick", 1);
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations) {
    return recovered ? Optional.empty() : Optional.of("no node runs the schedule");
  }
}
