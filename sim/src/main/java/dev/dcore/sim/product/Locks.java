package dev.dcore.sim.product;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.KeptLease;
import dev.dcore.node.TextKeyValues;
import java.time.Duration;
import java.util.List;

/// A lock, an election, and a key that goes with a lease. Each has one holder at a time, tokens
/// rise, and in the end every node gets each of them.
final class Locks implements Workload {
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration SHORT_LEASE = Duration.ofSeconds(3);

  private final Turns lock;
  private final Turns election;
  private final Turns key;

  Locks(Course course) {
    lock = new Turns(course, "the lock", Turns.Guard.ASKS, LinearizableStore.LEASE);
    election = new Turns(course, "the leadership", Turns.Guard.ASKS, LinearizableStore.LEASE);
    key = new Turns(course, "the leased key", Turns.Guard.ASKS, SHORT_LEASE);
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat(
        "get the lock",
        1_000,
        () -> hold(load, lock, load.node().locks().lock("lock").acquire(WAIT)));
    load.repeat(
        "win the election",
        2_000,
        () -> hold(load, election, load.node().locks().election("leader").lead(WAIT)));
    load.repeat("get the leased key", 3_000, () -> lease(load));
    return () -> {};
  }

  private static boolean hold(Load load, Turns turns, Grant grant) throws InterruptedException {
    try (grant) {
      boolean held = grant.held();
      turns.begin(load.life, grant.fencingToken()).work(time(load), grant::held);
      return held;
    }
  }

  private boolean lease(Load load) throws DcoreException, InterruptedException {
    TextKeyValues store = load.node().keyValues();
    KeptLease lease = store.lease(SHORT_LEASE);
    try {
      boolean mine = store.putIfAbsent("leased", load.life.name, lease).set();
      if (mine) {
        key.begin(load.life).work(time(load), lease::held);
      }
      return mine;
    } finally {
      if (load.sometimes(0.1)) {
        lease.release(); // It has to expire.
      } else {
        lease.close();
      }
    }
  }

  /// How long a holder works.
  static Duration time(Load load) {
    return load.dawdles() ? load.millis(8_000, 14_000) : load.millis(0, load.isBusy() ? 1_500 : 0);
  }

  @Override
  public String pending(List<Life> lives) {
    return "";
  }
}
