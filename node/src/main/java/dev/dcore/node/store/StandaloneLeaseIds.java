package dev.dcore.node.store;

import dev.dcore.kernel.store.KvMutation;
import dev.dcore.node.context.Scheduler;

/// Chooses the ids of the leases that a standalone store grants. Thread-safe.
///
/// The store itself would use its revision, which other agents' stores reach too. A client that
/// fails over would then renew or revoke another program's lease. These ids count from a random
/// base at each start, so that other agents refuse them.
final class StandaloneLeaseIds {
  /// Bases lie between this and its double, so ids have the 14 digits that Lua's JSON holds.
  private static final long BASE_MIN = 1L << 45;

  private final Scheduler scheduler;

  /// 0 before the first grant.
  private long last;

  StandaloneLeaseIds(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Gives an id to a grant that has none, and returns any other command unchanged.
  KvMutation assign(KvMutation command) {
    return command instanceof KvMutation.GrantLease(long lease, long ttlNanos) && lease == 0
        ? new KvMutation.GrantLease(next(), ttlNanos)
        : command;
  }

  private synchronized long next() {
    last = last == 0 ? scheduler.random().nextLong(BASE_MIN, 2 * BASE_MIN) : last + 1;
    return last;
  }
}
