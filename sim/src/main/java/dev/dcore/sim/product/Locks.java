package dev.dcore.sim.product;

import static dev.dcore.sim.product.Workload.check;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptLease;
import dev.dcore.node.TextKeyValues;
import java.time.Duration;
import java.util.List;

/// A lock, an election, and a key that goes with a lease. Each has one holder at a time, tokens
/// rise, and in the end every node gets each of them. The holder of a lease that is revoked stops
/// believing in it when the store says so.
final class Locks implements Workload {
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration SHORT_LEASE = Duration.ofSeconds(3);

  /// Without a renewal, its holder relies on it for 4.8 seconds.
  private static final Duration REVOKED_LEASE = Duration.ofSeconds(6);

  /// The time between two renewals of that lease, and ample time for the answer.
  private static final Duration REFUSAL = REVOKED_LEASE.dividedBy(3).plusSeconds(2);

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
    load.repeat("lose a lease", 10_000, () -> loseLease(load));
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

  /// Revokes a lease behind its holder's back. While faults last, a renewal may get no answer, so
  /// the holder learns of it from a write.
  private static boolean loseLease(Load load) throws DcoreException, InterruptedException {
    TextKeyValues store = load.node().keyValues();
    boolean faults = load.isBusy();
    try (KeptLease lease = store.lease(REVOKED_LEASE)) {
      var _ = Dcore.await(store.bytes().revokeLease(lease.id()));
      if (faults) {
        writeUntilRefused(store, lease);
      } else {
        Thread.sleep(REFUSAL);
      }
      check(!lease.held(), "%s holds a lease that the store has declared gone", load.life);
      return true;
    }
  }

  /// Only a restore can bring the lease back for a while.
  private static void writeUntilRefused(TextKeyValues store, KeptLease lease)
      throws GroupFailed, InterruptedException {
    try {
      while (true) {
        store.put("revoked", "", lease);
        Thread.sleep(REFUSAL);
      }
    } catch (GroupFailed e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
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
