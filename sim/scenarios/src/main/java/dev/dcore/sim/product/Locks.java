package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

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

/// Checks a lock, an election and a leased key. Each has one holder at a time, fencing tokens
/// increase, and after the faults every node can acquire each of them. Also checks that `held()`
/// returns false for a revoked lease, once the store has rejected a request that uses the lease.
final class Locks implements FeatureWorkload {
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration SHORT_LEASE = Duration.ofSeconds(3);

  /// The duration of the lease that [#loseLease] revokes. `held()` turns false after 4.8 seconds
  /// without a renewal, even if the holder has not noticed the revocation. The check is therefore
  /// meaningful only if [#REVOCATION_NOTICE_TIME] is shorter than that.
  private static final Duration REVOKED_LEASE = Duration.ofSeconds(6);

  /// The time within which the holder must notice the revocation: one renewal interval, plus ample
  /// time for the response.
  private static final Duration REVOCATION_NOTICE_TIME = REVOKED_LEASE.dividedBy(3).plusSeconds(2);

  private final ExclusionChecker lock;
  private final ExclusionChecker election;
  private final ExclusionChecker key;

  Locks(RunState runState) {
    lock =
        new ExclusionChecker(
            runState, "the lock", ExclusionChecker.Guard.POLLS, LinearizableStore.LEASE);
    election =
        new ExclusionChecker(
            runState, "the leadership", ExclusionChecker.Guard.POLLS, LinearizableStore.LEASE);
    key =
        new ExclusionChecker(runState, "the leased key", ExclusionChecker.Guard.POLLS, SHORT_LEASE);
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
    load.repeat("get the leased key", 3_000, () -> holdLeasedKey(load));
    load.repeat("lose a lease", 10_000, () -> loseLease(load));
    return () -> {};
  }

  private static boolean hold(Load load, ExclusionChecker exclusion, Grant grant)
      throws InterruptedException {
    try (grant) {
      boolean held = grant.held();
      exclusion
          .begin(load.incarnation, grant.fencingToken())
          .work(randomHoldTime(load), grant::held);
      return held;
    }
  }

  private boolean holdLeasedKey(Load load) throws DcoreException, InterruptedException {
    TextKeyValues store = load.node().keyValues();
    KeptLease lease = store.lease(SHORT_LEASE);
    try {
      boolean acquired = store.putIfAbsent("leased", load.incarnation.name, lease).set();
      if (acquired) {
        key.begin(load.incarnation).work(randomHoldTime(load), lease::held);
      }
      return acquired;
    } finally {
      if (load.sometimes(0.1)) {
        lease.release(); // Stop renewing, and let the lease expire.
      } else {
        lease.close();
      }
    }
  }

  /// Revokes a lease without telling its holder, and checks that the holder notices. Normally the
  /// next renewal reveals the revocation. During faults a renewal may go unanswered, so this method
  /// instead writes with the lease until the store rejects it.
  private static boolean loseLease(Load load) throws DcoreException, InterruptedException {
    TextKeyValues store = load.node().keyValues();
    boolean faultsActive = load.isFaultStage();
    try (KeptLease lease = store.lease(REVOKED_LEASE)) {
      var _ = Dcore.await(store.bytes().revokeLease(lease.id()));
      if (faultsActive) {
        writeUntilRefused(store, lease);
      } else {
        Thread.sleep(REVOCATION_NOTICE_TIME);
      }
      check(!lease.held(), "%s still reports a revoked lease as held", load.incarnation);
      return true;
    }
  }

  /// Writes with a revoked lease until the store rejects it. A write can succeed only if a restore
  /// has temporarily brought the lease back.
  private static void writeUntilRefused(TextKeyValues store, KeptLease lease)
      throws GroupFailed, InterruptedException {
    try {
      while (true) {
        store.put("revoked", "", lease);
        Thread.sleep(REVOCATION_NOTICE_TIME);
      }
    } catch (GroupFailed e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  /// Returns a random time for which a holder keeps its lock or lease.
  static Duration randomHoldTime(Load load) {
    return load.chooseSlowWork()
        ? load.millis(8_000, 14_000)
        : load.millis(0, load.isFaultStage() ? 1_500 : 0);
  }
}
